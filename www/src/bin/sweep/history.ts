// Writes the short history that a sweep prints for a failed run, such as "A producer sent 1 record to orders-0."
//
// It has two sources. Steps are what happened to the command, such as the fault and a restart. Events are what the
// frames show about records, such as sends, fetches and commits. A run has far too many events to print, so the
// history has only those just before and just after each step, in the few partitions that were active at the fault.
//
// For a crash and a restart, the history shows:
//
//     the last events before the crash    A consumer fetched offsets 0–4 of orders-0.
//     a step                              The command crashed: …
//     a step                              The sweep started the command again.
//     the first events after the start    A consumer resumed orders-0 at offset 0, and fetched offsets 0–4 again.
//
// An instance is one start of the command. The steps divide the events into periods. An event's subject is its
// partition together with its group.

import type { Finding, RecordEvent } from "../../../pkg/steplog.js";
import { counted } from "../../messages/plural.js";
import type { HistoryEntry } from "../../report/summary.js";
import { shortener } from "../../views/records/shortener.js";

/** How many partitions a history covers. It takes those whose events are closest to the fault. */
const PARTITIONS_MAX = 3;
/** How many writes are shown after a step without a restart: the affected write and its repetition. */
const WRITES_MAX = 2;
const VALUE_CHARACTERS_MAX = 40;

/** Something that happened to the command's processes or requests. */
export interface Step extends HistoryEntry {
  /** Whether an instance starts at this step. If so, the history shows where its consumers resume. */
  isStart: boolean;
}

/** The fetch with which a consumer resumes a partition after an instance has started. */
interface Resumption {
  fetch: RecordEvent;
  /** The earlier fetch that it repeats or follows. */
  earlier: RecordEvent;
}

const partitionNameOf = ({ partition }: RecordEvent | Finding): string =>
  partition ? `${partition.topic}-${partition.partition}` : "";
const endOf = ({ offset, count }: RecordEvent): number => offset + count;
const isEmptyFetch = ({ kind, count }: RecordEvent): boolean => kind === "fetched" && count === 0;
const isSend = ({ kind }: RecordEvent): boolean => kind === "sent" || kind === "resent";

/**
 * Whether two events have the same subject, which is a partition and a group.
 * A fetch's group can be unknown, and then matches any.
 */
function haveSameSubject(a: RecordEvent, b: RecordEvent): boolean {
  const isGroupUnknown = !a.group || !b.group;
  return partitionNameOf(a) === partitionNameOf(b) && (isGroupUnknown || a.group === b.group);
}

const haveSameKindAndSubject = (a: RecordEvent, b: RecordEvent): boolean => a.kind === b.kind && haveSameSubject(a, b);
const overlaps = (a: RecordEvent, b: RecordEvent): boolean =>
  Math.max(a.offset, b.offset) < Math.min(endOf(a), endOf(b));

/** The first of `steps` must be the fault. A commit that moved back is included even if it is far from the fault. */
export function historyOf(all: RecordEvent[], steps: Step[], findings: Finding[] = []): HistoryEntry[] {
  const [fault] = steps;
  if (!fault) return [];

  const movedBack = findings.filter(({ kind }) => kind === "commit-moved-back").slice(0, PARTITIONS_MAX);
  const history = [...aroundSteps(inNearestPartitions(all, fault.us), steps), ...movedBack.map(describeMoveBack)];
  return history.sort((a, b) => a.us - b.us);
}

/** The events between two steps. The first period has no step before it, and the last has none after it. */
interface Period {
  stepBefore: Step | undefined;
  stepAfter: Step | undefined;
  events: RecordEvent[];
}

function periodsOf(events: RecordEvent[], steps: Step[]): Period[] {
  return [undefined, ...steps].map((stepBefore, index) => {
    const stepAfter = steps[index];
    const fromUs = stepBefore?.us ?? -Infinity;
    const toUs = stepAfter?.us ?? Infinity;
    const between = events.filter(({ us }) => us > fromUs && us <= toUs);

    // An empty fetch is of interest only after a start, where it shows the offset at which a consumer begins.
    const relevant = stepBefore?.isStart ? between : between.filter((event) => !isEmptyFetch(event));
    return { stepBefore, stepAfter, events: merge(relevant) };
  });
}

/** The events of a period that are shown: the first ones after its step, and the last ones before the next step. */
function eventsNearSteps({ stepBefore, stepAfter, events }: Period): Set<RecordEvent> {
  const first = stepBefore ? firstOfEachKind(events, stepBefore.isStart ? 1 : WRITES_MAX) : [];
  const last = stepAfter ? lastOfEachKind(events) : [];
  return new Set([...first, ...last]);
}

/** The entries for the steps, and for the events near them. */
function aroundSteps(events: RecordEvent[], steps: Step[]): HistoryEntry[] {
  const labelOf = labeller(events);
  const history: HistoryEntry[] = [];
  // The fetches with records in the periods so far.
  const earlierFetches: RecordEvent[] = [];

  for (const period of periodsOf(events, steps)) {
    const { stepBefore } = period;
    if (stepBefore) history.push({ us: stepBefore.us, text: stepBefore.text });

    const resumptions = stepBefore?.isStart ? resumptionsIn(period.events, earlierFetches) : [];
    const shown = eventsNearSteps(period);
    for (const event of period.events) {
      const resumption = resumptions.find(({ fetch }) => haveSameKindAndSubject(fetch, event));
      if (resumption?.fetch === event) {
        history.push({ us: event.us, text: describeResumption(resumption, events) });
        continue;
      }

      // An empty fetch shows only where a consumer begins, and its resumption already says that.
      const isRedundant = resumption !== undefined && isEmptyFetch(event);
      if (shown.has(event) && !isRedundant) history.push({ us: event.us, text: sentence(event, labelOf) });
    }

    for (const event of period.events) {
      if (event.kind === "fetched" && event.count > 0) earlierFetches.push(event);
    }
  }
  return history;
}

/** Finds where each group resumes each partition in `period`. */
function resumptionsIn(period: RecordEvent[], earlierFetches: RecordEvent[]): Resumption[] {
  const fetches = period.filter(({ kind }) => kind === "fetched");
  return firstOfEachKind(fetches).flatMap((first) => {
    const hasSubject = (fetch: RecordEvent): boolean => haveSameKindAndSubject(fetch, first);
    return findResumption(fetches.filter(hasSubject), earlierFetches.filter(hasSubject), first) ?? [];
  });
}

/**
 * The resumption of one partition by one group: the first of `fetches` that repeats records, or else `first`.
 * A repeating fetch is preferred because, in a rebalance, the previous owner can still fetch before the new one starts.
 * Undefined if nothing is repeated and there are no earlier fetches, because the group then begins and does not resume.
 */
function findResumption(
  fetches: RecordEvent[],
  earlierFetches: RecordEvent[],
  first: RecordEvent,
): Resumption | undefined {
  let fetchedSoFar = earlierFetches;
  for (const fetch of fetches) {
    const repeated = fetchedSoFar.findLast((other) => overlaps(other, fetch));
    if (repeated) return { fetch, earlier: repeated };
    fetchedSoFar = merge([...fetchedSoFar, fetch]);
  }

  const previous = earlierFetches.at(-1);
  return previous && { fetch: first, earlier: previous };
}

/**
 * Returns a function that shortens a long value, so that it can still be told from the other values of these events.
 */
function labeller(events: RecordEvent[]): (value: string) => string {
  const isLong = (text: string): boolean => text.length > VALUE_CHARACTERS_MAX;
  const long = [...new Set(events.flatMap(({ value }) => value ?? []))].filter(isLong).sort();
  // A single long value has no other to be told from, and is only cut below.
  const shorten = long.length > 1 ? shortener(long) : (value: string): string => value;
  return (value) => {
    const label = isLong(value) ? shorten(value) : value;
    return isLong(label) ? `${[...label].slice(0, VALUE_CHARACTERS_MAX).join("")}…` : label;
  };
}

/** Keeps the events of the few partitions that were active closest to `us`, and the events without a partition. */
function inNearestPartitions(events: RecordEvent[], us: number): RecordEvent[] {
  const active = events.filter((event) => event.partition && !isEmptyFetch(event));
  active.sort((a, b) => Math.abs(a.us - us) - Math.abs(b.us - us));
  const names = [...new Set(active.map(partitionNameOf))].slice(0, PARTITIONS_MAX);
  return events.filter((event) => !event.partition || names.includes(partitionNameOf(event)));
}

/**
 * Shortens a list of events. Fetches of consecutive offsets become one fetch, at the time of the first.
 * A commit's request is left out if its result follows.
 */
function merge(events: RecordEvent[]): RecordEvent[] {
  const merged = new Set<RecordEvent>();
  const latestByKey = new Map<string, RecordEvent>();
  for (const original of events) {
    // The event is copied, because merging changes the count of a fetch.
    const event = { ...original };
    const key = (kind: RecordEvent["kind"]): string => [kind, partitionNameOf(event), event.group].join(" ");
    const previousFetch = latestByKey.get(key("fetched"));
    if (event.kind === "fetched" && previousFetch && endOf(previousFetch) === event.offset) {
      previousFetch.count += event.count;
      continue;
    }

    const commitRequest = latestByKey.get(key("commit-sent"));
    const isCommitResult = event.kind === "committed" || event.kind === "commit-failed";
    if (isCommitResult && commitRequest?.offset === event.offset) merged.delete(commitRequest);

    merged.add(event);
    latestByKey.set(key(event.kind), event);
  }
  return [...merged];
}

/** The first event of each kind, for each partition and group. Of the appends, it keeps the first `writesMax`. */
function firstOfEachKind(events: RecordEvent[], writesMax = 1): RecordEvent[] {
  const first: RecordEvent[] = [];
  for (const event of events) {
    const countMax = event.kind === "appended" ? writesMax : 1;
    const count = first.filter((other) => haveSameKindAndSubject(event, other)).length;
    if (count < countMax) first.push(event);
  }
  return first;
}

/** The last event of each kind. An append or an acknowledgement is left out if a later send follows it. */
function lastOfEachKind(events: RecordEvent[]): RecordEvent[] {
  const last = firstOfEachKind(events.toReversed());
  const isOutdatedResult = (event: RecordEvent): boolean =>
    ["appended", "acknowledged"].includes(event.kind) &&
    last.some((other) => isSend(other) && haveSameSubject(event, other) && other.us > event.us);
  return last.filter((event) => !isOutdatedResult(event));
}

const offsets = (from: number, end: number): string =>
  end - from > 1 ? `offsets ${from}–${end - 1}` : `offset ${from}`;
const readerOf = ({ group }: RecordEvent): string => (group ? `Group ${group}` : "A consumer");

/**
 * For example, after an earlier fetch of the offsets 0–9, a fetch of 5–12 gives: "… resumed orders-0 at offset 5, and
 * fetched offsets 5–9 again. It does not get offsets 0–4 again."
 */
function describeResumption({ fetch, earlier }: Resumption, events: RecordEvent[]): string {
  const overlapStart = Math.max(fetch.offset, earlier.offset);
  const overlapEnd = Math.min(endOf(fetch), endOf(earlier));
  let text = `${readerOf(fetch)} resumed ${partitionNameOf(fetch)} at offset ${fetch.offset}`;
  text += overlapEnd > overlapStart ? `, and fetched ${offsets(overlapStart, overlapEnd)} again.` : ".";

  // A later fetch may go back further than this one. Only the offsets before all of them are never fetched again.
  const repeatingFetches = events.filter(
    (later) => later.us >= fetch.us && haveSameKindAndSubject(later, fetch) && overlaps(later, earlier),
  );
  const lowestRepeated = repeatingFetches.reduce((lowest, { offset }) => Math.min(lowest, offset), overlapStart);
  if (lowestRepeated > earlier.offset) text += ` It does not get ${offsets(earlier.offset, lowestRepeated)} again.`;
  return text;
}

function describeMoveBack(finding: Finding): HistoryEntry {
  const { us, group, offset, previousOffset } = finding;
  const text = `Group ${group} committed offset ${offset} for ${partitionNameOf(finding)}, which moved it back from offset ${previousOffset}. It stayed there.`;
  return { us, text };
}

function sentence(event: RecordEvent, labelOf: (value: string) => string): string {
  const { kind, offset, count, value, error } = event;
  const name = partitionNameOf(event);
  const reader = readerOf(event);
  const range = offsets(offset, endOf(event));
  let records = counted(count, "record");
  if (value) records += ` (${labelOf(value)}${count > 1 ? ", …" : ""})`;

  return {
    sent: `A producer sent ${records} to ${name}.`,
    resent: `A producer sent ${records} to ${name} again.`,
    appended: `The leader appended ${range} to ${name}.`,
    acknowledged: `The leader acknowledged the batch at offset ${offset} of ${name}.`,
    rejected: `The write of ${records} to ${name} failed with ${error}.`,
    fetched: count > 0 ? `${reader} fetched ${range} of ${name}.` : `${reader} started at offset ${offset} of ${name}.`,
    acquired: `A share consumer acquired ${records} of ${name}.`,
    "commit-sent": `${reader} sent a commit of offset ${offset} for ${name}.`,
    "commit-failed": `${reader} failed to commit offset ${offset} for ${name}: ${error}.`,
    "commit-pending": `${reader} added offset ${offset} for ${name} to a transaction.`,
    committed: `${reader} committed offset ${offset} for ${name}.`,
    "transaction-committed": "A transaction was committed.",
    "transaction-aborted": "A transaction was aborted.",
  }[kind];
}
