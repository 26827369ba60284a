// Compares the counters and badges of the picture with what the cluster's tools say.
import assert from "node:assert/strict";

import type { Scene } from "../../www/src/engine/index.js";
import type { LiveRun } from "../../www/src/run/live-run.js";
import type { Witness } from "./witness.js";

export const sceneOf = ({ session }: LiveRun): Scene => session.scene({ columns: 1, chips: 1 });

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, number) => total + number, 0);

/** Asserts each partition's leader and ISR, each group's offsets, and the totals. The cluster must be at rest. */
export function assertPicture(scene: Scene, { partitions, progress, records }: Witness, where: string): void {
  for (const { topic, partition, leader, isr, replicas } of scene.partitions) {
    if (topic.startsWith("__")) continue;
    assert.partialDeepStrictEqual(
      partitions.find(({ name }) => name === `${topic}-${partition}`),
      { leader: String(leader ?? "none"), replicas: replicas.length, isInSync: isr.length === replicas.length },
      `${topic}-${partition}: ${where}`,
    );
  }

  // The tool for consumer groups does not list share groups.
  const groups = scene.groups.filter(({ protocol }) => protocol !== "share");
  for (const { id, offsets } of progress ? groups : [])
    for (const { partition, committed, lag } of offsets) {
      const name = `${partition.topic}-${partition.partition}`;
      const row = progress?.find(({ group, partition }) => group === id && partition === name);
      assert.deepEqual([committed, lag], [row?.committed, row?.lag], `${id} in ${name}: ${where}`);
    }

  const { inLog, lag = 0 } = scene.totals;
  if (records) assert.equal(inLog, sum(records.values()), `records in the log: ${where}`);
  if (progress && groups.length === scene.groups.length)
    assert.equal(lag, sum(progress.map((row) => Math.max(0, row.lag ?? 0))), `lag: ${where}`);
}
