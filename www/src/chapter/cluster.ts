// One cluster of a chapter, with the blocks that run on it side by side. It has the rule for when one of them must end.

import type { JavaCheck } from "../engine/index.js";
import { LocalizedError, textsOf } from "../messages/error-message.js";
import { proseMessages } from "../messages/prose.js";
import type { LiveRun } from "../run/live-run.js";
import { startAction } from "../run/processes.js";
import type { Block, Tag } from "./blocks.js";
import type { Job, Runnable } from "./job.js";
import {
  BACKGROUND_QUIET_S,
  CONSUMER_QUIET_S,
  ENDLESS_S,
  PROGRAMS_MAX,
  SCENARIO_S,
  STUCK_S,
  TERMINALS,
} from "./limits.js";
import type { Stop } from "./outcome.js";
import { ProgramJob } from "./program-job.js";
import { ShellJob } from "./shell-job.js";

const STEP_US_MIN = 20_000;
const STEP_US_MAX = 2_000_000;

/** A playground on the screen, one without a picture, a lab's scenario with a listing, or a copy of a lesson. */
export type ClusterKind = "shown" | "hidden" | "scenario" | "copy";

export class ChapterCluster {
  readonly run: LiveRun;
  readonly kind: ClusterKind;
  /** The `<pre>` of each block and set-up, in the order in which they have started. */
  readonly history: Tag[] = [];
  /** Whether a playground had actions before its first block, such as those of its saved work. */
  readonly hasEarlierActions: boolean;
  /** The oldest first. */
  #jobs: Job[] = [];
  /** Those that are in the middle of an action. */
  readonly #acting = new Set<Job>();
  /** The terminals that have only the output of blocks, so that clearing them removes nothing of the reader's. */
  readonly #usedTerminals = new Set<number>();
  /** The consumers that have started while every broker was down. */
  readonly #withoutBroker = new Set<Job>();
  /** Where the run was when the reader began to look back. An action in the past discards it. */
  #present: { us: number; actionCount: number } | undefined;

  constructor(run: LiveRun, kind: ClusterKind) {
    this.run = run;
    this.kind = kind;
    this.hasEarlierActions = kind === "shown" && run.journal.length > 0;
  }

  get running(): Job[] {
    return this.#jobs.filter(({ isRunning }) => isRunning);
  }

  /** The end of what the reader can look at. */
  get presentUs(): number {
    const { actionCount, nowUs } = this.run;
    return this.#present?.actionCount === actionCount ? Math.max(this.#present.us, nowUs) : nowUs;
  }

  get isRewound(): boolean {
    return this.run.nowUs < this.presentUs;
  }

  /** Call it before a move back. */
  rememberPresent(): void {
    this.#present = { us: this.presentUs, actionCount: this.run.actionCount };
  }

  async returnToPresent(): Promise<void> {
    if (this.isRewound) await this.run.seek(this.presentUs);
  }

  /** Discards what has happened since a listing started. Resolves to the jobs that go with it. */
  async rewindBefore(job: ProgramJob): Promise<Job[]> {
    const { run } = this;
    if (!this.#jobs.includes(job) || job.beginUs < run.state.timeline.rewindFromUs) return [];
    const discarded = this.#jobs.splice(this.#jobs.indexOf(job));
    this.#present = undefined;
    run.pause();
    await run.seek(job.beginUs);
    for (let count = run.journal.filter(({ us }) => us <= job.beginUs).length; count > job.earlierActions; count--)
      await run.undo();
    // A command that the reader has stopped since stays stopped.
    for (const terminal of this.#usedTerminals)
      if (
        run.session.terminal(terminal).running &&
        !this.running.some((it) => it instanceof ShellJob && it.terminal === terminal)
      )
        await run.apply({ kind: "signal", terminal, signal: "interrupt" });
    return discarded;
  }

  /** A listing follows the position. Commands have been entered, and stay in the present. */
  observe(): void {
    for (const job of this.#jobs) if (job instanceof ProgramJob || !this.isRewound) job.observe();
  }

  /** Takes the actions that are due. Call it whenever time has passed. */
  async proceed(): Promise<boolean> {
    let hasActed = false;
    for (const job of this.running) {
      if (this.#acting.has(job) || this.isRewound) continue;
      job.observe();
      if (!(job instanceof ShellJob)) continue;
      this.#acting.add(job);
      try {
        for (; job.isRunning && this.run.isReadable && (await job.proceed()); job.observe()) hasActed = true;
      } catch (error) {
        job.obstacle = textsOf(error);
        hasActed = true;
      }
      this.#acting.delete(job);
    }
    return hasActed;
  }

  // ---- starting ----

  async startCommands(block: Runnable): Promise<ShellJob> {
    await this.#prepareFor(block);
    const terminal = await this.#emptyTerminal();
    const { run } = this;
    const job: ShellJob = new ShellJob(run, block, terminal, (line) =>
      this.#emptyGroups(block, (group) => run.session.needsIdleGroup(terminal, line, group)),
    );
    this.#jobs.push(job);
    await this.proceed();
    return job;
  }

  /** No time passes after the start, so a reader can step from the first line. */
  async startProgram(block: Block, name: string, check: JavaCheck): Promise<ProgramJob> {
    const { run } = this;
    if (!block.client) {
      await this.#prepareFor(block);
      // Two listings that name no group are in the same one only because it is supplied.
      const isSharedByChance = (other: Job): boolean =>
        check.hasSuppliedGroup && other instanceof ProgramJob && other.check.hasSuppliedGroup;
      await this.#emptyGroups(block, (_, other) => check.changesGroups || isSharedByChance(other));
      await this.#makeRoomForProgram();
      await run.apply(startAction(name, check.sources, run.session.javaProcess(name, false)), false);
    }
    const job = new ProgramJob(run, block, name, check);
    job.obstacle = block.client ? undefined : run.journal.at(-1)?.error;
    this.#jobs.push(job);
    job.observe();
    return job;
  }

  async #prepareFor(block: Runnable): Promise<void> {
    await this.run.skipUnseen(0);
    this.observe();
    await this.#letIdleBlocksCatchUp();
    for (const job of this.running) {
      job.rememberOutput();
      if (job.block.tags[0] === block.tags[0]) await this.#close(job, { reason: "reader" });
      else if (job.stopsBeforeNext) await this.#close(job, { reason: "text" });
      else if (job.exceededLimit) await this.#close(job, job.exceededLimit);
    }
    this.#jobs = this.#jobs.filter((job) => job.block.tags[0] !== block.tags[0]);
    if (this.run.isClosed) throw new LocalizedError((language) => proseMessages[language].startedOver);
  }

  /** No time is skipped while the reader may be following a producer, a stepped listing or a playground. */
  get isFollowed(): boolean {
    const isAtWork = this.running.some((job) => !job.consumer && !job.awaitsReader);
    return isAtWork || this.kind === "shown" || this.run.breakpoints.size > 0;
  }

  /** A consumer takes seconds to join and to commit, and a quick reader must get the same results as a patient one. */
  async #letIdleBlocksCatchUp(): Promise<void> {
    if (this.isFollowed) return;
    await this.#skipUntil(() => this.running.every(({ quietS }) => quietS >= BACKGROUND_QUIET_S), BACKGROUND_QUIET_S);
  }

  async #emptyTerminal(): Promise<number> {
    const { session } = this.run;
    const taken = this.running.filter((job) => job instanceof ShellJob);
    const free = TERMINALS.filter((id) => taken.every(({ terminal }) => terminal !== id))
      .map((id) => ({ id, ...session.terminal(id) }))
      .filter(({ state, editing }) => state === "ready" && !editing);
    const chosen = free.find(({ id, lines }) => this.#usedTerminals.has(id) || lines.length === 0) ?? free.at(-1);
    // A producer that only waits for more input goes first.
    const oldest = taken.find(({ awaitsReader }) => awaitsReader) ?? taken[0];
    const terminal = chosen?.id ?? oldest?.terminal;
    if (terminal === undefined) throw new LocalizedError((language) => proseMessages[language].noTerminal);
    if (!chosen && oldest) await this.#close(oldest, { reason: "room" });
    if (chosen?.lines.length !== 0) await this.run.apply({ kind: "console", terminal, line: "clear" });
    this.#usedTerminals.add(terminal);
    return terminal;
  }

  async #makeRoomForProgram(): Promise<void> {
    const programs = this.running.filter((job) => job instanceof ProgramJob && !job.isScenario);
    for (const [index, oldest] of programs.entries()) {
      if (programs.length - index < PROGRAMS_MAX && this.run.session.hasRoomForClient()) return;
      await this.#close(oldest, { reason: "room" });
    }
  }

  /** A block that is marked to fail may be there to show what happens while the group has members. */
  async #emptyGroups(block: Runnable, isNeeded: (group: string, member: Job) => boolean): Promise<void> {
    const others = this.#jobs.filter((job) => job.block !== block && !job.block.client && (job.isRunning || job.stop));
    const members = block.mustFail
      ? []
      : others.flatMap((job) => [...job.groups].flatMap((group) => (isNeeded(group, job) ? { job, group } : [])));
    for (const { job, group } of members) await this.#close(job, { reason: "group", group });
    // A consumer that Ctrl-C ends without closing it is a member until its session expires.
    await this.#skipUntil(() => members.every(({ group }) => !this.run.session.hasMembers(group)), CONSUMER_QUIET_S);
  }

  /** Ctrl-C, and a second one if that does not end it. */
  async #close(job: Job, stop: Stop): Promise<void> {
    if (job.isRunning) job.rememberOutput();
    for (let attempt = Number(job.isStopping); attempt < 2 && job.isRunning; attempt++) {
      if (job.isStopping) await this.#skipUntil(() => !job.isRunning, ENDLESS_S);
      if (job.isRunning) await job.interrupt(stop);
    }
    await this.#skipUntil(() => !job.isRunning, ENDLESS_S);
  }

  // ---- without a reader ----

  /** Lets time pass as fast as it can. `isDone` gets the seconds that have passed. */
  async #skipUntil(isDone: (seconds: number) => boolean, secondsMax = Infinity): Promise<void> {
    const { run } = this;
    const { playing, nowUs: fromUs } = run;
    for (await this.proceed(); !run.isClosed && !run.problem; await this.proceed()) {
      const seconds = (run.nowUs - fromUs) / 1e6;
      if (seconds >= secondsMax || (run.isReadable && isDone(seconds))) break;
      run.pause();
      const { running } = this;
      for (const job of running) if (job.exceededLimit) await job.interrupt(job.exceededLimit);
      const sinceUs = run.nowUs - Math.max(fromUs, ...running.map(({ startUs }) => startUs));
      // A listing that floods the cluster must be stopped near its limit.
      const maySend = running.some((job) => job instanceof ProgramJob && job.check.maySendForEver);
      const stepUs = Math.max(STEP_US_MIN, Math.round(sinceUs / 16));
      await run.skipUnseen(maySend ? STEP_US_MIN : Math.min(stepUs, STEP_US_MAX));
    }
    if (run.nowUs === fromUs) return;
    await run.skip(0);
    if (playing && !run.problem) run.play();
  }

  /** Waits as a patient reader does before the next block: until this one has ended, is at rest, or is endless. */
  async settle(job: Job): Promise<void> {
    const isStuck = (): boolean => (job.block.client ? job.ageS >= SCENARIO_S : !job.consumer && job.quietS >= STUCK_S);
    const runsOn = (): boolean => !job.waitsForTime && !job.isStopping && job.runsOn;
    await this.#skipUntil(() => !job.isRunning || job.awaitsReader || isStuck() || runsOn() || job.ageS > SCENARIO_S);
    if (job instanceof ShellJob && job.awaitsReader) {
      await job.endInput();
      await this.#skipUntil(() => !job.isRunning || isStuck());
    }
    const isDown = this.run.controls.nodes.every(({ broker, commands }) => !broker || commands.includes("start"));
    if (job.isRunning && isStuck()) {
      job.stall = job.block.client ? "labStuck" : "stuck";
      await this.#close(job, { reason: "end" });
    } else if (job.isRunning && job.consumer && isDown) this.#withoutBroker.add(job);
    job.markSettled();
    await this.#settleOthers(job);
  }

  /** The running consumers get what the block has sent. */
  #settleOthers(latest: Job): Promise<void> {
    const others = this.running.filter((job) => job !== latest && job.consumer);
    const lacking = others.filter(({ lacksOutput }) => lacksOutput);
    const isAtRest = (job: Job, seconds: number): boolean => {
      const { quietS, deliveryS, besideS } = job.waits;
      if (seconds >= besideS) return true;
      if (lacking.includes(job)) return Math.min(seconds, job.quietS) >= quietS;
      return seconds >= deliveryS && job.quietS >= BACKGROUND_QUIET_S;
    };
    return this.#skipUntil((seconds) => others.every((job) => !job.isRunning || isAtRest(job, seconds)));
  }

  /** Ends a block after which no other will run. */
  async finish(job: Job): Promise<void> {
    const { lastS } = job.waits;
    // It may have a timeout, and further commands.
    await this.#skipUntil(() => !job.isRunning || job.consumer !== "finite", lastS);
    if (job.isRunning && job.consumer === "finite") job.stall = "starved";
    else if (job instanceof ShellJob && job.isRunning) await this.settle(job);
    // A listing may sleep for longer than a consumer takes to count as at rest.
    else await this.#skipUntil(() => !job.isRunning || !(job.block.mustFail || job.lacksOutput), lastS - job.quietS);
    if (this.#withoutBroker.has(job) && !job.hasReceived) job.stall = "noBroker";
    await this.#close(job, { reason: job.consumer ? "end" : "endless" });
  }
}
