// How a block's outcome is judged, and how its marked output is compared and revised.
import assert from "node:assert/strict";
import { test } from "node:test";

import { revisedOutput } from "../../www/src/bin/chapter/revision.js";
import { isExpected } from "../../www/src/chapter/expected-output.js";
import type { CommandOutcome, Outcome } from "../../www/src/chapter/outcome.js";
import { verdictOf } from "../../www/src/chapter/verdict.js";
import type { Checks, ProgramOutcome } from "../../www/src/engine/index.js";

/** A line that begins with `!` is on standard error. */
const printed = (text: string) =>
  text.split("\n").map((line) => ({ text: line.replace(/^!/, ""), isError: line.startsWith("!") }));
const message = { en: "why", zh: "原因" };

const command = (changes: Partial<CommandOutcome>, output = ""): Outcome => ({
  commands: [
    {
      line: 1,
      text: "a",
      isForKafka: true,
      records: [],
      isBusy: false,
      hasRun: true,
      isHarmless: false,
      hasGuessedFile: false,
      failures: [],
      repairs: [],
      edits: [],
      sent: 0,
      isReduced: false,
      reliesOnEarlyAssignment: false,
      hints: [],
      lastLines: [],
      ...changes,
    },
  ],
  outputs: [printed(output)],
});
const program = (code: number, changes: Partial<ProgramOutcome> = {}): Outcome => ({
  program: {
    state: { kind: "exited", code },
    sends: 0,
    sent: 0,
    printedBytes: 0,
    hasConsumer: false,
    reliesOnEarlyAssignment: false,
    isUnsupported: false,
    groups: [],
    exceptions: [],
    problems: [],
    notices: [],
    ...changes,
  },
});
const EXITS = command({ failures: [{ command: "a", status: 1 }] }, "no");
const GOES_ON = command({ failures: [{ command: "a", status: 0, error: "too large" }] }, "!record too large\n!done");
const DASH = command({ repairs: ["dash"] });
const CARET = command({ repairs: ["windowsContinuation"] });
const HOLDS = { facts: [{ kind: "structural", holds: true }], failures: [] } as unknown as Checks;
const shows = (text: string) => ({ expected: { text } });

const VERDICTS: [name: string, block: Parameters<typeof verdictOf>[0], outcome: Outcome, verdict: string][] = [
  ["output that looks like an error", {}, command({}, "Error: Disk is full"), "passed"],
  ["an exit status", {}, EXITS, "failed"],
  ["an exit status with its output marked", shows("no"), EXITS, "failed"],
  ["an exit status that is marked", { mustFail: "run" }, EXITS, "passed"],
  ["a marked failure with other output", { mustFail: "run", ...shows("yes") }, EXITS, "failed"],
  ["an exit status in place of a compile error", { mustFail: "compile" }, EXITS, "failed"],
  ["a marked failure that does not happen", { mustFail: "run" }, command({}), "failed"],
  ["a failed set-up in place of a marked failure", { mustFail: "run" }, { obstacle: message }, "failed"],
  ["a tool's error", {}, GOES_ON, "failed"],
  ["a tool's error that is quoted", shows("record too large"), GOES_ON, "passed"],
  ["a tool's error that the quotation leaves out", shows("done"), GOES_ON, "failed"],
  ["a repair", {}, DASH, "failed"],
  ["a repair in place of a marked failure", { mustFail: "run" }, DASH, "failed"],
  ["cmd's continuation in bash", { language: "bash" }, CARET, "failed"],
  ["cmd's continuation in cmd", { language: "cmd" }, CARET, "passed"],
  ["a consumer without records", {}, command({ received: 0 }), "skipped noData"],
  ["a consumer whose lack of records is marked", shows("none"), command({ received: 0 }, "none"), "passed noData"],
  ["a consumer without records whose mark matches anything", shows("..."), command({ received: 0 }), "skipped noData"],
  ["a block after a missed step", {}, { ...command({}), missedStep: message }, "skipped afterMissedStep"],
  ["its marked output", shows("a"), { ...command({}, "a"), missedStep: message }, "failed afterMissedStep"],
  ["a smaller performance test", {}, command({ isReduced: true }), "skipped reduced"],
  ["status 130 without Ctrl-C", {}, program(130), "failed"],
  ["Ctrl-C after too many sends", {}, { ...program(130), stop: { reason: "sends", limit: 1 } }, "skipped reduced"],
  ["an error after Ctrl-C", {}, { ...program(1), stop: { reason: "end" } }, "failed"],
  ["a failed send", {}, program(0, { problems: [message] }), "failed"],
  ["a printed exception", {}, program(0, { exceptions: ["java.lang.Error"] }), "failed"],
  ["a failed send beside a true fact", {}, { ...program(0, { problems: [message] }), checks: HOLDS }, "passed"],
  ["an exception beside a true fact", {}, { ...program(0, { exceptions: ["Error"] }), checks: HOLDS }, "failed"],
  ["a block that never ends", {}, { stall: "stuck" }, "failed"],
  ["a consumer's output before later blocks", shows("a"), { outputs: [printed("a"), printed("a\nb")] }, "passed"],
];

for (const [name, block, outcome, verdict] of VERDICTS)
  test(`${name}: ${verdict}`, () => {
    const { status, caveats } = verdictOf(block, outcome, "en");
    assert.equal([status, ...caveats].join(" "), verdict);
  });

test("a pass with a guessed file is counted as supplied", () => {
  assert.equal(verdictOf({}, command({}), "en").isSupplied, false);
  assert.equal(verdictOf({}, command({ hasGuessedFile: true }), "en").isSupplied, true);
});

const TABLE = "\nGROUP  TOPIC  LAG  HOST\ng      t      0    /a";
const FIELDS = "Topic: t\tTopicId: Qx\tPartitionCount: 3";

/** Without a revision, the marked output is right. */
const OUTPUTS: [output: string, marked: string, revision?: string][] = [
  ["!hello\na\n!bye\n!bye", "a\nbye"],
  ["a\nb b\nc", "...b b..."],
  [TABLE, "GROUP LAG\ng 0"],
  [FIELDS, "Topic: t  PartitionCount: 3"],
  [TABLE, "GROUP LAG\ng     1", "GROUP LAG\ng     0"],
  [FIELDS, "Topic: t TopicId: ... PartitionCount: 1", "Topic: t TopicId: ... PartitionCount: 3"],
  ["a 1 2", "a 1", "a 1 2"],
  ["a\nb", "b", "a\nb"],
  ["!hello\na\n!total of 1", "a\n^Ctotal of 2", "a\n^Ctotal of 1"],
  ["one\ntwo\nthree\nfour\nfive", "1\n...\ntree\n...\n5", "one\n...\nthree\n...\nfive"],
  ["a\nb\nc", "a\n\nx\n\nc", "a\n\nb\n\nc"],
  ["a\nb", "", "a\nb"],
];

for (const [output, marked, revision] of OUTPUTS)
  test(`${JSON.stringify(marked)} ${revision ? "is revised for" : "matches"} ${JSON.stringify(output)}`, () => {
    assert.equal(isExpected(printed(output), marked), revision === undefined);
    if (revision) assert.equal(revisedOutput(marked, [printed(output)]).join("\n"), revision);
  });
