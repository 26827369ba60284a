// Each released name of a fault means the same in an experiment file, in its schema and in a link.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Ajv } from "ajv";
import { parse } from "smol-toml";

import * as engine from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { root } from "../../www/scripts/root.mjs";
import { loadEngine } from "../../www/src/engine/node.js";

const read = (path: string): string => readFileSync(join(root, path), "utf8");

const schema = JSON.parse(read("crate/src/native/cli/new/experiment.schema.json")) as object;
const matchesSchema = new Ajv({ strictTypes: false }).compile(schema);

loadEngine();
engine.setJavaLibrary(readJavaLibrary());

const CLIENTS = `
topic = [{ name = "t" }]
client = [{ name = "p", kind = "producer", program = "await send(t, v)" }, { name = "J", kind = "admin", java = "Thread.sleep(9000);" }]
`;

const compile = (toml: string): Uint8Array => engine.compile("a", "a.toml", toml);

/** `fileWith` makes an experiment file that uses a name. */
function assertSameExperiment(name: string, aliases: string[], fileWith: (name: string) => string): void {
  for (const alias of aliases) {
    assert.deepEqual(compile(fileWith(alias)), compile(fileWith(name)), alias);
    assert.ok(matchesSchema(parse(fileWith(alias))), alias);
  }
}

test("a fault's kind may have any of its names", () => {
  const withKeys = (keys: string) => (kind: string) => `${CLIENTS}fault = [{ at = "1 s", ${keys}, kind = "${kind}" }]`;

  assertSameExperiment("kill", ["crash"], withKeys("node = 1"));
  assertSameExperiment("kill", ["crash"], withKeys('client = "J"'));
  assertSameExperiment("shutdown", ["shut-down", "term"], withKeys("node = 1"));
  assertSameExperiment("power-cut", ["cut-power"], withKeys("node = 1"));
  assertSameExperiment("cut-link", ["cut"], withKeys('between = [1, "p"], lasts = "1 s"'));

  // `stop` has two released meanings.
  assert.throws(() => compile(withKeys("node = 1")("stop")), /expected one of kill, shutdown/);
});

test("lost-response cuts after a request, and before a response", () => {
  const inDirection = (direction: string) => (action: string) =>
    `${CLIENTS}fault = [{ kind = "frame", client = "p", node = 1, api = "Produce", direction = "${direction}", action = "${action}" }]`;

  assertSameExperiment("cut-after", ["lost-response"], inDirection("request"));
  assertSameExperiment("cut-before", ["lost-response"], inDirection("response"));
});

test("an exercise's faults may have any of their names", () => {
  const exercise = read("book/experiments/lose-no-order/experiment.toml");
  const withFault = (name: string): string => exercise.replace(/^faults = .*/m, `faults = ["${name}"]`);

  assertSameExperiment("crash", ["kill"], withFault);
  assertSameExperiment("shutdown", ["shut-down", "term"], withFault);
  assertSameExperiment("lost-response", ["cut-after"], withFault);
});

test("a link's commands may have any of their names", () => {
  const actionsAfter = (commands: string[]): string[] => {
    const session = new engine.Session(compile(CLIENTS), undefined, {});
    session.runUntil(0);
    session.openLink(commands.map((command, index) => `do.${index + 1}000000_0.${command}`));
    session.runUntil(8e6);
    session.work(Infinity);
    return session.linkActions().map((action) => action.replace(/^do\.\d+_\d+\./, ""));
  };

  for (const [names, aliases] of [
    ["node/1/kill node/1/start", "node/1/crash node/1/restart"],
    ["node/1/pause node/1/resume node/1/shut-down", "node/1/pause node/1/cont node/1/shutdown"],
    ["node/1/isolate node/1/reconnect node/1/cut-power", "node/1/isolate node/1/heal node/1/power-cut"],
    ["client/J/crash client/J/restart", "client/J/kill client/J/start"],
  ] as const)
    assert.deepEqual(actionsAfter(aliases.split(" ")), names.split(" "));
});
