// The instances of the user's command in one run. It restarts them as a supervisor would, and decides when they are done.

import { setTimeout as sleep } from "node:timers/promises";

import type { Cluster } from "../../cluster/cluster.js";
import { Activity } from "./activity.js";
import { Child, type Outcome } from "./child.js";
import type { Sweep } from "./settings.js";

/** For the brokers to handle what a process sent just before its end. */
export const SETTLE_MS = 50;
const POLL_MS = 10;
/** After exits with an error, in one run. */
const RESTARTS_MAX = 3;
/** For a service's orderly shutdown. */
const SHUTDOWN_MS = 10_000;
/** Kafka's default `group.max.session.timeout.ms`. */
const SESSION_MAX_MS = 1_800_000;
const ADVANCE_MS = 1_000;

export class Application {
  /** How often an instance has exited with an error. */
  errors = 0;
  readonly #sweep: Sweep;
  readonly #cluster: Cluster;
  readonly #env: Record<string, string>;
  readonly #activity: Activity;
  /** In the order of their starts. */
  readonly #started: Child[] = [];
  readonly #running = new Set<Child>();
  #endsWhenIdle: boolean;

  constructor(sweep: Sweep, cluster: Cluster, env: Record<string, string>) {
    this.#sweep = sweep;
    this.#cluster = cluster;
    this.#env = env;
    this.#activity = new Activity(cluster);
    this.#endsWhenIdle = sweep.isService;
  }

  /** `intervene` is called often, and nothing else happens until it resolves. Rejects if the sweep is interrupted. */
  async run(mayRestart: boolean, intervene: () => Promise<void>): Promise<Outcome> {
    let failure: string | undefined;
    try {
      await this.#start();
      failure = await this.#supervise(mayRestart, intervene);
    } finally {
      const isOrderly = failure === undefined && !this.#sweep.signal.aborted;
      await Promise.all([...this.#running].map((child) => this.#end(child, isOrderly ? SHUTDOWN_MS : undefined)));
    }
    const outputs = this.#started.map(
      ({ output }, index) => (index > 0 ? `--- start ${index + 1} ---\n` : "") + output,
    );
    return { failure, output: outputs.join("\n") };
  }

  async #supervise(mayRestart: boolean, intervene: () => Promise<void>): Promise<string | undefined> {
    const { timeoutMs, idleMs, signal } = this.#sweep;
    const deadline = performance.now() + timeoutMs;
    for (let tick = 0; this.#running.size > 0; tick++) {
      // A crash must follow its request closely.
      await sleep(1, undefined, { signal });
      await intervene();
      for (const child of [...this.#running].filter(({ hasExited }) => hasExited)) {
        await this.#end(child);
        if (!child.failure) continue;
        if (++this.errors > RESTARTS_MAX || !mayRestart) return child.failure;
        await this.#restart();
      }
      if (this.#endsWhenIdle && tick % POLL_MS === 0 && this.#activity.isIdleFor(idleMs)) return undefined;
      if (performance.now() > deadline)
        return `did not ${this.#endsWhenIdle ? "become idle" : "end"} within ${timeoutMs / 1000} s`;
    }
    return undefined;
  }

  async crash(): Promise<void> {
    await Promise.all([...this.#running].map((child) => this.#end(child, 0)));
    await this.#restart();
  }

  /** The others are paused until `wait` resolves. Neither may get all records, so the run then ends when they are idle. */
  async addInstance(wait: (instance: Child) => Promise<void>): Promise<void> {
    const others = [...this.#running];
    this.#endsWhenIdle = true;
    for (const child of others) child.setPaused(true);
    try {
      await wait(await this.#start());
    } finally {
      for (const child of others) child.setPaused(false);
    }
  }

  /** Moves the cluster's clock until the groups have removed the members of processes that have ended. */
  async expireMembers(): Promise<void> {
    const { loop } = this.#cluster;
    await loop.sleep(SETTLE_MS);
    const hasMembers = (): boolean => loop.engine.groups().some(({ members }) => members.length > 0);
    for (let waited = 0; waited < SESSION_MAX_MS && hasMembers(); waited += ADVANCE_MS) await loop.advance(ADVANCE_MS);
  }

  async #restart(): Promise<void> {
    if (this.#running.size === 0) await this.expireMembers();
    await this.#start();
  }

  async #start(): Promise<Child> {
    this.#sweep.signal.throwIfAborted();
    const child = await Child.start(this.#sweep.command, this.#env);
    this.#started.push(child);
    this.#running.add(child);
    this.#activity.reset();
    return child;
  }

  async #end(child: Child, graceMs?: number): Promise<void> {
    this.#running.delete(child);
    await child.end(graceMs);
  }
}
