// The instances of the user's command in one run. It restarts them as a supervisor would, and decides when they are done.

import { setTimeout as sleep } from "node:timers/promises";

import type { WasmCluster } from "../../cluster/cluster.js";
import { Activity, UNFINISHED_FACTOR } from "./activity.js";
import { Child, type Outcome } from "./child.js";
import type { Step } from "./history.js";
import { type Consumers, countMembers, countMissing, pollingConsumers } from "./polling.js";
import type { Sweep } from "./settings.js";

/** For the brokers to handle what a process sent just before its end. */
export const SETTLE_MS = 50;
const POLL_MS = 10;
/** In one run, apart from that of a crash. */
const RESTARTS_MAX = 3;
/** For a service's orderly shutdown. */
const SHUTDOWN_MS = 10_000;
/** Kafka's default `group.max.session.timeout.ms`. */
const SESSION_MAX_MS = 1_800_000;
const ADVANCE_MS = 1_000;

/** The fault of a run. */
interface Intervention {
  readonly isHit: boolean;
  /** It is called often, and nothing else happens until it resolves. */
  causeIfDue(application: Application, sweep: Sweep): Promise<void>;
}

export class Application {
  /** Whether an instance has exited with an error. */
  hadError = false;
  /** After exits, crashes and shutdowns. */
  restarts = 0;
  hasSurvivor = false;
  /** Whether a shutdown needed SIGKILL. */
  ignoredSigterm = false;
  /** The fault, and what followed it. */
  readonly steps: Step[] = [];
  /** How many groups had members when the sweep ended it. */
  activeGroups = 0;
  /** Its consumers that still polled then. Only a strict sweep of a service waits to see that. */
  polling: Consumers | undefined;
  /** How many fewer those are than without a fault. */
  stoppedConsumers = 0;
  readonly #sweep: Sweep;
  readonly #cluster: WasmCluster;
  readonly #env: Record<string, string>;
  readonly #activity: Activity;
  /** In the order of their starts. */
  readonly #started: Child[] = [];
  /** Each with its instance number, which a restart keeps. */
  readonly #running = new Map<Child, number>();
  /** The consumers of one instance at the end of the first run. */
  readonly #usual: Consumers | undefined;
  /** It stands in for that if there is no first run. */
  #membersBeforeFault = 0;
  #deadline = 0;
  #endsWhenIdle: boolean;

  constructor(sweep: Sweep, cluster: WasmCluster, env: Record<string, string>, usual: Consumers | undefined) {
    this.#usual = usual;
    this.#sweep = sweep;
    this.#cluster = cluster;
    this.#env = env;
    this.#activity = new Activity(cluster);
    this.#endsWhenIdle = sweep.isService;
  }

  /** With `mustRun`, exit code 0 needs a restart too. Rejects if the sweep is interrupted. */
  async run(fault: Intervention | undefined, mustRun: boolean): Promise<Outcome> {
    let failure: string | undefined;
    try {
      await this.#start(0);
      failure = await this.#supervise(fault, mustRun);
      if (this.#running.size > 0) this.activeGroups = this.#countActiveGroups();
      else this.stoppedConsumers = this.#usual ? this.#usual.members + this.#usual.standalone : 0;
    } finally {
      const isOrderly = failure === undefined && !this.#sweep.signal.aborted;
      await Promise.all(
        [...this.#running.keys()].map((child) => this.#end(child, isOrderly ? SHUTDOWN_MS : undefined)),
      );
    }
    const outputs = this.#started.map(
      ({ output }, index) => (index > 0 ? `--- start ${index + 1} ---\n` : "") + output,
    );
    return { failure, output: outputs.join("\n") };
  }

  async #supervise(fault: Intervention | undefined, mustRun: boolean): Promise<string | undefined> {
    const { timeoutMs, idleMs, signal, isService, isStrict, check } = this.#sweep;
    // Otherwise the exit code is the verdict, and a second attempt without the fault would hide it.
    const mayRestart = isService || check !== undefined;
    for (let tick = 0, exits = 0; this.#running.size > 0; tick++) {
      // A crash must follow its request closely.
      await sleep(1, undefined, { signal });
      const wasHit = fault?.isHit;
      if (!wasHit && !this.#usual && tick % POLL_MS === 0) this.#membersBeforeFault = countMembers(this.#cluster);
      await fault?.causeIfDue(this, this.#sweep);
      if (fault?.isHit !== wasHit) {
        this.#deadline = performance.now() + timeoutMs;
        this.#activity.touch();
      }
      for (const [child, instance] of [...this.#running].filter(([{ hasExited }]) => hasExited)) {
        await this.#end(child);
        if (child.failure) this.hadError = true;
        else if (!mustRun) continue;
        if (fault?.isHit) this.addStep(`The command ${child.failure ?? "exited with 0"}.`);
        if (mayRestart && fault?.isHit && ++exits <= RESTARTS_MAX) await this.#restart(instance);
        else if (child.failure) return child.failure;
      }
      const isIdle = this.#endsWhenIdle && tick % POLL_MS === 0 && this.#activity.isIdleFor(idleMs);
      if (!isIdle && performance.now() < this.#deadline) continue;
      if (isService && isStrict) await this.#countConsumers();
      // It may have stopped polling in order to exit, and then needs its restart.
      if ([...this.#running.keys()].some(({ hasExited }) => hasExited)) continue;
      if (isIdle) break;
      // A restarted producer may have nothing left to send.
      if (isService && this.#activity.isStarting) break;
      return `did not ${this.#endsWhenIdle ? "become idle" : "end"} within ${timeoutMs / 1000} s`;
    }
    return undefined;
  }

  async #countConsumers(): Promise<void> {
    const { idleMs, signal } = this.#sweep;
    const known = this.#membersBeforeFault || Math.min(1, countMembers(this.#cluster));
    const { members, standalone } = this.#usual ?? {
      members: known,
      standalone: Number(!known && this.#activity.hasFetched),
    };
    const expected = { members: members * this.#running.size, standalone };
    this.polling = await pollingConsumers(this.#cluster, expected, UNFINISHED_FACTOR * idleMs, signal);
    this.stoppedConsumers = countMissing(expected, this.polling);
  }

  get isRunning(): boolean {
    return [...this.#running.keys()].some(({ hasExited }) => !hasExited);
  }

  addStep(text: string, isStart = false): void {
    this.steps.push({ us: this.#cluster.loop.engine.timelineUs(), text, isStart });
  }

  /** Any exit status is accepted: a JVM has 143 after its shutdown hooks. */
  async shutDown(disconnects: () => Promise<boolean>): Promise<void> {
    const { timeoutMs, signal } = this.#sweep;
    for (const child of this.#running.keys()) this.ignoredSigterm ||= !(await child.terminate(timeoutMs, signal));
    const step = this.ignoredSigterm ? "The command was still running, and got SIGKILL." : "The command exited.";
    await this.crash(step, disconnects);
  }

  /** `disconnects` resolves to whether the command's connections have closed. */
  async crash(step: string, disconnects: () => Promise<boolean>): Promise<void> {
    const ended = await Promise.all([...this.#running.keys()].map((child) => this.#end(child, 0)));
    this.addStep(step);
    this.hasSurvivor = ended.includes(false) || !(await disconnects());
    if (!this.hasSurvivor) await this.#restart(0);
  }

  /** The others are paused until `wait` resolves. Neither may get all records, so the run then ends when they are idle. */
  async addInstance(wait: (instance: Child) => Promise<void>): Promise<void> {
    const others = [...this.#running.keys()];
    this.#endsWhenIdle = true;
    for (const child of others) child.setPaused(true);
    try {
      await wait(await this.#start(1));
    } finally {
      for (const child of others) child.setPaused(false);
    }
  }

  /** Moves the cluster's clock until the groups have removed the members of processes that have ended. */
  async expireMembers(): Promise<void> {
    const { loop } = this.#cluster;
    await loop.sleep(SETTLE_MS);
    for (let waited = 0; waited < SESSION_MAX_MS && this.#countActiveGroups() > 0; waited += ADVANCE_MS)
      await loop.advance(ADVANCE_MS);
  }

  #countActiveGroups(): number {
    return this.#cluster.loop.engine.groups().filter(({ members }) => members.length > 0).length;
  }

  async #restart(instance: number): Promise<void> {
    this.restarts++;
    if (this.#running.size === 0) await this.expireMembers();
    this.addStep("The sweep started the command again.", true);
    await this.#start(instance);
  }

  async #start(instance: number): Promise<Child> {
    this.#sweep.signal.throwIfAborted();
    const child = await Child.start(this.#sweep.command, { ...this.#env, STEPLOG_INSTANCE: String(instance) });
    this.#started.push(child);
    this.#running.set(child, instance);
    this.#deadline = performance.now() + this.#sweep.timeoutMs;
    this.#activity.reset();
    return child;
  }

  #end(child: Child, graceMs?: number): Promise<boolean> {
    this.#running.delete(child);
    return child.end(graceMs);
  }
}
