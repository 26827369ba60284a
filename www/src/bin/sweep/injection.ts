// Injects the fault of one run. A trigger selects the moment, and is usually a request fault in the cluster.
// Once the trigger has matched, this file does the rest: it kills the command, fails a broker over, and so on.

import { setTimeout as sleep } from "node:timers/promises";

import type { WasmCluster } from "../../cluster/cluster.js";
import type { InjectedFault } from "../../cluster/types.js";
import { messageOf } from "../../messages/error-message.js";
import { UsageError } from "../command.js";
import type { Application } from "./application.js";
import { FAILOVER_HOLD_MS, type Delivery, type Fault, SHUTDOWN_HOLD_MS } from "./fault.js";
import type { Sweep } from "./settings.js";

/** How long a leader takes records without its followers. They stay in the ISR. */
const FOLLOWERS_LAG_MS = 300;
/**
 * How long a rebalance pauses the first instance at least. This is the default heartbeat interval, so the instance
 * learns of the rebalance as soon as it resumes.
 */
const PAUSE_MIN_MS = 3_000;
/** How often to check for closed sockets. The system closes those of a killed process at once, so this is brief. */
const DISCONNECT_POLLS_MAX = 200;
const POLL_MS = 10;

interface Trigger {
  /** Checks whether the moment of the fault has come. It is called about every millisecond. */
  poll(): boolean;
  cancel: InjectedFault["cancel"];
}

/** A trigger that matches `ms` after the first response with records, not counting the first `skip` such responses. */
function afterDelivery({ loop }: WasmCluster, api: string, { skip, ms }: Delivery): Trigger {
  const hasDelivered = (): boolean =>
    loop.engine.deliveries() > skip && loop.engine.requestCounts().some((sent) => sent.api === api);

  let dueAtMs: number | undefined;
  return {
    poll() {
      if (hasDelivered()) dueAtMs ??= performance.now() + ms;
      return dueAtMs !== undefined && performance.now() >= dueAtMs;
    },
    cancel: () => Promise.resolve(),
  };
}

/** Resolves to whether the condition comes to hold within a short time. */
async function holdsSoon(holds: () => boolean | Promise<boolean>): Promise<boolean> {
  for (let polls = 0; polls < DISCONNECT_POLLS_MAX; polls++) {
    await sleep(POLL_MS);
    if (await holds()) return true;
  }
  return false;
}

/** The sentence that describes the fault in the run's history. */
function stepOf({ kind, action, api, text, trigger }: Fault, { delayMs }: Sweep): string {
  const when = typeof trigger === "function" ? `during the ${api} request` : `${trigger.ms} ms after a fetch`;
  const silence = `and closed its connection after ${delayMs / 1000} s of silence`;
  if (action === "outage") return `The sweep dropped the ${api} request, ${silence}.`;
  if (action === "late-response") return `The sweep withheld the response to the ${api} request, ${silence}.`;

  return {
    request: `The sweep injected ${text}.`,
    reject: `The sweep made the ${api} request fail.`,
    crash: `The command crashed: the sweep killed it ${when}.`,
    shutdown: `The sweep sent SIGTERM ${when}.`,
    slow: `The sweep delayed the ${api} request by ${delayMs / 1000} s.`,
    rebalance: "The sweep started a second instance.",
    failover: "The sweep paused the followers, and then killed the leader.",
  }[kind];
}

export class Injection {
  /** Whether the fault has happened. */
  isHit = false;
  readonly #fault: Fault;
  readonly #cluster: WasmCluster;
  readonly #trigger: Trigger;
  /** How many sockets were open before the command started. They can belong to a daemon that `--setup` has started. */
  readonly #otherSockets: number;
  /** Whether the trigger is still polled. `isHit` cannot tell that, because a failover or a rebalance may reset it. */
  #isArmed = true;

  /** Sets up the fault's trigger. Call this before the command starts. */
  static async arm(fault: Fault, cluster: WasmCluster, { delayMs }: Sweep): Promise<Injection> {
    if (typeof fault.trigger !== "function")
      return new Injection(fault, cluster, afterDelivery(cluster, fault.api, fault.trigger));

    const injected = await cluster.inject(fault.trigger(delayMs)).catch((cause: unknown) => {
      throw new UsageError(`--only ${fault.text}: ${messageOf(cause)}`, { cause });
    });
    return new Injection(fault, cluster, { poll: () => injected.hits !== 0, cancel: () => injected.cancel() });
  }

  private constructor(fault: Fault, cluster: WasmCluster, trigger: Trigger) {
    this.#fault = fault;
    this.#cluster = cluster;
    this.#trigger = trigger;
    this.#otherSockets = cluster.loop.engine.socketCount();
  }

  /** Injects the fault if its trigger has matched. The fault happens at most once. */
  async causeIfDue(application: Application, sweep: Sweep): Promise<void> {
    if (!this.#isArmed) return;
    const isDue = this.#trigger.poll();
    if (!isDue) return;

    // With no process to end, these two actions wait: the trigger stays armed for a restarted instance.
    const { kind, action } = this.#fault;
    if ((action === "shutdown" || action === "crash") && !application.isRunning) return;

    this.#isArmed = false;
    this.isHit = true;
    const step = stepOf(this.#fault, sweep);

    if (kind === "crash") {
      // The action "crash" follows a fetch. "crash-before" and "crash-after" happen at a request.
      if (action === "crash") return application.crash(step, () => this.#allDisconnect());
      return application.crash(step, () => holdsSoon(() => this.#hasSenderDisconnected()));
    }

    application.addStep(step, { isStart: kind === "rebalance" });
    switch (kind) {
      case "request":
      case "reject":
        // The cluster's request fault is the whole fault.
        return;
      case "slow":
        // The cluster delays the request, and the supervising loop waits for as long.
        return sleep(sweep.delayMs, undefined, { signal: sweep.signal });
      case "shutdown":
        return application.shutDown(() => this.#allDisconnect());
      case "failover":
        return this.#failOver();
      case "rebalance":
        return this.#rebalance(application, sweep);
    }
  }

  /** Cancels the trigger. Call this after the command has ended. */
  async disarm(application: Application, sweep: Sweep): Promise<void> {
    // The cluster may have read the matching request only after the command's exit. A fault that the cluster injects
    // by itself has then happened, and must still be recorded.
    const isInjectedByCluster = ["request", "reject", "slow"].includes(this.#fault.kind);
    if (isInjectedByCluster) await this.causeIfDue(application, sweep);
    await this.#trigger.cancel();
  }

  /** Cancels the trigger of a run that ends before `disarm`. Closing the cluster would otherwise throw. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.#trigger.cancel();
  }

  /** The injected error, if the command has sent no later request of that API. */
  async unrepeatedError(): Promise<string | undefined> {
    if (this.#fault.action !== "error") return undefined;
    const last = (await this.#cluster.requests({ api: this.#fault.api })).at(-1);
    return last?.fault === "error" ? last.errors[0] : undefined;
  }

  /** The request that triggers a crash gets no response, so it is pending for as long as its sender is connected. */
  async #hasSenderDisconnected(): Promise<boolean> {
    const requests = await this.#cluster.requests({ api: this.#fault.api });
    return !requests.some(({ fault, outcome }) => fault !== null && outcome === "pending");
  }

  /** Resolves to whether all connections of the command close within a short time. */
  async #allDisconnect(): Promise<boolean> {
    const { loop } = this.#cluster;
    // The held write must not arrive after those of the next process.
    if (this.#fault.kind === "shutdown") await loop.advance(SHUTDOWN_HOLD_MS);
    return holdsSoon(() => loop.engine.socketCount() <= this.#otherSockets);
  }

  /**
   * Pauses the followers, kills the broker that has the held request, and restarts it after the election.
   * The followers' pending fetches expire while the request is held, so its records reach only the leader.
   */
  async #failOver(): Promise<void> {
    const cluster = this.#cluster;
    const held = (await cluster.requests({ api: this.#fault.api })).findLast(({ fault }) => fault === "hold");
    const running = cluster.brokers.filter(({ state }) => state === "running").map(({ id }) => id);
    if (!held || !running.includes(held.broker)) {
      // There is no leader to kill, so the fault does not happen.
      this.isHit = false;
      return;
    }

    const followers = running.filter((id) => id !== held.broker);
    await Promise.all(followers.map((id) => cluster.pause(id)));
    await cluster.advance(FAILOVER_HOLD_MS);
    await cluster.loop.sleep(FOLLOWERS_LAG_MS);

    // The command may be a test that has stopped one of these brokers itself, so errors are ignored.
    await Promise.allSettled([cluster.kill(held.broker)]);
    await Promise.allSettled(followers.map((id) => cluster.resume(id)));
    await cluster.advance(cluster.loop.engine.sessionTimeout());
    await cluster.restart(held.broker);
  }

  /** Starts a second instance. The first is paused until the second has joined a group, exited or timed out. */
  async #rebalance(application: Application, { timeoutMs, signal }: Sweep): Promise<void> {
    const memberIds = (): string[] =>
      this.#cluster.loop.engine.groups().flatMap(({ members }) => members.map(({ id }) => id));
    const earlierIds = memberIds();
    const startMs = performance.now();

    await application.addInstance(async (instance) => {
      // The fault counts as having happened only if the new instance joins a group.
      for (;;) {
        this.isHit = memberIds().some((id) => !earlierIds.includes(id));
        if (this.isHit || instance.hasExited || performance.now() >= startMs + timeoutMs) break;
        await sleep(POLL_MS, undefined, { signal });
      }
      await sleep(Math.max(0, startMs + PAUSE_MIN_MS - performance.now()), undefined, { signal });
    });
  }
}
