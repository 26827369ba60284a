// One cluster of a chapter, with its jobs. A job is a block that has been started. Several can run at once, because a
// consumer keeps running while the reader goes on to later blocks.
//
// This file starts jobs, and decides when an earlier job must end: for example, when a new block needs its terminal,
// or needs its consumer group to be empty. A block of commands is a `ShellJob`, and a Java listing a `ProgramJob`.
//
// Without a reader, as in `steplog check`, it also decides how much virtual time each block gets. A job is quiet while
// it prints, sends and receives nothing. It has settled once a reader would go on to the next block. limits.ts has the
// times.
//
// `run` is the cluster's simulation. To skip is to let its virtual time pass as fast as it can, which `#skipUntil` does
// in steps. The sections below follow the state and the clock, start jobs, and run them without a reader.

import type { JavaCheck } from "../engine/index.js";
import { LocalizedError, textsOf } from "../messages/error-message.js";
import { proseMessages } from "../messages/prose.js";
import type { LiveRun } from "../run/live-run.js";
import { startAction } from "../run/processes.js";
import type { Tag } from "./blocks.js";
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
import { dueSupply, sendSupply } from "./supply.js";

/** While time is skipped, each step is this share of the time that has passed, within the limits below. */
const STEP_SHARE = 1 / 16;
const STEP_US_MIN = 20_000;
const STEP_US_MAX = 2_000_000;

/**
 * - `shown`: a playground on the screen.
 * - `hidden`: a cluster without a picture.
 * - `scenario`: a lab's own programs and faults, with a listing as one of its clients.
 * - `copy`: a copy of a lesson at its current event.
 */
export type ClusterKind = "shown" | "hidden" | "scenario" | "copy";

export class ChapterCluster {
  readonly run: LiveRun;
  readonly kind: ClusterKind;
  /** The `<pre>` of each block and set-up, in the order in which they have started. */
  readonly history: Tag[] = [];
  /** Whether a playground had actions before its first block, such as those of its saved work. */
  readonly hasEarlierActions: boolean;
  readonly #loadJava: () => Promise<unknown>;
  /** The jobs, from the oldest to the latest. */
  #jobs: Job[] = [];
  /** The jobs for which a call of `proceed` is under way. An overlapping call leaves them alone. */
  readonly #acting = new Set<Job>();
  /** The terminals that have only the output of blocks, so that clearing them removes nothing of the reader's. */
  readonly #usedTerminals = new Set<number>();
  /** The consumers that have started while every broker was down. */
  readonly #startedWithoutBroker = new Set<Job>();
  /** Where the run was when the reader rewound it. It is obsolete once the reader has taken another action. */
  #rewoundFrom: { us: number; actionCount: number } | undefined;

  constructor(run: LiveRun, kind: ClusterKind, loadJava: () => Promise<unknown>) {
    this.run = run;
    this.#loadJava = loadJava;
    this.kind = kind;
    this.hasEarlierActions = kind === "shown" && run.journal.length > 0;
  }

  get running(): Job[] {
    return this.#jobs.filter(({ isRunning }) => isRunning);
  }

  /** Whether this job is still its block's latest, and has not been discarded by a rewind. */
  has(job: Job): boolean {
    return this.#jobs.includes(job);
  }

  /** The latest time that the run has reached, even if the reader has rewound it since. */
  get presentUs(): number {
    const { actionCount, nowUs } = this.run;
    return this.#rewoundFrom?.actionCount === actionCount ? Math.max(this.#rewoundFrom.us, nowUs) : nowUs;
  }

  get isRewound(): boolean {
    return this.run.nowUs < this.presentUs;
  }

  /** Call this before the run moves back in time. */
  rememberPresent(): void {
    this.#rewoundFrom = { us: this.presentUs, actionCount: this.run.actionCount };
  }

  async returnToPresent(): Promise<void> {
    if (this.isRewound) await this.run.seek(this.presentUs);
  }

  /**
   * Discards what has happened since a listing started. Resolves to the discarded jobs, of which `job` is the first.
   * The list is empty if the run can no longer be rewound that far.
   */
  async rewindBefore(job: ProgramJob): Promise<Job[]> {
    const { run } = this;
    if (!this.#jobs.includes(job) || job.beginUs < run.state.timeline.rewindFromUs) return [];

    const discarded = this.#jobs.splice(this.#jobs.indexOf(job));
    this.#rewoundFrom = undefined;

    run.pause();
    await run.seek(job.beginUs);
    // The seek keeps the actions of that very instant, such as the listing's own start. They are undone one by one.
    const actionsSoFar = run.journal.filter(({ us }) => us <= job.beginUs).length;
    for (let count = actionsSoFar; count > job.earlierActions; count--) await run.undo();

    await this.#interruptRevivedCommands();
    return discarded;
  }

  /** A rewind revives the commands that the reader has stopped since. They must stay stopped. */
  async #interruptRevivedCommands(): Promise<void> {
    const { run } = this;
    for (const terminal of this.#usedTerminals) {
      if (!run.session.terminal(terminal).running) continue;

      const hasJob = this.running.some((job) => job instanceof ShellJob && job.terminal === terminal);
      if (!hasJob) await run.apply({ kind: "signal", terminal, signal: "interrupt" });
    }
  }

  /** Updates the jobs from the run. While the run is rewound, listings show the past, but commands keep their state. */
  observe(): void {
    for (const job of this.#jobs) if (job instanceof ProgramJob || !this.isRewound) job.observe();
  }

  /** Takes the actions that are due, and resolves to whether there were any. Call it whenever time has passed. */
  async proceed(): Promise<boolean> {
    let hasActed = false;
    for (const job of this.running) {
      if (this.#acting.has(job) || this.isRewound) continue;
      job.observe();

      this.#acting.add(job);
      try {
        while (job.isRunning && this.run.isReadable && (await this.#takeAction(job))) {
          hasActed = true;
          job.observe();
        }
      } catch (error) {
        job.obstacle = textsOf(error);
        hasActed = true;
      }
      this.#acting.delete(job);
    }
    return hasActed;
  }

  /** Takes one action that is due for a job, and resolves to whether there was one. */
  async #takeAction(job: Job): Promise<boolean> {
    if (job instanceof ShellJob && (await job.proceed())) return true;
    if (!job.block.plan?.getsSamples) return false;

    // Another block that is still at work may be writing the records for this one.
    const isOtherAtWork = this.running.some((other) => other !== job && other.isSending);
    const due = isOtherAtWork ? undefined : dueSupply(job);
    if (due) await sendSupply(job, due, this.#loadJava);
    return due !== undefined;
  }

  // ---- starting ----

  async startCommands(block: Runnable): Promise<ShellJob> {
    await this.#prepareFor(block);
    const terminal = await this.#clearedTerminal();
    const { run } = this;
    const job: ShellJob = new ShellJob(run, block, terminal, (line) =>
      this.#vacateGroups(block, (group) => run.session.needsIdleGroup(terminal, line, group)),
    );

    this.#jobs.push(job);
    await this.proceed();
    return job;
  }

  /** Starts a listing. No time passes after the start, so a reader can step from the first line. */
  async startProgram(block: Runnable, name: string, check: JavaCheck): Promise<ProgramJob> {
    const { run } = this;
    // The listing of a lab's client is started by the lab's scenario.
    const isStartedByLab = Boolean(block.client);
    if (!isStartedByLab) {
      await this.#prepareFor(block);
      // The listing needs a group to be empty if it changes that group. It also must not share a group by accident:
      // steplog supplies the same group id to all listings that name none.
      const isSharedByChance = (other: Job): boolean =>
        check.hasSuppliedGroup && other instanceof ProgramJob && other.check.hasSuppliedGroup;
      await this.#vacateGroups(block, (_group, member) => check.changesGroups || isSharedByChance(member));
      await this.#makeRoomForProgram();

      const previousProcess = run.session.javaProcess(name);
      await run.apply(startAction(name, check.sources, previousProcess), { advancesTime: false });
    }

    const job = new ProgramJob(run, block, name, check);
    job.obstacle = isStartedByLab ? undefined : run.journal.at(-1)?.error;
    this.#jobs.push(job);
    job.observe();
    return job;
  }

  /** Stops the jobs that must not run beside this block, and forgets the block's own previous job. */
  async #prepareFor(block: Runnable): Promise<void> {
    // A skip of no time waits for the moves that the run has queued, so that the jobs are observed after those.
    await this.run.skipUnseen(0);
    this.observe();
    await this.#letIdleBlocksCatchUp();

    // A block is identified by its `<pre>`, because reading the page again makes new objects for its blocks.
    const isOfThisBlock = (job: Job): boolean => job.block.tags[0] === block.tags[0];
    for (const job of this.running) {
      job.rememberOutput();
      if (isOfThisBlock(job)) await this.#endJob(job, { reason: "reader" });
      else if (job.stopsBeforeNext) await this.#endJob(job, { reason: "text" });
      else if (job.exceededLimit) await this.#endJob(job, job.exceededLimit);
    }

    this.#jobs = this.#jobs.filter((job) => !isOfThisBlock(job));
    if (this.run.isClosed) throw new LocalizedError((language) => proseMessages[language].startedOver);
  }

  /**
   * Whether the reader may be watching a producer, a listing with breakpoints or a playground. No time is skipped then.
   */
  get mayBeWatched(): boolean {
    const hasWorkingJob = this.running.some((job) => !job.consumer && !job.awaitsReader);
    return hasWorkingJob || this.kind === "shown" || this.run.breakpoints.size > 0;
  }

  /**
   * Skips a few seconds, so that running consumers can join their groups and commit.
   * A reader who starts the next block at once then gets the same results as one who waits.
   */
  async #letIdleBlocksCatchUp(): Promise<void> {
    if (this.mayBeWatched) return;
    await this.#skipUntil(() => this.running.every(({ quietS }) => quietS >= BACKGROUND_QUIET_S), BACKGROUND_QUIET_S);
  }

  /** Finds a terminal for a block of commands, and clears it. If none is free, a running block must end. */
  async #clearedTerminal(): Promise<number> {
    const free = this.#freeTerminal();
    const terminal = free?.id ?? (await this.#vacateTerminal());
    if (!free?.isEmpty) await this.run.apply({ kind: "console", terminal, line: "clear" });

    this.#usedTerminals.add(terminal);
    return terminal;
  }

  /**
   * A terminal that no block or command is using. It prefers one whose clearing removes nothing of the reader's, and
   * otherwise takes the last.
   */
  #freeTerminal(): { id: number; isEmpty: boolean } | undefined {
    const shellJobs = this.running.filter((job) => job instanceof ShellJob);
    const free = [];
    for (const id of TERMINALS) {
      if (shellJobs.some(({ terminal }) => terminal === id)) continue;

      const { state, editing, lines } = this.run.session.terminal(id);
      if (state === "ready" && !editing) free.push({ id, isEmpty: lines.length === 0 });
    }
    return free.find(({ id, isEmpty }) => this.#usedTerminals.has(id) || isEmpty) ?? free.at(-1);
  }

  /** Ends a producer that only waits for more input, or else the oldest block of commands. Resolves to its terminal. */
  async #vacateTerminal(): Promise<number> {
    const shellJobs = this.running.filter((job) => job instanceof ShellJob);
    const job = shellJobs.find(({ awaitsReader }) => awaitsReader) ?? shellJobs[0];
    if (!job) throw new LocalizedError((language) => proseMessages[language].noTerminal);

    await this.#endJob(job, { reason: "room" });
    return job.terminal;
  }

  /** Ends the oldest listings until the cluster has room for one more. */
  async #makeRoomForProgram(): Promise<void> {
    const programs = this.running.filter((job) => job instanceof ProgramJob && !job.isScenario);
    for (const [index, oldest] of programs.entries()) {
      const stillRunning = programs.length - index;
      if (stillRunning < PROGRAMS_MAX && this.run.session.hasRoomForClient()) return;
      await this.#endJob(oldest, { reason: "room" });
    }
  }

  /** Ends the other blocks' consumers in each group that `block` needs to be empty. */
  async #vacateGroups(block: Runnable, mustBeEmpty: (group: string, member: Job) => boolean): Promise<void> {
    // A block that is marked to fail may be there to show what happens while the group has members.
    const otherJobs = block.mustFail ? [] : this.#jobs.filter((job) => job.block !== block && !job.block.client);

    const members: { job: Job; group: string }[] = [];
    for (const job of otherJobs) {
      // A job that was stopped may still be a member. One that has ended by itself is ignored.
      if (!job.isRunning && !job.stop) continue;
      for (const group of job.groups) if (mustBeEmpty(group, job)) members.push({ job, group });
    }

    for (const { job, group } of members) await this.#endJob(job, { reason: "group", group });

    // A consumer that Ctrl-C ends without closing it is a member until its session expires.
    await this.#skipUntil(() => members.every(({ group }) => !this.run.session.hasMembers(group)), CONSUMER_QUIET_S);
  }

  /** Ends the blocks that use a topic which is about to be deleted. A running client would create it again. */
  async vacateTopic(topic: string): Promise<void> {
    const users = this.running.filter(({ block }) => block.plan?.topics.includes(topic));
    for (const job of users) await this.#endJob(job, { reason: "topic", topic });
  }

  /** Ends a job with Ctrl-C, and with a second one if the first does not end it. */
  async #endJob(job: Job, stop: Stop): Promise<void> {
    if (job.isRunning) job.rememberOutput();
    const waitForEnd = (): Promise<void> => this.#skipUntil(() => !job.isRunning, ENDLESS_S);

    // A job that is stopping has had its first Ctrl-C already.
    if (job.isRunning && !job.isStopping) await job.interrupt(stop);
    if (job.isRunning && job.isStopping) await waitForEnd();

    if (job.isRunning) await job.interrupt(stop);
    await waitForEnd();
  }

  // ---- running without a reader, as `steplog check` does ----

  /** Lets virtual time pass as fast as it can, until `isDone`, which gets the seconds that have passed. */
  async #skipUntil(isDone: (seconds: number) => boolean, secondsMax = Infinity): Promise<void> {
    const { run } = this;
    const { playing: wasPlaying, nowUs: fromUs } = run;

    await this.proceed();
    while (!run.isClosed && !run.problem) {
      const seconds = (run.nowUs - fromUs) / 1e6;
      if (seconds >= secondsMax || (run.isReadable && isDone(seconds))) break;

      run.pause();
      const { running } = this;
      for (const job of running) if (job.exceededLimit) await job.interrupt(job.exceededLimit);
      await run.skipUnseen(nextStepUs(running, fromUs, run.nowUs));
      await this.proceed();
    }

    if (run.nowUs === fromUs) return;
    // `skipUnseen` draws nothing, so a skip of no time draws the state that the run has reached.
    await run.skip(0);
    if (wasPlaying && !run.problem) run.play();
  }

  /** Lets time pass until the next block may start. A consumer or an endless program may then still be running. */
  async settle(job: Job): Promise<void> {
    await this.#skipUntil(() => isWaitOver(job));

    // Nobody will type the input that the job waits for.
    if (job instanceof ShellJob && job.awaitsReader) {
      await job.endInput();
      await this.#skipUntil(() => !job.isRunning || isStuck(job));
    }

    if (job.isRunning && isStuck(job)) {
      job.stall = job.block.client ? "labStuck" : "stuck";
      await this.#endJob(job, { reason: "end" });
    } else if (job.isRunning && job.consumer && this.#areAllBrokersDown) {
      // A later block may still start a broker. `finish` fails this consumer if it never receives anything.
      this.#startedWithoutBroker.add(job);
    }

    job.markSettled();
    await this.#letOtherConsumersReceive(job);
  }

  get #areAllBrokersDown(): boolean {
    const brokers = this.run.controls.nodes.filter(({ broker }) => broker);
    // Only a node that is down offers the command "start".
    return brokers.every(({ commands }) => commands.includes("start"));
  }

  /** Lets the consumers of earlier blocks, which run in the background, receive what the latest block has sent. */
  #letOtherConsumersReceive(latest: Job): Promise<void> {
    const consumers = this.running.filter((job) => job !== latest && job.consumer);
    const lackingOutput = consumers.filter(({ lacksOutput }) => lacksOutput);

    const hasHadEnoughTime = (job: Job, waitedS: number): boolean => {
      const { quietS: longWaitS, backgroundMinS, backgroundMaxS } = job.waits;
      if (waitedS >= backgroundMaxS) return true;
      // A consumer that has not yet printed its marked output gets the long wait.
      if (lackingOutput.includes(job)) return waitedS >= longWaitS && job.quietS >= longWaitS;
      return waitedS >= backgroundMinS && job.quietS >= BACKGROUND_QUIET_S;
    };

    return this.#skipUntil((waitedS) => consumers.every((job) => !job.isRunning || hasHadEnoughTime(job, waitedS)));
  }

  /** Ends a block after which no other will run. */
  async finish(job: Job): Promise<void> {
    const { finishS } = job.waits;
    // A consumer that waits for a number of records may have a timeout, and further commands may follow it.
    await this.#skipUntil(() => !job.isRunning || job.consumer !== "finite", finishS);

    if (job.isRunning && job.consumer === "finite") {
      // The consumer has not got its number of records, and no later block will send any.
      job.stall = "starved";
    } else if (job instanceof ShellJob && job.isRunning) {
      // The block may have gone on to its next command during that wait.
      await this.settle(job);
    } else {
      // A listing that has yet to fail or to print its marked output gets more time, because it may be in a long sleep.
      const hasMoreToShow = (): boolean => job.isRunning && (job.block.mustFail !== undefined || job.lacksOutput);
      await this.#skipUntil(() => !hasMoreToShow(), finishS - job.quietS);
    }

    if (this.#startedWithoutBroker.has(job) && !job.hasReceived) job.stall = "noBroker";
    await this.#endJob(job, { reason: job.consumer ? "end" : "endless" });
  }
}

/** Whether a running job is not expected to end. A consumer never counts as stuck, because it waits for records. */
function isStuck(job: Job): boolean {
  // The listing of a lab's client lasts as long as the lab's scenario.
  if (job.block.client) return job.ageS >= SCENARIO_S;
  return !job.consumer && job.quietS >= STUCK_S;
}

/** Whether more time is of no use to a job, so that `settle` stops waiting for it. */
function isWaitOver(job: Job): boolean {
  if (!job.isRunning || job.awaitsReader || isStuck(job)) return true;

  // An idle consumer or an endless program is left running in the background. But the wait goes on for a job that is
  // about to end, or that has more to do once time has passed.
  const staysInBackground = !job.waitsForTime && !job.isStopping && job.isIdleOrEndless;
  const hasReachedTimeLimit = job.ageS > SCENARIO_S;
  return staysInBackground || hasReachedTimeLimit;
}

/** How far to skip next, in a wait that began at `fromUs`. Steps are short just after a job has started. */
function nextStepUs(running: Job[], fromUs: number, nowUs: number): number {
  // A listing that floods the cluster must be stopped near its limit.
  if (running.some((job) => job instanceof ProgramJob && job.check.maySendForEver)) return STEP_US_MIN;

  const elapsedUs = nowUs - Math.max(fromUs, ...running.map(({ startUs }) => startUs));
  return Math.min(Math.max(STEP_US_MIN, Math.round(elapsedUs * STEP_SHARE)), STEP_US_MAX);
}
