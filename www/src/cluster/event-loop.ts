// Runs the simulated cluster in slices on JavaScript's event loop, and turns its replies into promises.

import type { ClientReply, ClientRequest, ClusterEvent, EmbeddedCluster, JavaException } from "../engine/cluster.js";
import { KafkaError } from "./kafka-error.js";

/** A few milliseconds of work. */
const EVENTS_PER_SLICE = 2_000;
/** How far the clock may run ahead of real time. Without it, every hop between brokers would wait for a timer. */
const LOOKAHEAD_MS = 2;

// Captured on import, so that a test's fake timers do not stop the cluster.
const { setTimeout, clearTimeout, setImmediate } = globalThis;
const realNow = performance.now.bind(performance);

/** Unlike a microtask, this lets the callers of settled promises continue first. Browsers delay `setTimeout`. */
function inNextTask(task: () => void): void {
  if (typeof setImmediate === "function") return void setImmediate(task);
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = () => {
    port1.close();
    task();
  };
  port2.postMessage(null);
}

function toError({ name, message, cause }: JavaException): KafkaError {
  return new KafkaError(name, message, cause && toError(cause));
}

export class EventLoop {
  /** Receives every event other than a reply. */
  onEvent: (event: ClusterEvent) => void = () => {};
  /** Called once, after `close` or a failure of the engine. */
  onClose: () => void = () => {};

  readonly #engine: EmbeddedCluster;
  readonly #pending = new Map<number, { resolve(reply: ClientReply): void; reject(error: unknown): void }>();
  readonly #createdAt = realNow();
  #nextCall = 0;
  /** The cluster's elapsed time minus `realNow()`, once the clock follows real time. */
  #realTimeOffset: number | undefined;
  #isScheduled = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #closedBy: Error | undefined;

  constructor(engine: EmbeddedCluster) {
    this.#engine = engine;
  }

  get isClosed(): boolean {
    return this.#closedBy !== undefined;
  }

  /** The engine with its clock up to date. Use `input` for anything that gives it work. */
  get engine(): EmbeddedCluster {
    if (this.#closedBy) throw this.#closedBy;
    if (this.#realTimeOffset !== undefined) this.#engine.setElapsed(realNow() + this.#realTimeOffset);
    return this.#engine;
  }

  input<T>(give: (engine: EmbeddedCluster) => T): T {
    const result = give(this.engine);
    this.#schedule();
    return result;
  }

  async call<Type extends ClientReply["type"]>(client: number, request: ClientRequest, expected: Type) {
    const reply = await this.#reply((engine, call) => engine.call(client, call, request));
    if (reply.type === "failed") throw toError(reply.exception);
    if (reply.type !== expected) throw new Error(`unexpected reply to ${request.type}: ${reply.type}`);
    return reply as Extract<ClientReply, { type: Type }>;
  }

  /** Waits on the cluster's clock. */
  async sleep(ms: number): Promise<void> {
    await this.#reply((engine, call) => engine.wakeAfter(ms, call));
  }

  /** Like `sleep`, but takes no real time even when the clock follows it. */
  async advance(ms: number): Promise<void> {
    const woken = this.sleep(ms);
    if (this.#realTimeOffset !== undefined) this.#realTimeOffset += ms;
    await woken;
  }

  /** A clock that has fallen behind real time catches up, since real clients timestamp their records. */
  followRealTime(): void {
    this.#realTimeOffset = Math.max(this.engine.elapsed() - realNow(), -this.#createdAt);
    this.#schedule();
  }

  close(): void {
    if (this.isClosed) return;
    this.#end(new Error("the cluster is closed"));
    this.#engine.free();
  }

  #end(error: Error): void {
    this.#closedBy = error;
    clearTimeout(this.#timer);
    for (const { reject } of this.#pending.values()) reject(error);
    this.#pending.clear();
    this.onClose();
  }

  #reply(start: (engine: EmbeddedCluster, call: number) => void): Promise<ClientReply> {
    return new Promise((resolve, reject) => {
      const call = this.#nextCall++;
      this.input((engine) => start(engine, call));
      this.#pending.set(call, { resolve, reject });
    });
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    clearTimeout(this.#timer);
    inNextTask(() => {
      this.#isScheduled = false;
      try {
        if (!this.isClosed) this.#runSlice();
      } catch (cause) {
        this.#end(new Error("the cluster has failed", { cause }));
      }
    });
  }

  #runSlice(): void {
    const offset = this.#realTimeOffset;
    if (offset === undefined && this.#pending.size === 0) return;
    const limit = offset === undefined ? Infinity : realNow() + offset + LOOKAHEAD_MS;
    for (const event of this.#engine.run(limit, EVENTS_PER_SLICE)) {
      if (event.type === "reply") {
        this.#pending.get(event.call)?.resolve(event.reply);
        this.#pending.delete(event.call);
      } else {
        this.onEvent(event);
      }
    }
    const next = this.#engine.nextEventAt();
    if (next === undefined || this.#isScheduled) return;
    if (next <= limit) this.#schedule();
    else this.#timer = setTimeout(() => this.#schedule(), Math.min(next - limit, 60_000));
  }
}
