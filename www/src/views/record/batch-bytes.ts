// Finds the bytes of a record's batch on a broker's disk.

import type { BatchView, FilePart, Session } from "../../engine/index.js";

/**
 * Reads a batch from a segment file. Replicas may have diverged, and hold different batches at one offset. So this
 * takes the first replica whose batch has the same base offset and leader epoch.
 */
export function batchBytes(session: Session, partition: string, batch: BatchView): FilePart | undefined {
  for (const { node } of session.replicaDirectories().filter(({ name }) => name === partition)) {
    const directory = session.directory(node, partition);
    const lookup = directory.findOffset(batch.baseOffset);
    const part = lookup && directory.part(lookup.segment, lookup.found.position);
    directory.free();

    const field = (wanted: string): number => Number(part?.fields.find(({ name }) => name === wanted)?.value);
    if (field("base_offset") === batch.baseOffset && field("partition_leader_epoch") === batch.leaderEpoch) return part;
  }
  return undefined;
}
