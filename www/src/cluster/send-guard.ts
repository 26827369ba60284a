// Rejects a record that would exhaust WebAssembly's memory on its way to a broker. Brokers check their own appends.

import type { ClientReply, ClientRequest } from "../../pkg/steplog.js";
import { INT32_MAX } from "./arguments.js";
import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";

export type SendRequest = Extract<ClientRequest, { type: "send" }>;

/** The default `buffer.memory`. Further records wait without being copied. */
const BUFFER_BYTES = 32 << 20;
/** How often a record can be in memory: twice in a batch's allocation, in the request, and in the broker's buffer. */
const COPIES = 4;
/**
 * Records that are sent together share one probe of the memory, up to this size. A probe leaves a far larger reserve.
 */
const UNPROBED_BYTES_MAX = 256 << 10;
/** An allowance for a waiting record's own memory, so that empty ones count too. */
const RECORD_OVERHEAD_BYTES = 1 << 10;

export class SendGuard {
  readonly #loop: EventLoop;
  #pendingBytes = 0;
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
