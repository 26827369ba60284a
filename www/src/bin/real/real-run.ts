// A run whose nodes are native processes.
// Its time follows the real clock, so seeking ahead means waiting, and seeking back is impossible.
//
// A loop of steps drives it. Each step gives the session the elapsed time and what the processes have sent, and then
// passes the session's effects to the processes.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { ChangedFile, RealEffect, RealInput, Session, UserAction } from "../../../pkg/steplog.js";
import type { ChapterRun, Job } from "../../chapter/job.js";
import type { Waits } from "../../chapter/limits.js";
import { textsOf } from "../../messages/error-message.js";
import { type ApplyOptions, LiveRun } from "../../run/live-run.js";
import type { RealMessages } from "./messages.js";
import { NativeNode, type NodeOwner } from "./native-node.js";
import { Ports } from "./ports.js";
import { RealWaits } from "./waits.js";

/**
 * The most time that one step gives the session. If this process was busy for longer, the clients' clock must not
 * jump, or their requests would time out before they are sent.
 */
const STEP_MS_MAX = 100;
/** The longest pause between two steps. */
const IDLE_MS_MAX = 20;
/** How long the session waits for a node's shutdown, as `docker stop` does. Without a controller it takes minutes. */
const SHUTDOWN_MS_MAX = 10_000;

export interface RunOwner extends Pick<NodeOwner, "binary" | "onStart"> {
  /** The same block's job in the simulator. */
  simulated(job: Job): Job | undefined;
  /** The error with which blocks are skipped. */
  refusal(reason: (say: RealMessages) => string): Error;
}

export class RealRun extends LiveRun implements ChapterRun {
  readonly #owner: RunOwner;
  readonly #directory = mkdtempSync(join(tmpdir(), "steplog-check-"));
  readonly #ports = new Ports();
  readonly #nodes = new Map<number, NativeNode>();
  readonly #waits = new RealWaits();
  /** The callbacks that resolve the promises of `#until` at the next step. */
  readonly #waiting: (() => void)[] = [];
  #timer: NodeJS.Timeout | undefined;
  /** Whether a call of `#step` is already scheduled. */
  #isStepDue = false;
  #steppedAtMs = 0;
  /** When a node has last got SIGTERM. */
  #shutdownBeganMs = -Infinity;
  /** Whether the session has reached t = 0. Before that, the nodes start and the lab's topics are created. */
  #hasBegun = false;
  /** The first error. It ends the loop of steps. */
  #failure: unknown;

  constructor(session: Session, owner: RunOwner) {
    super(session);
    this.#owner = owner;
  }

  /** Resolves at t = 0, when the nodes serve and the lab's topics exist. */
  async start(): Promise<void> {
    for (const address of this.session.useRealNodes(Date.now(), () => this.#changedFiles()))
      await this.#ports.reserve(address);

    this.#steppedAtMs = performance.now();
    this.#stepSoon();
    await this.#until(() => this.#hasBegun);
    if (this.#failure) throw this.#failure;
  }

  simulated(job: Job): Job | undefined {
    return this.#owner.simulated(job);
  }

  waitsFor(job: Job): Waits {
    return this.#waits.of(job, this.simulated(job));
  }

  override async seek(us: number): Promise<void> {
    await this.#until(() => this.us >= us);
    // A skip of no time reads the state that the run has reached.
    await super.skip(0);
  }

  override skip(spanUs: number): Promise<void> {
    return this.seek(this.us + spanUs);
  }

  override skipUnseen(spanUs: number): Promise<void> {
    const us = this.us + spanUs;
    return this.#until(() => this.us >= us);
  }

  override async apply(action: UserAction, options?: ApplyOptions): Promise<void> {
    if (this.#failure) throw this.#failure;
    await super.apply(action, options);
    if (this.#failure) throw this.#failure;
    this.#stepSoon();
  }

  /** It is synchronous, so that it also works while this process exits. */
  override close(): void {
    if (this.closed) return;
    super.close();
    for (const node of this.#nodes.values()) node.signal("SIGKILL");
    this.#ports.release();
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }

  /** Waits, step by step, until `isDone`, or until the run has closed or failed. */
  async #until(isDone: () => boolean): Promise<void> {
    while (!isDone() && !this.closed && !this.#failure)
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  #stepSoon(): void {
    if (!this.#isStepDue) setImmediate(() => this.#step());
    this.#isStepDue = true;
  }

  #step(): void {
    clearTimeout(this.#timer);
    this.#isStepDue = false;
    for (const resolve of this.#waiting.splice(0)) resolve();
    if (this.closed || this.#failure) return;

    try {
      const idleMs = this.isReadable && !this.#awaitsShutdown ? this.#exchange() : IDLE_MS_MAX;
      if (idleMs < 1) this.#stepSoon();
      else this.#timer = setTimeout(() => this.#stepSoon(), Math.min(idleMs, IDLE_MS_MAX));
    } catch (error) {
      this.#fail(error);
    }
  }

  /**
   * Whether the session must stand still until a process has exited. The console starts the next command at once, and
   * that must not be answered by the process that the chapter has just stopped.
   */
  get #awaitsShutdown(): boolean {
    const isOverdue = performance.now() - this.#shutdownBeganMs >= SHUTDOWN_MS_MAX;
    return !isOverdue && [...this.#nodes.values()].some(({ isShuttingDown }) => isShuttingDown);
  }

  /** Exchanges inputs and effects with the session. Returns the milliseconds until the session has more to do. */
  #exchange(): number {
    const nowMs = performance.now();
    const spanMs = Math.min(nowMs - this.#steppedAtMs, STEP_MS_MAX);
    this.#steppedAtMs = nowMs;

    const inputs = [...this.#nodes.values()].flatMap(({ id, inputs }) =>
      inputs.splice(0).map((input): [number, RealInput] => [id, input]),
    );
    const { us, effects, idleUs = Infinity } = this.session.advanceReal(spanMs * 1000, inputs);
    this.#hasBegun = us !== undefined;
    this.us = us ?? 0;

    for (const [id, effect] of effects) this.#execute(id, effect);
    return idleUs / 1000;
  }

  #execute(id: number, effect: RealEffect): void {
    if (effect.kind === "signal" && effect.signal !== "SIGKILL" && process.platform === "win32")
      throw this.#owner.refusal((say) => say.noSignal(effect.signal));

    // A signal or a later start may cause a failover, during which blocks get longer waits.
    const changesNode = effect.kind === "signal" || (effect.kind === "start" && this.#hasBegun);
    if (changesNode) this.#waits.onNodeChange(this.us);
    if (effect.kind === "signal" && effect.signal === "SIGTERM") this.#shutdownBeganMs = performance.now();

    const node = this.#nodes.get(id) ?? this.#addNode(id);
    node.execute(effect);
  }

  #addNode(id: number): NativeNode {
    const node = new NativeNode(id, join(this.#directory, `node-${id}`), {
      binary: this.#owner.binary,
      ports: this.#ports,
      onStart: () => this.#owner.onStart(),
      onInput: () => this.#stepSoon(),
      onFailure: (error) => this.#fail(error),
    });
    this.#nodes.set(id, node);
    return node;
  }

  #changedFiles(): ChangedFile[] {
    try {
      return [...this.#nodes.values()].flatMap(({ id, files }) =>
        files.changes().map((file) => ({ ...file, node: id })),
      );
    } catch (error) {
      this.#fail(error);
      return [];
    }
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
    this.problem = textsOf(this.#failure);
    this.#stepSoon();
  }
}
