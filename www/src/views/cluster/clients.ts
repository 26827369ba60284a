// Draws the card of a producer or a consumer. A card has lists of records, such as "buffered" and "acknowledged", in
// which each record is a small button called a chip.
//
// - An item of a list is a record, or a gap that stands for several omitted records.
// - A mark is a notable state of a record, such as "lost" or "duplicate".
// - A pill is a small coloured label in the card's header, and the wire is the arrow between the card and the brokers.
// - A live run is one that the reader controls, as in the playground, instead of a lesson with fixed steps.
// - A real client is a program outside the simulator. `shares` is shares.ts, or undefined until that has been loaded.

import { html, nothing, type TemplateResult } from "lit";

import { LIST_NAMES } from "../../basics/record-lists.js";
import { icon } from "../../dom/icons.js";
import { shortNamesIn } from "../../dom/short-name.js";
import type { ClientView, RecordList, RecordView } from "../../engine/index.js";
import type { ShareMessages } from "../../messages/shares.js";
import { opens } from "../commands.js";
import { cardAction, cardHeader, cutPill, hasLeader, isCut, pill, statusPill } from "./card.js";
import type { ClientCard } from "./cards.js";
import type { Picture } from "./cluster-view.js";
import { gauge } from "./gauge.js";
import { keyPaths } from "./key-paths.js";
import { keyClass } from "./keys.js";
import { accessibleLabel, consumes, identity, partitionNames, shortLabel } from "./labels.js";
import { shares } from "./load-shares.js";
import { Hop } from "./motion.js";
import { shape } from "./shapes.js";
import { memberTone, troubleOf } from "./tones.js";

type ListName = keyof Picture["text"]["lists"];

/** The stage of a record's way that each consumer list stands for (see motion.ts). All other lists are a producer's. */
const HOPS: Partial<Record<ListName | "thread", Hop>> = {
  received: Hop.Received,
  thread: Hop.Processed,
  processed: Hop.Processed,
};
/** With more producers, or more consumers, than this, a list without marked records is shown only as a count. */
const CLIENTS_WITH_RECORDS_MAX = 3;

/** The list that holds a client's results: the last one that its records reach. */
function mainList(client: ClientView): "acknowledged" | "processed" | "received" {
  if (!consumes(client.role)) return "acknowledged";
  return client.processed ? "processed" : "received";
}

/** The lists on a client's card. If all are empty, one is shown, so that the card says what it is for. */
export function listsOf(client: ClientView): [ListName, RecordList][] {
  if (LIST_NAMES.every((name) => !client[name]?.total)) {
    const name = mainList(client);
    const list = client[name];
    return list && client.role !== "raw" ? [[name, list]] : [];
  }

  const lists: [ListName, RecordList][] = [];
  for (const name of LIST_NAMES) {
    const list = client[name];
    if (!list?.total) continue;

    // If everything that was received has also been processed, the list of processed records is enough.
    const repeatsProcessed = name === "received" && lastOf(list) === lastOf(client.processed);
    if (!repeatsProcessed) lists.push([name, list]);
  }
  return lists;
}

/** The identity of a list's last item, if that is a record. */
function lastOf(list: RecordList | undefined): string | undefined {
  const item = list?.items.at(-1);
  return item && "record" in item ? identity(item.record) : undefined;
}

/** The texts that differ for a share consumer. */
export function shareText(client: ClientCard | undefined, { text }: Picture): ShareMessages | undefined {
  return client?.role === "share-consumer" ? shares?.messages[text.language] : undefined;
}

export function clientCard(client: ClientView, picture: Picture): TemplateResult {
  const { text, scene, live } = picture;
  const { name, status, network, error, group, isMember } = client;
  const kind = consumes(client.role) ? "consumer" : "producer";
  const wire = wireState(client, picture);
  const action = cardAction(name, picture);

  const hasEnded = live && status === "closed" && !client.real;
  const isOutsideGroup = !hasEnded && group !== undefined && !isMember;
  const downLabel = client.wasLeftOpen ? text.leftOpen : text.clientCrashed;
  const groupText = shareText(client, picture) ?? text;
  const pills = html`
    ${live || client.role === "admin" ? nothing : html`<span class="kind">${text.kinds[kind]}</span>`}
    ${hasEnded ? pill(text.ended, "plain") : nothing}
    ${status === "crashed" ? pill(downLabel, "bad") : statusPill(status, picture)}
    ${client.restarts > 0 && !troubleOf(status) ? pill(text.restarted, "accent") : nothing} ${cutPill(name, picture)}
  `;

  return html`<div
    class="card client ${kind} ${memberTone(client, scene)} ${troubleOf(status)} ${status} ${client.real ? "real" : ""}"
    data-shape=${shape.card(name)}
    data-part=${shape.card(name)}
    title=${action.title}
    @click=${action.click}
  >
    ${action.mark}
    <span class="wire ${wire}"> ${icon(wire === "broken" ? "close" : "arrow")} </span>
    ${cardHeader(kind, picture.labelOf(name), pills, { client: name }, picture)} ${producerId(client, picture)}
    ${client.readCommitted ? html`<p class="note mono">read_committed</p>` : nothing}
    ${isOutsideGroup ? html`<p class="assignment none">${groupText.notMember(group)}</p>` : nothing}
    ${isMember && status === "running" ? assignmentLine(client, picture) : nothing} ${keyPaths(client, picture)}
    ${client.gauges?.map((clientGauge) => gauge(clientGauge, name, picture))}
    ${live && shares?.lockedRecordsNote(client, picture)} ${live?.clientControls(client)}
    ${live?.clientBody?.(client, picture) ?? recordLists(client, picture)}
    ${network ? html`<p class="problem">${text.network(network.api, network.response, network.fault)}</p>` : nothing}
    ${error ? html`<p class="problem mono" title=${error}>${breakable(error)}</p>` : nothing}
  </div>`;
}

/**
 * The class of the arrow between a client and the brokers. It is "broken" if a message was lost or a link is cut,
 * "held" after another network fault, "off" if the client is not running or no partition has a leader, and else empty.
 */
function wireState({ name, status, network }: ClientView, picture: Picture): "broken" | "held" | "off" | "" {
  if (network?.fault === "lost" || isCut(name, picture)) return "broken";
  if (network) return "held";

  const { scene } = picture;
  const hasNoLeader = scene.partitions.length > 0 && !scene.partitions.some((partition) => hasLeader(partition, scene));
  return status !== "running" || hasNoLeader ? "off" : "";
}

function assignmentLine(client: ClientView, { scene, text }: Picture): TemplateResult {
  const { assignment } = client;
  return html`<p class="assignment ${assignment.length === 0 ? "none" : memberTone(client, scene)}">
    ${shortNamesIn(partitionNames(assignment)) || text.noPartitions}
  </p>`;
}

/** A client's lists, with the threads before the records that they have processed. */
function recordLists(client: ClientView, picture: Picture): TemplateResult[] {
  const { scene, live } = picture;
  // A lesson with only consumers and no records has no use for empty lists.
  const canHaveRecords = live || scene.totals.sent > 0 || scene.clients.some(({ role }) => !consumes(role));
  const lists = canHaveRecords ? listsOf(client) : [];

  const draw = ([name, list]: [ListName, RecordList]): TemplateResult => recordList(client, name, list, picture);
  const unprocessed = lists.filter(([name]) => name !== "processed").map(draw);
  const processed = lists.filter(([name]) => name === "processed").map(draw);
  return [...unprocessed, ...threads(client, picture), ...processed];
}

/**
 * Draws a producer's id, or its epoch if it is transactional. A fenced producer also shows the newer epoch: "0 < 1".
 */
function producerId({ producerIdAndEpoch, transactionalId, error }: ClientView, { scene, text }: Picture): unknown {
  if (!producerIdAndEpoch) return nothing;

  // A coordinator fences a producer whose epoch is below that of its transactional id.
  const [id, epoch] = producerIdAndEpoch;
  const current = scene.transactions.find(
    (transaction) => transaction.id === transactionalId && transaction.producerId === id,
  );
  const isFenced = error && current && current.producerEpoch > epoch;
  const comparison = isFenced ? `\u00a0<\u00a0${current.producerEpoch}` : "";

  return html`<p class=${isFenced ? "problem" : "note"}>
    ${transactionalId === undefined ? text.producerId(id) : text.epochOf(transactionalId, epoch)}${comparison}
  </p>`;
}

/** Lets `TimeoutException` and `NOT_ENOUGH_REPLICAS` wrap between their words. */
function breakable(name: string): TemplateResult[] {
  return name.split(/(?<=[a-z])(?=[A-Z])|(?<=_)/).map((word) => html`${word}<wbr />`);
}

function listLabel(client: ClientView, name: ListName, list: RecordList, { text }: Picture): string {
  if (marksOf(list).includes("skipped")) return text.processedOrSkipped;
  if (name === "buffered" && client.status === "crashed") return text.neverSent;
  if (name === "failed" && client.abandoned) return text.notAcknowledged;

  // Record ids grow in the order of sending. So if a record waits behind a later one, it is being retried.
  const ids = list.items.flatMap((item) => ("record" in item ? (item.record.record ?? []) : []));
  const isOutOfOrder = ids.some((id, index) => id < (ids[index - 1] ?? id));
  if ((name === "buffered" || name === "inFlight") && isOutOfOrder) return text.retryQueue;

  // A record that was acknowledged was reported as sent too, so that label is true of a mixed list.
  const mayLackAcks = client.hasAcksZero === true || (client.acks === "0" && list.total === 0);
  return name === "acknowledged" && mayLackAcks ? text.reportedAsSent : text.lists[name];
}

function recordList(client: ClientView, name: ListName, list: RecordList, picture: Picture): TemplateResult {
  const { text } = picture;
  const label = listLabel(client, name, list, picture);
  if (isOnlyCounted(client, list, picture)) return html`<p class="note">${label} <b>${list.total}</b></p>`;

  const isElided = list.items.some((item) => "gap" in item);
  const items = chips(client, name, list, picture);
  return html`<div class="list ${name}">
    <span class="note">${label}${isElided ? html` <b>${list.total}</b>` : nothing}</span>
    <span class="chips">${items.length > 0 ? items : html`<span class="empty">${text.nothingYet}</span>`}</span>
  </div>`;
}

/** Draws the records that each thread is processing, with its progress. An idle thread is drawn only in a pool. */
function threads(client: ClientView, picture: Picture): TemplateResult[] {
  const { threads = [], processed } = client;
  if (!processed || isOnlyCounted(client, processed, picture)) return [];

  const isPool = threads.length > 1;
  const shown = threads.filter(({ records }) => isPool || records.total > 0);
  return shown.map(
    ({ records, percent }, index) =>
      html`<div class="list thread">
        <span class="note">${isPool ? picture.text.thread(index + 1) : picture.text.processing}</span>
        <span class="chips">${chips(client, "thread", records, picture)}</span>
        ${records.total > 0 ? progressBar(percent) : nothing}
      </div>`,
  );
}

function progressBar(percent: number): TemplateResult {
  return html`<svg class="progress" height="4" role="img" aria-label="${percent}%">
    <rect width="100%" height="4" rx="2" />
    <rect class="done" width="${percent}%" height="4" rx="2" />
  </svg>`;
}

/** Whether a list is shown as a number, without its records. */
export function isOnlyCounted(client: ClientView, list: RecordList, { scene, live }: Picture): boolean {
  // The records of an internal topic are binary.
  const isInternal = list.items.some((item) => "record" in item && item.record.partition?.topic.startsWith("__"));
  if (isInternal) return true;

  // A marked record, such as a lost one, must stay visible.
  if (marksOf(list).some(Boolean)) return false;

  const sameSide = scene.clients.filter(({ role }) => consumes(role) === consumes(client.role));
  if (sameSide.length > CLIENTS_WITH_RECORDS_MAX) return true;

  // In a live run, a card has controls, which leave no space for received records in addition to processed ones.
  return live !== undefined && list === client.received && client.processed !== undefined;
}

const marksOf = ({ items }: RecordList): RecordView["mark"][] =>
  items.map((item) => ("gap" in item ? item.mark : item.record.mark));

export function chips(
  client: ClientView,
  name: ListName | "thread",
  list: RecordList,
  picture: Picture,
): TemplateResult[] {
  const { text } = picture;
  const copies = new Map<string, number>();

  return list.items.map((item) => {
    if ("gap" in item) return html`<span class="chip gap ${item.mark ?? ""}" title=${text.more(item.gap)}>⋯</span>`;

    // A duplicate is in the list twice. The copies are numbered, so that the animations can tell them apart.
    const copy = copies.get(identity(item.record)) ?? 0;
    copies.set(identity(item.record), copy + 1);
    return chip(item.record, `${client.name} ${name} ${copy}`, HOPS[name] ?? Hop.Producer, picture);
  });
}

/** `place` and `hop` tell motion.ts where this record is drawn, and how far along its way that is. */
function chip(record: RecordView, place: string, hop: Hop, picture: Picture): TemplateResult {
  const { cells, scene, text } = picture;
  const label = shortLabel(record, cells, scene);
  const name = accessibleLabel(record, cells, label);
  return html`<button
    class="record chip ${record.mark ?? ""} ${keyClass(record, picture)}"
    tabindex="-1"
    aria-label=${record.mark ? `${name}, ${text.marks[record.mark]}` : name}
    data-shape=${shape.record(record)}
    data-record=${identity(record)}
    data-place=${place}
    data-hop=${hop}
    @click=${opens({ show: "record", record })}
  >
    ${label}
  </button>`;
}
