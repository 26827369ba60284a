// Seeded walks in the playground: its caption is true, is the same after a rewind and in a link, and "Edit as file"
// gives the same run or names what it cannot carry. `TRUTH=all` takes more seeds.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import * as engine from "../../www/pkg/steplog.js";
import type { Totals, UserAction } from "../../www/src/engine/index.js";
import { loadEngine } from "../../www/src/engine/node.js";
import { ActionClosing } from "../../www/src/run/closing/stretch.js";
import { LiveRun } from "../../www/src/run/live-run.js";
import { tool } from "../support/chapters.js";
import { Claims } from "./claims.js";
import { assertPicture, sceneOf } from "./picture.js";
import { valuesOf, witnessBefore, witnessOf } from "./witness.js";

const SEEDS = process.env.TRUTH === "all" ? 40 : 4;
const ACTIONS = 6;
const START_US = 3e6;

loadEngine();

const builtIn = (name: string): Uint8Array =>
  readFileSync(new URL(`../../www/dist/experiments/${name}.bin`, import.meta.url));

type NodeCommand = Extract<UserAction, { kind: "node" }>["command"];
const node = (id: number, command: NodeCommand): UserAction => ({ kind: "node", node: id, command });
const send = (value: string): UserAction => ({
  kind: "send",
  client: "Producer",
  topic: "orders",
  key: "carol",
  value,
});
const typed = (line: string): UserAction => ({ kind: "console", terminal: 0, line });
const acks = (value: string): UserAction => ({
  kind: "configure",
  target: { kind: "client", name: "Producer" },
  key: "acks",
  value,
});

/** A playground, after these actions of a link. */
async function open(actions: string[] = [], us = START_US, compiled = builtIn("playground")): Promise<LiveRun> {
  const run = new LiveRun(new engine.Session(compiled, undefined, {}));
  await run.seek(0);
  await run.openLink(actions, us);
  return run;
}

/** A playground in which the reader has taken these actions, and waited a second after each. */
async function played(...actions: UserAction[]): Promise<LiveRun> {
  const run = await open();
  for (const action of actions) {
    await run.apply(action);
    await run.skip(1e6);
  }
  return run;
}

const captionOf = (closing: ActionClosing): string[] | undefined => closing.sentences("en")?.map(({ text }) => text);

/** The counts that say what has become of the records. */
function resultOf({ session }: LiveRun): Partial<Totals> {
  const { sent, acknowledged, inLog, lost, lostWithAcksAll, duplicates, repeated, skipped } = session.scene({
    columns: 1,
    chips: 1,
  }).totals;
  return { sent, acknowledged, inLog, lost, lostWithAcksAll, duplicates, repeated, skipped };
}

/** Exports the run, and compares the file's result with it. Resolves to whether the file has carried every action. */
async function assertSameAsFile(run: LiveRun): Promise<boolean> {
  const toml = run.session.exportToml();
  if (toml.startsWith("# This file cannot express")) return false;

  const file = await open([], run.nowUs, engine.compile("file", "file.toml", toml));
  assert.deepEqual(resultOf(file), resultOf(run), toml);
  file.close();
  return true;
}

function* randomActions(seed: number): Generator<UserAction> {
  let state = seed;
  const pick = <Item>(...items: Item[]): Item => {
    state = (state * 48271 + 11) % 2147483647;
    return items[(state >> 8) % items.length] as Item;
  };
  for (let count = 0; ; count++)
    yield pick<UserAction>(
      send(`v${count}`),
      send(`w${count}`),
      acks(pick("0", "1", "all")),
      node(pick(1, 2, 3), pick("kill", "pause", "isolate")),
      node(pick(1, 2, 3), pick("start", "resume", "reconnect")),
      { kind: "client", name: pick("c1", "c2"), command: pick("crash", "close", "restart") },
      { kind: "lose-response", node: pick(1, 2, 3) },
      { kind: "add-producer", name: `p${count}`, config: {} },
      typed(tool("topics", pick("--list", "--create --topic orders", `--create --topic t${count} --partitions 2`))),
    );
}

const LABELS: Record<string, string> = { c1: "Billing 1", c2: "Billing 2" };

function crashedIn({ journal }: LiveRun): string[] {
  return journal.flatMap(({ action }) => {
    if (action.kind === "node" && action.command === "kill") return `Broker ${action.node}`;
    return action.kind === "client" && action.command !== "close" ? (LABELS[action.name] ?? []) : [];
  });
}

const BADGES: Partial<Record<NodeCommand, string>> = {
  kill: "crashed",
  pause: "paused",
  start: "running",
  resume: "running",
};

/** Asserts that each node's badge follows from the reader's last action on it. */
function assertBadges(run: LiveRun, where: string): void {
  const commands = run.journal.flatMap(({ action }) => (action.kind === "node" ? action : []));
  for (const { id, status } of sceneOf(run).nodes) {
    const last = commands.findLast(({ node, command }) => node === id && command in BADGES)?.command ?? "start";
    // A node that has no quorum cannot finish its start.
    if (status !== "starting" || last === "kill" || last === "pause")
      assert.equal(status, BADGES[last], `Broker ${id}: ${where}`);
  }
}

/** Asserts the counters of sends against the values in the log, of which the walk sends each once. */
function assertCounters({ sent, acknowledged, lost, duplicates }: Totals, run: LiveRun, values: string[]): void {
  const where = run.session.linkActions().join("&");
  const stored = new Set(values).size;
  assert.equal(duplicates, values.length - stored, `duplicates: ${where}`);
  assert.ok(acknowledged - lost <= stored && stored <= sent - lost, `acknowledged and lost: ${where}`);
}

for (let seed = 1; seed <= SEEDS; seed++)
  test(`walk ${seed}: the caption and the picture are true, and the same after a rewind and in a link`, async () => {
    const run = await open();
    const closing = new ActionClosing(run);
    const claims = new Claims();

    for (const action of randomActions(seed)) {
      if (run.journal.length === ACTIONS) break;
      const actionUs = run.nowUs;
      const isTaken = await run.apply(action).then(
        () => true,
        () => false,
      );
      if (!isTaken) continue;

      // The page reads the events as they come.
      for (const us of [0.1e6, 0.9e6, 3e6, 14e6]) {
        await run.skip(us);
        captionOf(closing);
      }
      const { nowUs, session } = run;
      const caption = captionOf(closing) ?? assert.fail();
      const where = session.linkActions().join("&");

      await run.seek(actionUs - 1);
      captionOf(closing);
      await run.seek(nowUs);
      assert.deepEqual(captionOf(closing), caption, `after a rewind: ${where}`);

      const linked = await open(session.linkActions(), nowUs);
      assert.deepEqual(captionOf(new ActionClosing(linked)), caption, `in a link: ${where}`);

      // While a broker is out, a tool can get old metadata, and cannot read every record that a leader has.
      const isHealthy = run.controls.nodes.every(
        ({ commands }) => commands.includes("pause") && commands.includes("isolate"),
      );
      const after = await witnessOf(linked);
      assertBadges(run, where);
      if (isHealthy && after) {
        const scene = sceneOf(linked);
        assertPicture(scene, after, where);
        assertCounters(scene.totals, linked, (await valuesOf(linked, "orders")) ?? assert.fail(where));
      }
      const before = await witnessBefore(linked, actionUs);
      const isShared = !isHealthy || action.kind === "node";
      claims.judge(caption, { before, after, crashed: crashedIn(run), isShared }, where);
      linked.close();
    }

    assert.deepEqual(claims.false, []);
    await assertSameAsFile(run);
    run.close();
  });

test("the files of quick walks give the same run, or name what they cannot carry", async () => {
  let carried = 0;
  for (let seed = 1; seed <= 5 * SEEDS; seed++) {
    const run = await open();
    let count = 0;
    for (const action of randomActions(1000 + seed)) {
      if (++count > 2 * ACTIONS) break;
      // Few of these can be carried, and one such action would leave the others untested.
      if (["console", "client", "lose-response"].includes(action.kind)) continue;
      await run.apply(action).then(
        () => run.skip(1e6),
        () => undefined,
      );
    }
    await run.skip(20e6);
    if (await assertSameAsFile(run)) carried++;
    run.close();
  }
  assert.ok(carried >= SEEDS, `only ${carried} files`);
});

test("a command, a setting and a new producer are not credited with the other clients' traffic", async () => {
  const stream: UserAction = { kind: "stream", client: "Producer", topic: "orders", perSecond: 5, keys: 2 };
  const refused = typed(tool("topics", "--create --topic orders"));
  const producer: UserAction = { kind: "add-producer", name: "p", config: {} };

  for (const action of [typed(tool("topics", "--list")), refused, acks("1"), producer]) {
    const run = await played(stream, action);
    await run.skip(5e6);
    assert.deepEqual(captionOf(new ActionClosing(run)), []);
  }
});

test("a loss with acks=1 is told after Resume, and is not one with acks=all in the file", async () => {
  const pauses = [node(2, "pause"), node(3, "pause")];
  const run = await played(acks("1"), ...pauses, send("fig"), node(1, "kill"), node(2, "resume"), node(3, "resume"));
  await run.skip(20e6);

  assert.match(
    captionOf(new ActionClosing(run))?.join(" ") ?? "",
    /Broker 1 crashed.*1 record was reported as sent, but was lost/,
  );
  assert.partialDeepStrictEqual(resultOf(run), { lost: 1, lostWithAcksAll: 0 });
  assert.ok(await assertSameAsFile(run));
});

test("a loss with acks=0 is in the file too", async () => {
  const run = await played(acks("0"), node(1, "pause"), send("fig"), node(1, "kill"));
  await run.skip(20e6);

  assert.equal(resultOf(run).lost, 1);
  assert.ok(await assertSameAsFile(run));
});

test("the file names a consumer's limit, a crash during a poll, and a setting that needs a restart", async () => {
  const consume = typed(tool("console-consumer", "--topic orders --from-beginning --group g --max-messages 3"));
  const crash: UserAction = { kind: "client", name: "c1", command: "crash" };
  const run = await played(consume, crash, send("fig"), acks("1"));

  const comments = run.session.exportToml().split("\n\n")[0] ?? "";
  for (const named of ["--max-messages 3", "crash c1", "set acks=1 on Producer"])
    assert.ok(comments.includes(named), comments);
});

test("the caption follows the faults of the experiment's own file", async () => {
  const run = await open([], 12e6, builtIn("acks-1-loss"));
  assert.match(captionOf(new ActionClosing(run))?.join(" ") ?? "", /Broker \d crashed.*lost/);
});

test("a lost response has the same sentence while the run plays and in a link", async () => {
  const run = await played({ kind: "lose-response", node: 1 });
  const closing = new ActionClosing(run);
  await run.apply(send("fig"));
  for (let step = 0; step < 110; step++) {
    await run.skip(step < 100 ? 100 : 2e5);
    captionOf(closing);
  }

  assert.equal(captionOf(closing)?.[0], "The Produce response to Shop was lost.");
  assert.deepEqual(captionOf(new ActionClosing(await open(run.session.linkActions(), run.nowUs))), captionOf(closing));
});

test("a coordinator that only loads a group has assigned nothing, and a caption is in the order of time", async () => {
  const run = await played({ kind: "client", name: "c1", command: "crash" });
  await run.skip(12e6);
  await run.apply(node(3, "pause"));
  const closing = new ActionClosing(run);
  const generation = (): number | undefined => run.session.scene({ columns: 1, chips: 1 }).groups[0]?.generation;
  const first = generation();

  for (let second = 0; second < 25; second++) {
    await run.skip(1e6);
    if (generation() === first) assert.doesNotMatch(captionOf(closing)?.join() ?? "", /assigned/);
  }
  await run.apply(node(3, "resume"));
  await run.skip(10e6);
  assert.match(captionOf(closing)?.join(" ") ?? "", /stopped responding.* was removed .* resumed/);
});

test("an isolation is told once, and not again for a client that is added meanwhile", async () => {
  const run = await played(node(1, "isolate"));
  assert.match(captionOf(new ActionClosing(run))?.[0] ?? "", /^Broker 1 was cut off/);

  await run.skip(20e6);
  await run.apply({ kind: "add-producer", name: "p", config: {} });
  await run.skip(1e6);
  assert.deepEqual(captionOf(new ActionClosing(run)), []);

  await run.apply(node(1, "reconnect"));
  await run.skip(1e6);
  assert.ok(captionOf(new ActionClosing(run))?.includes("Broker 1 was reconnected."));
});

test("the file of an isolation does not tell it as its last link", async () => {
  const run = await played(node(1, "isolate"));
  const file = await open([], run.nowUs, engine.compile("file", "file.toml", run.session.exportToml()));
  assert.match(captionOf(new ActionClosing(file))?.join(" ") ?? "", /\d network links of Broker 1 were cut/);
});

test("a leader that restarts does not make the lag negative", async () => {
  const run = await played(node(3, "kill"), node(2, "kill"), node(2, "start"));
  for (let step = 0; step < 100; step++) {
    assert.equal(run.session.scene({ columns: 1, chips: 1 }).totals.lag ?? 0, 0);
    await run.skip(0.2e6);
  }
});
