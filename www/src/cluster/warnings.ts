// Prints warnings of problems that neither a call nor a real client can report.

import type { ClusterEvent } from "../../pkg/steplog.js";
import type { EventLoop } from "./event-loop.js";
import { CLOCK_TOLERANCE_MS } from "./wall-clock.js";

export function warn(message: string): void {
  console.warn(`steplog: warning: ${message}`);
}

/** Prints each of a cluster's warnings once. */
export function printWarnings(loop: EventLoop): void {
  const printed = new Set<string>();
  loop.onEvent((event) => {
    const message = warningOf(event, loop);
    if (message === undefined) return;

    const subject = subjectOf(event, message);
    if (!printed.has(subject)) warn(message);
    printed.add(subject);
  });
}

/** Warnings with the same subject count as repeats, even if their numbers differ. */
function subjectOf(event: ClusterEvent, message: string): string {
  if (event.type === "oldRecords") return `retention of ${event.topic}`;
  return event.type === "warning" ? message : event.type;
}

function warningOf(event: ClusterEvent, loop: EventLoop): string | undefined {
  switch (event.type) {
    // Most clients show only the standard text of POLICY_VIOLATION.
    case "memoryFull":
      return `Rejecting records with POLICY_VIOLATION. ${event.reason}`;
    case "warning":
      return event.reason;
    // This can only be warned of. Preventing it would mean changing the client's timestamps or Kafka's retention.
    case "oldRecords": {
      const { topic, ageMs, retentionMs } = event;
      // If the clocks are close, the producer chose an old timestamp itself.
      if (loop.leadOverClients <= Math.max(retentionMs / 2, CLOCK_TOLERANCE_MS)) return undefined;
      return (
        `A new record of topic "${topic}" is already ${ageMs} ms old by the cluster's clock, so retention.ms=${retentionMs} ` +
        "will delete it early. The cluster's clock is ahead of the client's, because of advance(), startTime or a fake " +
        "Date. Set message.timestamp.type=LogAppendTime on the topic, or send cluster.now as the record's timestamp."
      );
    }
    default:
      return undefined;
  }
}
