// Rejects a record that would exhaust WebAssembly's memory on its way to a broker. Brokers check their own appends.
// To find out, it "probes": it asks the engine whether there is memory for the record and its copies.

import type { ClientReply, ClientRequest } from "../../pkg/steplog.js";
import { INT32_MAX } from "./arguments.js";
import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";

export type SendRequest = Extract<ClientRequest, { type: "send" }>;

/** The producer's default `buffer.memory`. Records beyond it wait without being copied. */
const BUFFER_BYTES = 32 << 20;
/** How many copies of a record can exist: two in a batch's allocation, one in the request, and one in the broker. */
const COPIES = 4;
/**
 * After a probe, this many bytes may be sent without another one. That is safe, because a probe passes only if a far
 * larger reserve is free.
 */
const UNPROBED_BYTES_MAX = 256 << 10;
/** An allowance for a waiting record's own memory, so that empty ones count too. */
const RECORD_OVERHEAD_BYTES = 1 << 10;

export class SendGuard {
  readonly #loop: EventLoop;
  /** The size of the records that have been sent, and are not acknowledged yet. */
  #pendingBytes = 0;
  /** The size of the records since the last probe. `Infinity` makes the next record probe. */
  #unprobedBytes = Infinity;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  async send(producer: number, request: SendRequest): Promise<Extract<ClientReply, { type: "acked" }>> {
    const data = [request.key, request.value, ...request.headers.map(({ value }) => value)];
    const bytes = data.reduce((sum, part) => sum + (part?.length ?? 0), 0);
    this.#checkMemory(bytes);

    this.#pendingBytes += bytes;
    try {
      return await this.#loop.call(producer, request, "acked");
    } finally {
      this.#pendingBytes -= bytes;
      // The brokers have run, so the last probe is out of date.
      this.#unprobedBytes = Infinity;
    }
  }

  #checkMemory(bytes: number): void {
    this.#unprobedBytes += bytes + RECORD_OVERHEAD_BYTES;
    if (this.#unprobedBytes <= UNPROBED_BYTES_MAX) return;

    const needed = bytes + COPIES * Math.min(this.#pendingBytes + bytes, BUFFER_BYTES);
    const reason = this.#loop.engine.reasonToRejectRecord(Math.min(needed, INT32_MAX));
    if (reason !== undefined) throw new KafkaError("PolicyViolationException", reason);
    this.#unprobedBytes = 0;
  }
}
