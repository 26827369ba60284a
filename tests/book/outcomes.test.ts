// What the lessons count must depend on what they teach. Every knob changes a counter. A fact or counter that reports
// harm, such as lost, duplicated or reordered records, changes when its cause is removed.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { parse, stringify } from "smol-toml";

import { Session, compileCatalog } from "../../www/pkg/steplog.js";
import { compileExperiments } from "../../www/scripts/experiments.ts";
import { readingsOf } from "../../www/src/lab/readings.ts";
import { CURES, withIdempotentHandler, withoutFaults } from "./cures.ts";

type Knobs = Record<string, string>;

/** The parts of an experiment's file that matter here. */
interface File {
  fact?: { text: { en?: string }; only?: unknown }[];
  counter?: { label: { en?: string } }[];
  knob?: { name: string; experiments?: Knobs }[];
  client?: { java?: unknown }[];
  fault?: unknown[];
  lesson?: { full_size?: string };
}

/** These values matter only beside another knob's. */
const TOGETHER: Record<string, Knobs> = {
  "acks-and-broker-crash delivery.timeout.ms=2000": { acks: "1" },
  "disk-loss elr=off": { "min.insync.replicas": "2" },
};

/** That these change nothing is what their lessons teach. */
const SAME = ["auto-commit scenario=close"];

const HARM = [
  /\blost\b(?! records)|never processed|skipped$|missed|truncates$|deleted before|torn/,
  /twice|duplicate[ds]|rows written|events published/,
  /out of order|not in send order|order of processing/,
  /aborted but|failed, but|crashes at/,
];
const HARMLESS: unknown[] = [0, false, "[]", undefined];

/** An equation holds whether or not anything is lost. */
const isHarm = (text = ""): boolean => HARM.some((words) => words.test(text)) && !text.includes(" = ");

const { compiled, sources } = compileExperiments();

/** A fact about harm is measured for all knob values, so that they can be compared. */
function compile(name: string, source: string): Uint8Array {
  const file = parse(source) as File;
  for (const fact of file.fact ?? []) if (isHarm(fact.text.en)) delete fact.only;
  delete file.lesson?.full_size;
  const twins = (file.knob ?? []).flatMap(({ experiments = {} }) => Object.values(experiments));
  const experiments = twins.map((twin): [string, string] => [twin, sources.get(twin) ?? assert.fail(twin)]);
  return compileCatalog({ experiments, files: [[name, name, stringify(file)]] }).at(-1)?.bytes ?? assert.fail(name);
}

/** A cure may keep a fault from beginning, which is otherwise a failure of the run. */
const UNUSED_FAULT = /^fault \d+ .*never began/;

function run(bytes: Uint8Array, knobs: Knobs, allowedFailure?: RegExp) {
  const session = new Session(bytes, undefined, knobs);
  session.work(Infinity);
  const lesson = session.lesson();
  const { facts, failures } = session.checks();
  const outcome = session.branches()[0]?.outcome ?? assert.fail("the run has no outcome");
  session.free();
  assert.deepEqual(
    failures.filter(({ en }) => !allowedFailure?.test(en)),
    [],
  );
  const values = new Map<string, string | number | boolean | undefined>([
    ...facts.map(({ text, value }) => [`fact ${text.en}`, value] as const),
    ...outcome.counters.map(({ label, value }) => [`counter ${label.en}`, value] as const),
  ]);
  return { knobs, lesson, values, counters: JSON.stringify(readingsOf(outcome, "en")) };
}
type Run = ReturnType<typeof run>;

/** Returns the default run, and one for each other value of each knob. */
function checkKnobs(name: string, bytes: Uint8Array, isNarrated: boolean): Run[] {
  const usual = run(bytes, {});
  const runs = [usual];
  for (const knob of usual.lesson.knobs)
    for (const { value } of knob.values.filter(({ value }) => value !== knob.default)) {
      const choice = `${name} ${knob.name}=${value}`;
      const others = TOGETHER[choice];
      const before = others ? run(bytes, others) : usual;
      const after = run(bytes, { ...others, [knob.name]: value });
      if (isNarrated) assert.equal(after.counters === before.counters, SAME.includes(choice), choice);
      runs.push(after);
    }
  return runs;
}

/** A run in which it has no value shows nothing. */
function assertChanges(harm: string, { knobs, values }: Run, cured: Run[]): void {
  const before = values.get(harm);
  const after = cured.map((other) => other.values.get(harm));
  const changes = after.some((value) => value !== undefined && value !== before);
  assert.ok(changes, `${harm} is ${before} with ${JSON.stringify(knobs)}, and ${JSON.stringify(after)} when cured`);
}

/** Without a cure or a fault, the cause must be a knob value. */
function checkHarm(name: string, source: string, runs: Run[]): void {
  const { client = [], knob = [], fault } = parse(source) as File;
  const cure = CURES[name] ?? (fault && withoutFaults);
  // A twin is checked under its own name.
  const isTwin = ({ knobs }: Run) => knob.some(({ name, experiments }) => experiments?.[knobs[name] ?? ""]);
  for (const harmed of runs.filter((one) => !isTwin(one))) {
    const harms = [...harmed.values].flatMap(([text, value]) =>
      isHarm(text) && !HARMLESS.includes(value) ? text : [],
    );
    if (harms.length === 0) continue;
    const cured = cure ? [run(compile(name, cure(source)), harmed.knobs, UNUSED_FAULT)] : runs;
    for (const harm of harms) assertChanges(harm, harmed, cured);
    // Removing the crash cannot tell a record that is processed twice from one that is only read twice.
    const repeats = harms.filter((harm) => harm.includes("processed twice"));
    if (repeats.length === 0 || !client.some(({ java }) => java)) continue;
    const idempotent = run(compile(name, withIdempotentHandler(source)), harmed.knobs);
    for (const harm of repeats) assertChanges(harm, harmed, [idempotent]);
  }
}

describe("each knob changes a counter, and harm changes with its cause", () => {
  for (const [name, source] of sources) {
    const { fact = [], counter = [], knob } = parse(source) as File;
    const isNarrated = compiled.get(name)?.narrated === true && !compiled.get(name)?.twinOf;
    // The counters of a challenge or playground depend on the reader.
    const texts = [...fact.map(({ text }) => text), ...(isNarrated ? counter.map(({ label }) => label) : [])];
    if ((isNarrated && knob) || texts.some(({ en }) => isHarm(en)))
      test(name, () => checkHarm(name, source, checkKnobs(name, compile(name, source), isNarrated)));
  }
});
