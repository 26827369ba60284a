// What a cluster with `record` has recorded and found.

import type { EmbeddedCluster } from "../../pkg/steplog.js";
import { describeFinding, englishFindingMessages } from "../messages/findings.js";
import type { Recording } from "../report/write.js";
import type { Finding } from "./types.js";

/** The size of the chunks in which the engine returns a recording. A shorter chunk is the last one. */
const CHUNK_BYTES = 1 << 20;

/** Copies the recording, so that the cluster may run on or close while the copy is written. */
export function copyRecording(engine: EmbeddedCluster): Recording {
  const chunks: Uint8Array[] = [];
  let from = 0;
  for (;;) {
    const chunk = engine.recording(from);
    chunks.push(chunk);
    if (chunk.length < CHUNK_BYTES) return { bytes: chunks, findings: engine.findings() };
    from += chunk.length;
  }
}

export interface Examination {
  findings: Finding[];
  /** Says which limits hide further findings, if any do. */
  incomplete: string | undefined;
}

export function examine(engine: EmbeddedCluster): Examination {
  const result: Examination = { findings: [], incomplete: undefined };
  for (const finding of engine.findings()) {
    const text = describeFinding(finding, englishFindingMessages);
    if (finding.kind === "incomplete") {
      // The title appears once, followed by the detail of each limit.
      result.incomplete ??= `${text.title}.`;
      result.incomplete += ` ${text.detail}`;
    } else {
      result.findings.push({
        kind: finding.kind,
        severity: finding.severity,
        ...text,
        count: finding.count,
        elapsed: finding.us / 1000,
        client: finding.client ?? null,
        group: finding.group ?? null,
        topic: finding.partition?.topic ?? null,
        partition: finding.partition?.partition ?? null,
        offset: finding.offset ?? null,
      });
    }
  }
  return result;
}
