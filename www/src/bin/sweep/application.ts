// Runs the user's command for one run of a sweep. It restarts the command as a supervisor would, and decides when the
// command is done.
//
// An instance is one copy of the command. There is usually one, and a rebalance fault adds a second. A service is a
// command that never exits by itself, so it is done once it is idle. The baseline is the sweep's run without a fault.
//
// `run` has the supervising loop. That loop polls the run's fault (injection.ts), which calls back into `crash`,
// `shutDown` or `addInstance`. The public fields collect the evidence for the run's verdict.

import { setTimeout as sleep } from "node:timers/promises";

import type { WasmCluster } from "../../cluster/cluster.js";
import { Activity, UNFINISHED_FACTOR } from "./activity.js";
import { Child, type Outcome } from "./child.js";
import type { Step } from "./history.js";
import { type Consumers, countMembers, countMissing, pollingConsumers } from "./polling.js";
import { countNotRejoining, groupsToProbe, hasUnrepeatedCommit } from "./rejoin.js";
import type { Sweep } from "./settings.js";

/** How long the brokers get to handle what a process sent just before its end. */
export const SETTLE_MS = 50;
/** How often the supervising loop reads the cluster's state, in its ticks of about a millisecond. */
const TICKS_PER_POLL = 10;
/** How many times one run may restart a command that has exited. The restart after a crash does not count. */
const RESTARTS_MAX = 3;
/** How long a service gets for an orderly shutdown. */
const SHUTDOWN_MS = 10_000;
/** Kafka's default `group.max.session.timeout.ms`. */
const SESSION_MAX_MS = 1_800_000;
/** `expireMembers` moves the cluster's clock in steps of this length. */
const ADVANCE_MS = 1_000;
/** The grace period with which a process gets SIGKILL at once. */
const NO_GRACE_MS = 0;
/** The values of STEPLOG_INSTANCE. */
const FIRST_INSTANCE = 0;
const SECOND_INSTANCE = 1;

/** The fault of a run, as `Injection` implements it. */
interface Intervention {
  /** Whether the fault has happened. */
  readonly isHit: boolean;
  /** Injects the fault if its moment has come. The supervising loop calls this often, and waits for it. */
  causeIfDue(application: Application, sweep: Sweep): Promise<void>;
}

/** What happens to an instance that exits after the fault. */
interface RestartPolicy {
  /** Whether it is restarted. Otherwise an exit with an error fails the run. */
  mayRestart(): boolean;
  /** Whether it is restarted even if it exits with 0. */
  restartsOnSuccess: boolean;
}

export class Application {
  /** Whether an instance has exited with an error. */
  hadError = false;
  /** How often the command was restarted after exits, crashes and shutdowns. */
  restarts = 0;
  /** Whether a process was still running after its crash or shutdown. */
  hasSurvivor = false;
  /** Whether a shutdown needed SIGKILL. */
  ignoredSigterm = false;
  /** The fault, and what followed it. */
  readonly steps: Step[] = [];
  /** Whether an instance was still running in the end, so that the sweep had to end it. */
  wasEnded = false;
  /** How many groups had members when the sweep ended the application. */
  activeGroups = 0;
  /** The consumers that still polled at the end. They are counted only for a service. */
  polling: Consumers | undefined;
  /** How many fewer consumers polled at the end than in the run without a fault. */
  stoppedConsumers = 0;
  /** Whether a consumer has rejoined its group, but may have done so without the application. */
  mayHaveStopped = false;
  /** When the command was first restarted, on a report's timeline. */
  firstRestartUs: number | undefined;
  readonly #sweep: Sweep;
  readonly #cluster: WasmCluster;
  readonly #env: Record<string, string>;
  readonly #activity: Activity;
  /** All processes, in the order of their starts. */
  readonly #started: Child[] = [];
  /** The running processes, each with its instance number, which a restart keeps. */
  readonly #running = new Map<Child, number>();
  /** The consumers of one instance at the end of the run without a fault. */
  readonly #baselineConsumers: Consumers | undefined;
  #restartsAfterExit = 0;
  /** The groups whose members the sweep has made rejoin. */
  #probedGroups: string[] = [];
  /** When `--timeout` expires, on the clock of `performance.now()`. Each start and the fault set it anew. */
  #deadline = 0;
  /** Whether being idle ends the run. This holds for a service, and for any command once it has a second instance. */
  #endsWhenIdle: boolean;

  constructor(
    sweep: Sweep,
    cluster: WasmCluster,
    env: Record<string, string>,
    baselineConsumers: Consumers | undefined,
  ) {
    this.#baselineConsumers = baselineConsumers;
    this.#sweep = sweep;
    this.#cluster = cluster;
    this.#env = env;
    this.#activity = new Activity(cluster);
    this.#endsWhenIdle = sweep.isService;
  }

  /** Runs the command until it has ended or is idle. Rejects if the sweep is interrupted. */
  async run(fault: Intervention | undefined, policy: RestartPolicy): Promise<Outcome> {
    let failure: string | undefined;
    try {
      await this.#start(FIRST_INSTANCE);
      failure = await this.#supervise(fault, policy);
      this.wasEnded = this.#running.size > 0;
      if (this.wasEnded) {
        this.activeGroups = this.#countActiveGroups();
      } else {
        // Every instance has exited, so all consumers that the baseline had have stopped.
        const { members = 0, standalone = 0 } = this.#baselineConsumers ?? {};
        this.stoppedConsumers = members + standalone;
      }
    } finally {
      // After a failure or an interruption, a process gets only the short default of `Child.end`.
      const isOrderly = failure === undefined && !this.#sweep.signal.aborted;
      const graceMs = isOrderly ? SHUTDOWN_MS : undefined;
      await Promise.all([...this.#running.keys()].map((child) => this.#end(child, graceMs)));
    }

    const outputs = this.#started.map(
      ({ output }, index) => (index > 0 ? `--- start ${index + 1} ---\n` : "") + output,
    );
    return { failure, output: outputs.join("\n") };
  }

  /** Causes the fault and restarts the instances, until they have ended or are idle. Resolves to any failure. */
  async #supervise(fault: Intervention | undefined, policy: RestartPolicy): Promise<string | undefined> {
    const { idleMs, signal, isService } = this.#sweep;
    for (let tick = 0; this.#running.size > 0; tick++) {
      // A crash must follow its request closely, so the fault is checked every millisecond, and the rest less often.
      await sleep(1, undefined, { signal });
      const isPollDue = tick % TICKS_PER_POLL === 0;

      if (fault) await this.#injectIfDue(fault);

      const failure = await this.#handleExits(fault, policy);
      if (failure) return failure;

      const isIdle = this.#endsWhenIdle && isPollDue && this.#activity.isIdleFor(idleMs);
      const isTimeUp = performance.now() >= this.#deadline;
      if (!isIdle && !isTimeUp) continue;

      // The run is about to end, so this is the last chance to see which consumers still poll.
      if (isService) await this.#countConsumers();
      if (isService && isIdle && fault?.isHit) {
        const haveRejoined = await this.#probeMembers();
        if (haveRejoined) continue;
      }
      // An instance may have stopped polling in order to exit, and then needs its restart.
      if ([...this.#running.keys()].some(({ hasExited }) => hasExited)) continue;

      return isIdle ? undefined : this.#timeoutFailure();
    }
    return undefined;
  }

  /** The failure of a command that has reached `--timeout`. */
  #timeoutFailure(): string | undefined {
    const { isService, timeoutMs } = this.#sweep;
    // The timeout is no failure if the service is still starting: a restarted producer may have nothing left to send.
    if (isService && this.#activity.isStarting) return undefined;
    return `did not ${this.#endsWhenIdle ? "become idle" : "end"} within ${timeoutMs / 1000} s`;
  }

  /** Injects the fault if it is due. The timeout and the idle time then begin again. */
  async #injectIfDue(fault: Intervention): Promise<void> {
    const wasHit = fault.isHit;
    await fault.causeIfDue(this, this.#sweep);
    if (fault.isHit !== wasHit) this.#restartTimers();
  }

  #restartTimers(): void {
    this.#deadline = performance.now() + this.#sweep.timeoutMs;
    this.#activity.touch();
  }

  /** Restarts the instances that have exited, where that is allowed. Resolves to a failure that ends the run. */
  async #handleExits(fault: Intervention | undefined, policy: RestartPolicy): Promise<string | undefined> {
    const isAfterFault = fault?.isHit ?? false;
    const exited = [...this.#running].filter(([child]) => child.hasExited);
    for (const [child, instance] of exited) {
      await this.#end(child);
      if (!child.failure && !policy.restartsOnSuccess) continue;

      if (child.failure) this.hadError = true;
      if (isAfterFault) this.addStep(`The command ${child.failure ?? "exited with 0"}.`);

      if (isAfterFault && policy.mayRestart() && this.#restartsAfterExit < RESTARTS_MAX) {
        this.#restartsAfterExit++;
        await this.#restart(instance);
      } else if (child.failure) {
        return child.failure;
      }
    }
    return undefined;
  }

  /** The consumers that the baseline has now, whether they poll or not. */
  #currentConsumers(): Consumers {
    const members = countMembers(this.#cluster);
    return { members, standalone: members === 0 && this.#activity.hasFetched ? 1 : 0 };
  }

  /** The consumers that all instances should have together. */
  #expectedConsumers(): Consumers {
    const { members, standalone } = this.#baselineConsumers ?? this.#currentConsumers();
    return { members: members * this.#running.size, standalone };
  }

  /** Compares the consumers that still poll with those of the baseline, and sets the fields that have the result. */
  async #countConsumers(): Promise<void> {
    const { idleMs, signal } = this.#sweep;
    const expected = this.#expectedConsumers();
    this.polling = await pollingConsumers(this.#cluster, expected, UNFINISHED_FACTOR * idleMs, signal);
    this.stoppedConsumers = countMissing(expected, this.polling);
    if (this.#probedGroups.length > 0)
      this.mayHaveStopped = await hasUnrepeatedCommit(this.#cluster, this.#probedGroups);
  }

  /**
   * Makes the members rejoin whose fetches do not prove that they poll, once in a run. Those that do not rejoin have
   * stopped. Resolves to whether there were such members and all have rejoined, so that the service is busy again.
   */
  async #probeMembers(): Promise<boolean> {
    if (this.#probedGroups.length > 0 || this.stoppedConsumers > 0) return false;
    const groups = await groupsToProbe(this.#cluster);
    if (groups.length === 0) return false;

    this.#probedGroups = groups;
    this.addStep("The sweep made the consumers rejoin their groups, to see whether they still poll.");
    // A group may still have a member that its client has abandoned, and has replaced with a new one.
    const abandoned = Math.max(0, countMembers(this.#cluster) - this.#expectedConsumers().members);
    this.stoppedConsumers = Math.max(0, (await countNotRejoining(this.#cluster, groups, this.#sweep)) - abandoned);
    this.#restartTimers();
    return this.stoppedConsumers === 0;
  }

  get isRunning(): boolean {
    return [...this.#running.keys()].some(({ hasExited }) => !hasExited);
  }

  /** Adds a sentence to the run's history. `isStart` says that an instance starts at this step. */
  addStep(text: string, { isStart = false } = {}): void {
    this.steps.push({ us: this.#cluster.loop.engine.timelineUs(), text, isStart });
  }

  /**
   * Sends SIGTERM, and restarts the command. Any exit status is accepted: a JVM has 143 after its shutdown hooks.
   * `disconnects` resolves to whether the command's connections have closed.
   */
  async shutDown(disconnects: () => Promise<boolean>): Promise<void> {
    const { timeoutMs, signal } = this.#sweep;
    for (const child of this.#running.keys()) {
      if (this.ignoredSigterm) break;
      const hasExited = await child.terminate(timeoutMs, signal);
      if (!hasExited) this.ignoredSigterm = true;
    }

    // The rest is the same as after a crash: any remaining process is killed, and the command starts again.
    const step = this.ignoredSigterm ? "The command was still running, and got SIGKILL." : "The command exited.";
    await this.crash(step, disconnects);
  }

  /** Kills the command, adds `step` to the history, and restarts the command. `disconnects` is as in `shutDown`. */
  async crash(step: string, disconnects: () => Promise<boolean>): Promise<void> {
    const havePipesClosed = await Promise.all([...this.#running.keys()].map((child) => this.#end(child, NO_GRACE_MS)));
    this.addStep(step);

    // A process has survived if it keeps the command's output pipes or its connections open.
    this.hasSurvivor = havePipesClosed.includes(false) || !(await disconnects());
    if (!this.hasSurvivor) await this.#restart(FIRST_INSTANCE);
  }

  /**
   * Starts a second instance, and pauses the others until `wait` resolves.
   * The two instances share the records, so neither may reach its usual end. The run then ends when they are idle.
   */
  async addInstance(wait: (instance: Child) => Promise<void>): Promise<void> {
    const others = [...this.#running.keys()];
    this.#endsWhenIdle = true;
    for (const child of others) child.setPaused(true);
    try {
      await wait(await this.#start(SECOND_INSTANCE));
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
    this.firstRestartUs ??= this.#cluster.loop.engine.timelineUs();
    this.addStep("The sweep started the command again.", { isStart: true });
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

  /** Ends a process. Resolves to whether its output pipes have closed. */
  #end(child: Child, graceMs?: number): Promise<boolean> {
    this.#running.delete(child);
    return child.end(graceMs);
  }
}
