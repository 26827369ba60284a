// What a cluster with `record` has recorded and found.

import type { EmbeddedCluster } from "../engine/cluster.js";
import { describeFinding } from "../messages/findings.js";
import type { Finding } from "./types.js";

/** A shorter chunk is the last. */
const CHUNK_BYTES = 1 << 20;

/** A copy, so the cluster may run on or close while it is written. */
export function copyRecording(engine: EmbeddedCluster): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let from = 0; ;) {
    const chunk = engine.recording(from);
    chunks.push(chunk);
    if (chunk.length < CHUNK_BYTES) return chunks;
    from += chunk.length;
  }
}

export function listFindings(engine: EmbeddedCluster): Finding[] {
  return engine.findings().map((finding) => ({
    kind: finding.kind,
    ...describeFinding(finding, "en"),
    count: finding.count,
    elapsed: finding.us / 1000,
    client: finding.client ?? null,
    group: finding.group ?? null,
    topic: finding.partition?.topic ?? null,
    partition: finding.partition?.partition ?? null,
    offset: finding.offset ?? null,
  }));
}
