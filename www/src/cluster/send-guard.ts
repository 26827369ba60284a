// Rejects a record that would exhaust WebAssembly's memory on its way to a broker. Brokers check their own appends.

import type { ClientReply, ClientRequest } from "../engine/cluster.js";
import { INT32_MAX } from "./arguments.js";
import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";

export type SendRequest = Extract<ClientRequest, { type: "send" }>;

/** The default `buffer.memory`. Further records wait without being copied. */
const BUFFER_BYTES = 32 << 20;
/** A batch can allocate twice its size. The request and the broker's receive buffer are the other two. */
const COPIES = 4;

export class SendGuard {
  readonly #loop: EventLoop;
  #pendingBytes = 0;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  async send(producer: number, request: SendRequest): Promise<Extract<ClientReply, { type: "acked" }>> {
    const data = [request.key, request.value, ...request.headers.map(({ value }) => value)];
    const bytes = data.reduce((sum, part) => sum + (part?.length ?? 0), 0);
    const needed = bytes + COPIES * Math.min(this.#pendingBytes + bytes, BUFFER_BYTES);
    const reason = this.#loop.engine.reasonToRejectRecord(Math.min(needed, INT32_MAX));
    if (reason !== undefined) throw new KafkaError("PolicyViolationException", reason);
    this.#pendingBytes += bytes;
    try {
      return await this.#loop.call(producer, request, "acked");
    } finally {
      this.#pendingBytes -= bytes;
    }
  }
}
