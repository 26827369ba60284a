// The storyboards that the build has stored, for every lesson and knob value.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";

import { Session, setJavaLibrary, type Shot } from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { root } from "../../www/scripts/root.mjs";
import { storyboardDirectory } from "../../www/scripts/storyboards.js";
import { knobChoices } from "../../www/src/bin/storyboard-file.js";
import { loadEngine } from "../../www/src/engine/node.js";
import { narrow } from "../../www/src/lab/narrow.js";
import { shotIntervalsOf } from "../../www/src/views/cluster/step-animation.js";
import type { Storyboard, StoryboardIndex } from "../../www/src/lab/storyboards.js";
import { pagesStartUs } from "../../www/src/views/sequence/pages.js";

loadEngine();
setJavaLibrary(readJavaLibrary());
const { lessons } = JSON.parse(readFileSync(join(storyboardDirectory, "index.json"), "utf8")) as StoryboardIndex;
const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

function stored(lesson: string): Storyboard[] {
  const lines = gunzipSync(readFileSync(join(storyboardDirectory, `${lesson}.bin`))).toString();
  return lines
    .split("\n")
    .slice(1)
    .map((line) => JSON.parse(line) as Storyboard);
}

function shotsOf(lesson: string, knobs: Record<string, string> = {}): Shot[][] {
  const has = ({ lesson }: Storyboard) =>
    lesson.knobs.every((knob) => knob.value === (knobs[knob.name] ?? knob.default));
  return (
    stored(lesson)
      .find(has)
      ?.steps.map(({ shots }) => shots) ?? []
  );
}

/** The brokers whose log is longer than in the shot before, although they have not just started. */
function appending(before: Shot, { scene }: Shot): string[] {
  const isServing = (id: number) => before.scene.nodes.some((node) => node.id === id && node.status === "running");
  return scene.partitions.flatMap(({ index, replicas }) => {
    const old = before.scene.partitions.find((partition) => partition.index === index)?.replicas ?? [];
    const isSent = (offset: number, replica: (typeof replicas)[number]) =>
      replica.cells.some((cell) => cell?.record !== undefined && (cell.offset ?? 0) >= offset);
    const grown = replicas.filter((replica) =>
      old.some(({ node, logEnd }) => node === replica.node && isSent(logEnd, replica)),
    );
    return grown.filter(({ node }) => isServing(node)).map(({ node }) => String(node));
  });
}

for (const lesson of lessons)
  test(`${lesson}: each stored shot is a state of a fresh run, in order`, () => {
    const compiled = readFileSync(join(root, `www/public/experiments/${lesson}.bin`));
    const choices = knobChoices(compiled);
    const storyboards = stored(lesson);
    assert.equal(storyboards.length, choices.length);
    for (const [variant, { steps, timeline, lesson: info }] of storyboards.entries()) {
      const session = new Session(compiled, undefined, choices[variant] ?? {});
      assert.deepEqual(info, asJson(session.lesson()));
      assert.equal(steps.length, info.stepCount);
      for (const [step, { shots }] of steps.entries()) {
        const where = `${JSON.stringify(choices[variant])}, step ${step + 1}`;
        // As in the page, the run is computed only a little beyond the step.
        while (!session.work(2).ready || session.timeline().steps.length <= step);
        assert.deepEqual(shots, asJson(session.shots(step)), where);
        assert.deepEqual(timeline.steps[step], asJson(session.timeline().steps[step]), where);
        assert.ok(shotIntervalsOf(shots).reduce((sum, { ms }) => sum + ms, 0) < 5001, where);

        const topics = timeline.steps[step]?.topics ?? [];
        for (const [index, shot] of shots.entries()) {
          session.seekEvent(shot.event);
          // With less room, the engine may pick a record that the stored scene has in a gap.
          const hasGaps = JSON.stringify(shot.scene).includes('"gap"');
          const width = { columns: 5 + ((index + step) % 8), chips: hasGaps ? 12 : 4 + (index % 5) };
          assert.deepEqual(asJson(narrow(shot.scene, width)), asJson(session.scene({ ...width, topics })), where);
          assert.equal(shot.us, session.position().us, where);
          const before = shots[index - 1];
          if (!before) continue;
          assert.ok(before.event < shot.event, where);
          for (const { from } of shot.rounds.flat()) {
            const statusIn = ({ scene }: Shot) => scene.clients.find(({ name }) => name === from)?.status;
            assert.notDeepEqual([before, shot].map(statusIn), ["crashed", "running"], `${where}: ${from} sends`);
          }
          // Repeats are merged, so a log may grow again without a message of its own.
          const receivers = shots.slice(0, index + 1).flatMap(({ rounds }) => rounds.flat().map(({ to }) => to));
          // A paused broker got its requests in an earlier step.
          receivers.push(
            ...(shots[0]?.scene.nodes ?? []).flatMap(({ id, status }) => (status === "paused" ? `${id}` : [])),
          );
          const drawsProducers = info.clients.every(({ kind, drawn }) => drawn || kind !== "producer");
          if (drawsProducers)
            assert.deepEqual(
              appending(before, shot).filter((node) => !receivers.includes(node)),
              [],
              where,
            );
        }
      }
      session.work(Infinity);
      for (const [step, { sequence, position }] of steps.entries()) {
        const { view = info.view, frame } = timeline.steps[step] ?? {};
        if (view !== "sequence") continue;
        session.seekStep(step);
        assert.deepEqual(
          sequence,
          asJson(session.sequence(pagesStartUs(session.beats("foreground"), position.us, 1), "foreground")),
        );
        if (frame)
          assert.ok(
            sequence?.frames.some(({ id }) => id === frame.id),
            `step ${step + 1} draws its frame`,
          );
      }
      session.free();
    }
  });

const messages = (shots: Shot[]): string[] =>
  shots.flatMap(({ rounds }) =>
    rounds.flat().map(({ api, from, to, error }) => `${api} ${from}→${to} ${error ?? ""}`.trim()),
  );

test("an acks=all write travels to the leader and the followers, and is acknowledged last", () => {
  const [first = []] = shotsOf("in-sync-replicas");
  const order = messages(first).map((message) => message.replace(/[23]/, "follower"));
  assert.deepEqual(
    [...new Set(order)],
    ["Produce Producer→1", "Fetch 1→follower", "Fetch follower→1", "Produce 1→Producer"],
  );
  const acknowledged = first.findIndex(({ scene }) => scene.totals.acknowledged > 0);
  assert.deepEqual(messages(first.slice(acknowledged, acknowledged + 1)), ["Produce 1→Producer"]);
  assert.equal(first[acknowledged - 1]?.scene.partitions[0]?.replicas[0]?.highWatermark, 1);
});

test("a rejected write has its error", () => {
  assert.match(shotsOf("min-insync-replicas").flatMap(messages).join(), /Produce \d→Producer NOT_ENOUGH_REPLICAS/);
});

for (const [lesson, knobs, setting] of [
  ["acks-and-failover", {}, "broker.session.timeout.ms"],
  ["in-sync-replicas", { "replica.lag.time.max.ms": "2000" }, "replica.lag.time.max.ms,2000"],
  ["in-sync-replicas", { "replica.lag.time.max.ms": "30000" }, "replica.lag.time.max.ms,30000"],
  ["long-poll", {}, "fetch.max.wait.ms"],
  ["poll-interval", {}, "max.poll.interval.ms"],
  ["transaction-timeout", {}, "transaction.timeout.ms"],
] as const)
  test(`${lesson} shows a wait for ${setting}`, () => {
    const settings = shotsOf(lesson, knobs).flatMap((shots) => shots.map(({ wait }) => String(wait?.setting)));
    assert.ok(
      settings.some((shown) => shown.startsWith(setting)),
      settings.join(" "),
    );
  });
