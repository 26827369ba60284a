// "Why" begins with a sentence that names the fault and the setting, for every anomaly of every experiment.
// Its links, and the marks of every lesson, have complete texts.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Session, setJavaLibrary, type RecordView, type Scene, type Why } from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { root } from "../../www/scripts/root.mjs";
import { markSentence, markText } from "../../www/src/messages/mark-captions.js";
import { loadEngine } from "../../www/src/engine/node.js";
import { sequenceMessages } from "../../www/src/messages/sequence.js";
import type { Catalog } from "../../www/src/catalog/catalog.js";
import { whyQuery } from "../../www/src/views/why/why-query.js";
import { causeSentence, linkText } from "../../www/src/views/why/why-text.js";

const read = (path: string): Buffer => readFileSync(join(root, "www", path));
loadEngine();
setJavaLibrary(readJavaLibrary());

/** Large enough to show every record. */
const ROOM = { columns: 100_000, chips: 100_000 };

interface Explained {
  record: RecordView;
  why: Why;
  /** The clauses of the chain, in English. */
  chain: string[];
  en: string;
  zh: string;
}

function open(name: string, knobs: Record<string, string> = {}): Session {
  return new Session(read(`public/experiments/${name}.bin`), undefined, knobs);
}

function recordsOf({ partitions, clients }: Scene): RecordView[] {
  const cells = partitions.flatMap(({ replicas }) => replicas.flatMap(({ cells }) => cells));
  const items = clients.flatMap(({ acknowledged, failed, received, processed }) =>
    [acknowledged, failed, received, processed].flatMap((list) => list?.items ?? []),
  );
  return [...cells.filter((cell) => cell != null), ...items.flatMap((item) => ("record" in item ? item.record : []))];
}

/** Every lost, duplicated, reordered and skipped record at the position. */
function explain(session: Session): Explained[] {
  const topics = session.lesson().topics.map(({ name }) => name);
  const scene = session.scene({ ...ROOM, topics });
  const timeline = session.timeline();
  const queries = recordsOf(scene).map((record) => ({ record, query: whyQuery(record, scene) }));
  const distinct = new Map(queries.filter(({ query }) => query.anomaly).map((of) => [JSON.stringify(of.query), of]));
  return [...distinct.values()].map(({ record, query }) => {
    const why = session.why(query);
    const sentence = (language: "en" | "zh"): string =>
      why.cause ? causeSentence(why.cause, { timeline, label: record.value, language }) : "";
    const chain = why.steps.map((step) => linkText(step, { timeline, label: record.value, language: "en" }));
    return { record, why, chain, en: sentence("en"), zh: sentence("zh") };
  });
}

function knobChoices(name: string): Record<string, string>[] {
  const session = open(name);
  const { knobs } = session.lesson();
  session.free();
  return knobs.reduce<Record<string, string>[]>(
    (choices, { name, values }) =>
      choices.flatMap((chosen) => values.map(({ value }) => ({ ...chosen, [name]: value }))),
    [{}],
  );
}

const { experiments } = JSON.parse(read("public/experiments/index.json").toString()) as Catalog;

/** A text that is missing, or that reads a quantity which its event does not have. */
const INCOMPLETE = /^$|undefined|NaN/;

function assertMarksHaveTexts(session: Session, name: string): void {
  const timeline = session.timeline();
  const ofEachKind = new Map(session.sequence(0, "all").marks.map((mark) => [`${mark.kind} ${mark.what.type}`, mark]));
  for (const [kind, mark] of ofEachKind)
    for (const language of ["en", "zh"] as const) {
      const run = { first: mark, last: mark, count: 1 };
      const label = markText(run, sequenceMessages[language].mark, "label", timeline, language);
      for (const text of [markSentence(run, timeline, language), label])
        assert.doesNotMatch(text, INCOMPLETE, `${name}, ${kind}: ${text}`);
    }
}

test("every anomaly at every step of every experiment, with every knob value, has a fault and a setting", () => {
  const marks = new Set<string | undefined>();
  // A twin's knobs select the same runs as those of its original. A playground has no end.
  for (const { name } of experiments.filter(({ name, twinOf }) => !twinOf && !/^(playground|challenge)/.test(name)))
    for (const knobs of knobChoices(name)) {
      const session = open(name, knobs);
      session.work(Infinity);
      const steps = session.timeline().steps.length;
      for (let step = 0; step <= steps; step++) {
        if (step < steps) session.seekStep(step);
        else session.seekEnd();
        for (const { record, why, chain, en, zh } of explain(session)) {
          const where = `${name} ${JSON.stringify(knobs)}, step ${String(step)}, ${JSON.stringify(record)}: ${en}`;
          marks.add(record.mark);
          assert.ok(why.cause, where);
          const { event, kind } = why.cause.fault;
          assert.ok(
            why.steps.some((link) => link.event === event && link.kind === kind),
            where,
          );
          const settings = (sentence: string): string[] => (sentence.match(/`[^`]+`/g) ?? []).sort();
          assert.notDeepEqual(settings(en), [], where);
          assert.deepEqual(settings(zh), settings(en), where);
          for (const clause of [...chain, zh]) assert.doesNotMatch(clause, INCOMPLETE, `${where} ${clause}`);
        }
      }
      if (steps > 0) assertMarksHaveTexts(session, name);
      session.free();
    }
  assert.deepEqual([...marks].sort(), ["duplicate", "lost", "missed", "reordered", "skipped"]);
});

function atEnd(name: string, knobs: Record<string, string> = {}): Explained[] {
  const session = open(name, knobs);
  session.work(Infinity);
  session.seekEnd();
  const explained = explain(session);
  session.free();
  return explained;
}

/** Each is the fault and the setting that the experiment's own narration or description gives. */
const CAUSES: [name: string, knobs: Record<string, string>, ...sentences: RegExp[]][] = [
  ["acks-and-broker-crash", {}, /Broker 1 crashed, .*`acks=0`/],
  ["acks-and-failover", { acks: "0" }, /Broker 1 crashed before the next leader, broker 2, .*`acks=0`/],
  ["acks-and-failover", { acks: "1" }, /Broker 1 crashed before the next leader, broker 2, .*`acks=1`/],
  [
    "unclean-leader-election",
    {},
    /Broker 1 crashed .*`min.insync.replicas=1`.*`unclean.leader.election.enable=true` let broker 2/,
  ],
  ["acks-all-with-min-insync-1", {}, /Broker 1 crashed .*`min.insync.replicas=1`.*administrator's `UNCLEAN` election/],
  ["eligible-leader-replicas", {}, /Broker 1 lost power .*`flush.messages`.*with `eligible.leader.replicas.version=0`/],
  ["disk-loss", {}, /Broker 1 lost its disk .*with `min.insync.replicas=1`, no/],
  ["disk-loss", { elr: "off" }, /lost its disk .*`min.insync.replicas=1` and `eligible.leader.replicas.version=0`/],
  [
    "disk-loss",
    { elr: "off", "min.insync.replicas": "2" },
    /lost its disk .*with `eligible.leader.replicas.version=0`/,
  ],
  [
    "last-replica-standing",
    {},
    /“a\d” .*lost its disk .*`min.insync.replicas=1`, no follower/,
    /“alone-\d” .*lost its disk with the only copy, and `min.insync.replicas=1`/,
  ],
  ["unflushed-leader-all-dead", {}, /Broker 1 lost power .*`flush.messages`.*last known leader/],
  ["torn-tail-recovery", {}, /Broker 1 lost power .*`flush.messages`.*`replication.factor=1`/],
  ["truncation-by-high-watermark", {}, /Broker 2 crashed, .*`truncation-by-leader-epoch` off.*broker 3/],
  ["idempotent-producer", {}, /connection was cut before the response arrived, .*`enable.idempotence=false`/],
  ["idempotence-limits", { resend: "send" }, /Shop called send\(\) .*`enable.idempotence` covers only/],
  ["idempotence-limits", { resend: "restart" }, /Shop crashed and sent it again .*`enable.idempotence` covers/],
  [
    "zombie-fencing",
    { id: "different" },
    /Shop 2 called send\(\) .*different `transactional.id` it did not fence Shop 1/,
  ],
  ["retries-and-ordering", {}, /connection was cut .*`enable.idempotence=false`.*`max.in.flight/],
  ["exactly-once", { transactions: "on" }, /“b” .*Billing crashed before the transaction/],
  [
    "exactly-once",
    { transactions: "off" },
    /“B” is in the log twice because Billing crashed .*without a `transactional.id`/,
    /“b” .*Billing crashed .*`enable.auto.commit=false`/,
  ],
  ["at-most-once", {}, /skipped because Shipping crashed .*the application committed its offset first/],
  ["poll-interval", {}, /Catalog 1 left its group .*`max.poll.interval.ms=3000`/],
  [
    "auto-commit-hazards",
    {},
    /“v4” was skipped because Analytics crashed .*`enable.auto.commit=true`/,
    /“v4” was skipped because Mailer closed .*`enable.auto.commit=true`/,
    /“v4” was delivered again because Catalog crashed .*`auto.commit.interval.ms`/,
  ],
];

for (const [name, knobs, ...expected] of CAUSES)
  test(`the cause in ${name} ${JSON.stringify(knobs)} is the one that the experiment teaches`, () => {
    const sentences = atEnd(name, knobs).map(({ en }) => en);
    for (const pattern of expected) assert.match(sentences.join("\n"), pattern);
    if (expected.length === 1) for (const sentence of sentences) assert.match(sentence, expected[0] ?? /^$/);
  });

test("the chain has the fault, the election and the truncation", () => {
  const chain = (name: string): string => atEnd(name)[0]?.chain.join("\n") ?? "";
  const followers = String.raw`(Broker [23] truncated its log .*\n){2}Broker 1 became the leader .*\nBroker 1 restarted`;
  assert.match(chain("eligible-leader-replicas"), new RegExp(`^${followers} .*offset 2\nBroker 1 lost power\nthe ISR`));
  assert.match(chain("disk-loss"), new RegExp(`^${followers} with an empty log\nBroker 1 lost its disk\nthe ISR`));
  assert.match(
    chain("torn-tail-recovery"),
    /^Broker 1 became the leader .*\nBroker 1 restarted and truncated a torn batch of 67 bytes.*\nBroker 1 lost power/,
  );
  assert.match(chain("acks-1-loss"), /^Broker 1 truncated .*\nBroker 2 became the leader .*\nBroker 1 crashed/);
});

test("at a lesson's last step, the chain has the truncations that are still to come", () => {
  for (const name of ["eligible-leader-replicas", "disk-loss"]) {
    const session = open(name);
    session.work(Infinity);
    session.seekStep(session.timeline().steps.length - 1);
    const chain = explain(session)[0]?.chain.join("\n") ?? "";
    assert.match(chain, /^(Broker [23] will truncate its log .*\n){2}Broker 1 became the leader/);
    session.free();
  }
});

test("a database row is repeated only if the program had processed that row", () => {
  const rows = atEnd("external-database").filter(({ record }) => !record.partition);
  assert.deepEqual(
    rows.map(({ record }) => record.value),
    ["v1"],
  );
});
