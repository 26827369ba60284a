// Properties of the playground's engine that the page relies on: deadlines of challenges, and the memory of keyframes.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import type * as Engine from "../../www/pkg/steplog.js";
import { root } from "../../www/scripts/root.mjs";

const WAIT_US = 40_000_000;

let instances = 0;

/** An instance with a memory of its own. */
async function newEngine(): Promise<[typeof Engine, WebAssembly.Memory]> {
  const url = `${pathToFileURL(join(root, "www/pkg/steplog.js")).href}?${String(instances++)}`;
  const engine = (await import(url)) as typeof Engine;
  return [engine, engine.initSync({ module: readFileSync(join(root, "www/pkg/steplog_bg.wasm")) }).memory];
}

test("a challenge is timed if, and only if, waiting fails it", async () => {
  const [{ Session }] = await newEngine();
  const directory = join(root, "www/public/experiments");
  const timed = [];
  for (const file of readdirSync(directory).filter((name) => name.startsWith("challenge-"))) {
    const session = new Session(readFileSync(join(directory, file)), undefined, {});
    session.runUntil(WAIT_US);
    session.work(Infinity);
    session.seek(WAIT_US);
    const challenge = session.challenge();
    assert.equal(challenge?.timed, challenge?.state === "failed", file);
    timed.push(challenge?.timed);
    session.free();
  }
  assert.ok(timed.includes(true) && timed.includes(false));
});

/** The growth of the engine's memory for a run with so many sends. */
async function bytesOfRun(sends: number): Promise<number> {
  const [{ Session, compile }, memory] = await newEngine();
  const toml = `
    title = "Sends"
    about = "Many sends"
    cluster.node = [{ id = 1, roles = ["broker", "controller"] }]
    topic = [{ name = "orders" }]
    [[client]]
    name = "Producer"
    kind = "producer"
    program = "repeat ${String(sends)} every 1 ms:\\n  send(orders, v{i})\\nclose"`;
  const session = new Session(compile("sends", "sends.toml", toml), undefined, {});
  const before = memory.buffer.byteLength;
  session.work(Infinity);
  session.seekEnd();
  assert.equal(session.scene({ columns: 4, chips: 1 }).totals.acknowledged, sends);
  return memory.buffer.byteLength - before;
}

test("four times the sends need about four times the memory", async () => {
  const few = await bytesOfRun(5_000);
  const many = await bytesOfRun(20_000);
  assert.ok(many < 5 * few, `${String(few)} bytes grew to ${String(many)}`);
});
