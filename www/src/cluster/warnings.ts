// Warns of what a real client cannot report. Each warning is printed once for a cluster.

import type { ClusterEvent } from "../engine/cluster.js";
import type { EventLoop } from "./event-loop.js";
import { CLOCK_TOLERANCE_MS } from "./wall-clock.js";

export class Warnings {
  readonly #loop: EventLoop;
  readonly #printed = new Set<string>();

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  /** Most clients show only the standard text of POLICY_VIOLATION. */
  memoryFull(reason: string): void {
    this.#print("memory", `Rejecting records with POLICY_VIOLATION. ${reason}`);
  }

  /** Prevention would mean changing the client's timestamps or Kafka's retention. */
  oldRecords({ topic, ageMs, retentionMs }: Extract<ClusterEvent, { type: "oldRecords" }>): void {
    // Otherwise the producer chose an old timestamp.
    if (this.#loop.leadOverClients <= Math.max(retentionMs / 2, CLOCK_TOLERANCE_MS)) return;
    this.#print(
      `retention of ${topic}`,
      `A new record of topic "${topic}" is already ${ageMs} ms old by the cluster's clock, so retention.ms=${retentionMs} ` +
        "will delete it early. The cluster's clock is ahead of the client's, because of advance(), startTime or a fake " +
        "Date. Set message.timestamp.type=LogAppendTime on the topic, or send cluster.now as the record's timestamp.",
    );
  }

  failed(error: Error): void {
    this.#print("failure", `The brokers have stopped: ${error.message}`);
  }

  #print(subject: string, message: string): void {
    if (!this.#printed.has(subject)) console.warn(`steplog: warning: ${message}`);
    this.#printed.add(subject);
  }
}
