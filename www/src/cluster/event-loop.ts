// Runs the simulated cluster on JavaScript's event loop, and turns its replies into promises.
//
// The engine runs in slices. A slice is one JavaScript task that processes a limited number of the engine's events. A
// call is a request to a simulated client, or a sleep. It has a number, and is pending until a slice returns the reply
// with that number. Giving the engine any work schedules a slice.
//
// The engine's clock is its elapsed time, in milliseconds. It has two modes:
//
// - At first, it moves as fast as possible, but only while a call is pending.
// - After `followRealTime`, which `listen()` calls, it keeps pace with real time. An alarm then schedules a slice when
//   the next event is due.
//
// The wall clock (wall-clock.ts) is the date that belongs to the elapsed time.

import type { ClientReply, ClientRequest, ClusterEvent, EmbeddedCluster, JavaException } from "../../pkg/steplog.js";
import { KafkaError } from "./kafka-error.js";
import type { WallClock } from "./wall-clock.js";

/** The number of events in a slice, which takes a few milliseconds. */
const EVENTS_PER_SLICE = 2_000;
/** How far the clock may run ahead of real time. Without it, every hop between brokers would wait for a timer. */
const LOOKAHEAD_MS = 2;
const POLL_MS = 10;

/** Creates a `MessageChannel`. Node's and the browser's both fit this type. */
export type CreateChannel = () => Record<"port1" | "port2", Port>;

interface Port {
  addEventListener(type: "message", listener: () => void): void;
  postMessage(message: null): void;
  start(): void;
  close(): void;
}

export interface RealTime {
  /** Milliseconds on a clock that never jumps. */
  monotonic(): number;
  createAlarm(ring: () => void): Alarm;
}

/** A timer that keeps the process alive until it is closed. */
export interface Alarm {
  /** Sets the alarm, unless it is already due earlier. */
  ringWithin(ms: number): void;
  close(): void;
}

/** The state that exists while the cluster's clock follows real time. */
interface Following {
  realTime: RealTime;
  /** The cluster's elapsed time minus the monotonic clock. */
  offset: number;
  alarm: Alarm;
}

function toError({ name, message, cause }: JavaException): KafkaError {
  return new KafkaError(name, message, cause && toError(cause));
}

/** Recognizes a failed allocation. Only that ends in wasm's `unreachable` trap; a panic is thrown with its message. */
const isOutOfMemory = (error: unknown): boolean => String(error).startsWith("RuntimeError: unreachable");

function failure(cause: unknown): Error {
  const reason = isOutOfMemory(cause)
    ? "WebAssembly's memory, at most 4 GiB for all clusters of a process, is full. Set a lower steplog.memory.max.bytes"
    : String(cause);
  return new Error(`the cluster has failed: ${reason}`, { cause });
}

export class EventLoop {
  /** Called once, after `close` or with the failure of the engine. */
  onClose: (failure?: Error) => void = () => {};

  readonly #engine: EmbeddedCluster;
  /** The pending calls, by their numbers. */
  readonly #pending = new Map<number, { resolve(reply: ClientReply): void; reject(error: unknown): void }>();
  readonly #listeners: ((event: ClusterEvent) => void)[] = [];
  readonly #clock: WallClock;
  readonly #createChannel: CreateChannel;
  #nextCall = 0;
  #following: Following | undefined;
  #isScheduled = false;
  /** The error that every use of the engine throws once the loop is closed. */
  #closedBy: Error | undefined;

  constructor(engine: EmbeddedCluster, clock: WallClock, createChannel: CreateChannel) {
    this.#engine = engine;
    this.#clock = clock;
    this.#createChannel = createChannel;
  }

  get isClosed(): boolean {
    return this.#closedBy !== undefined;
  }

  /** The engine with its clock up to date. Use `input` for anything that gives it work. */
  get engine(): EmbeddedCluster {
    if (this.#closedBy) throw this.#closedBy;
    if (this.#following) this.#engine.setElapsed(this.#followClocks(this.#following));
    return this.#engine;
  }

  /** The wall clock. */
  get now(): number {
    return this.#clock.at(this.engine.elapsed());
  }

  /** How far the wall clock is ahead of the timestamps of real clients, at most, in milliseconds. */
  get leadOverClients(): number {
    return this.#clock.leadOverClients(this.engine.elapsed());
  }

  /** The listener receives every event other than a reply. */
  onEvent(listener: (event: ClusterEvent) => void): void {
    this.#listeners.push(listener);
  }

  /** Gives the engine work, and schedules a slice to process it. */
  input<T>(give: (engine: EmbeddedCluster) => T): T {
    try {
      const result = give(this.engine);
      this.#schedule();
      return result;
    } catch (error) {
      throw isOutOfMemory(error) ? this.#fail(error) : error;
    }
  }

  /** Makes a simulated client carry out a request. Resolves to its reply, which must have the type `expected`. */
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

  /** Polls on the cluster's clock. Returns whether the condition came to hold in time. */
  async waitFor(holds: () => boolean, timeoutMs: number): Promise<boolean> {
    const deadline = this.engine.elapsed() + timeoutMs;
    while (!holds()) {
      if (this.engine.elapsed() > deadline) return false;
      await this.sleep(POLL_MS);
    }
    return true;
  }

  /** Like `sleep`, but takes no real time even when the clock follows it. */
  async advance(ms: number): Promise<void> {
    const woken = this.sleep(ms);
    if (this.#following) {
      // Both clocks jump ahead, so the sleep is due at once.
      this.#following.offset += ms;
      this.#clock.advance(ms);
    }
    await woken;
  }

  followRealTime(realTime: RealTime): void {
    const elapsed = this.engine.elapsed();
    this.#clock.startFollowing(elapsed);
    this.#engine.setStartTime(this.#clock.startTime);
    const alarm = realTime.createAlarm(() => this.#schedule());
    this.#following = { realTime, offset: elapsed - realTime.monotonic(), alarm };
    this.#schedule();
  }

  /**
   * Runs `task` in a new task. Unlike a microtask, that lets awaiting callers continue first. Fake timers do not stop
   * it.
   */
  inNextTask(task: () => void): void {
    const { port1, port2 } = this.#createChannel();
    port1.addEventListener("message", () => {
      port1.close();
      task();
    });
    port1.start();
    port2.postMessage(null);
  }

  close(): void {
    if (this.isClosed) return;
    this.#end(new Error("the cluster is closed"));
    this.onClose();
    this.#engine.free();
  }

  /** Closes the loop after a failure. The engine was interrupted within a call, so it cannot be freed. */
  #fail(cause: unknown): Error {
    const error = failure(cause);
    this.#end(error);
    this.onClose(error);
    return error;
  }

  #end(error: Error): void {
    this.#closedBy = error;
    this.#following?.alarm.close();
    for (const { reject } of this.#pending.values()) reject(error);
    this.#pending.clear();
  }

  /** Returns the elapsed time that corresponds to the present. If the wall clock has jumped, it tells the engine. */
  #followClocks({ realTime, offset }: Following): number {
    const elapsed = realTime.monotonic() + offset;
    const hasJumped = this.#clock.follow(elapsed);
    if (hasJumped) this.#engine.setStartTime(this.#clock.startTime);
    return elapsed;
  }

  /** Gives a new call its number, lets `start` pass that to the engine, and resolves to the call's reply. */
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
    this.inNextTask(() => {
      this.#isScheduled = false;
      try {
        if (!this.isClosed) this.#runSlice();
      } catch (cause) {
        if (!this.isClosed) this.#fail(cause);
      }
    });
  }

  #runSlice(): void {
    const following = this.#following;
    if (!following && this.#pending.size === 0) return;

    const limit = following ? this.#followClocks(following) + LOOKAHEAD_MS : Infinity;
    for (const event of this.#engine.run(limit, EVENTS_PER_SLICE)) {
      if (event.type === "reply") {
        this.#pending.get(event.call)?.resolve(event.reply);
        this.#pending.delete(event.call);
      } else {
        for (const listener of this.#listeners) listener(event);
      }
    }

    // If events are still due, another slice follows at once. Otherwise the alarm rings when the next one is due.
    const next = this.#engine.nextEventAt();
    if (next === undefined || this.#isScheduled) return;
    if (next <= limit) this.#schedule();
    else following?.alarm.ringWithin(next - limit);
  }
}
