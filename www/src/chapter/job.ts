// A job is a block that has been started. This base class tracks its progress and its output, from which the runner
// decides how long to wait for it. `ShellJob` runs a block of commands, and `ProgramJob` a Java listing.
//
// A job is quiet while it prints, sends and receives nothing, and a pause is a stretch of time in which it is quiet.
// Marked output is the code block that the author has marked as the block's expected output. All times are virtual.

import type { ConsumerOwner, PrintedLine, ScrolledLines } from "../engine/index.js";
import { verdictMessages } from "../messages/verdict.js";
import type { LiveRun } from "../run/live-run.js";
import type { Block, Fence } from "./blocks.js";
import { beforeInterrupt, isExpected } from "./expected-output.js";
import { BACKGROUND_QUIET_S, CONSUMER_QUIET_S, WAITS, type Waits } from "./limits.js";
import type { Departures, Outcome, Stop } from "./outcome.js";
import type { BlockPlan } from "./plan/plan.js";
import type { Supply } from "./supply.js";

/** A block with its plan, or a hidden set-up. */
export type Runnable = Fence & Partial<Block> & { plan?: BlockPlan & Departures };

/** A run on native processes has these methods too. */
export interface ChapterRun extends LiveRun {
  /** The same block's job in the simulator. */
  simulated?(job: Job): Job | undefined;
  /** Replaces the default waits. */
  waitsFor?(job: Job): Waits;
}

/** The lines that have scrolled away, a note on any that were dropped, and then the lines that are still shown. */
export function withScrollback({ lines, omitted }: ScrolledLines, shown: PrintedLine[]): PrintedLine[] {
  if (omitted === 0) return lines.concat(shown);
  return lines.concat({ text: verdictMessages.en.omitted(omitted), isError: false }, shown);
}

export abstract class Job {
  readonly run: ChapterRun;
  readonly block: Runnable;
  /** Why it has got Ctrl-C, if it has. */
  stop: Stop | undefined;
  /** Why it could not go on, such as missing input. */
  stall: Outcome["stall"];
  /** An error of its lab, its set-up or the simulator. */
  obstacle: Outcome["obstacle"];
  /** When the block was started. */
  readonly beginUs: number;
  /** When its program or its latest command started. */
  startUs: number;
  /** How long it has been at work since `startUs`. Each pause counts for at most `CONSUMER_QUIET_S`. */
  workS = 0;
  /** When it last printed, sent or received something. */
  progressUs: number;
  /** The groups of its consumers, also after those have ended. */
  readonly groups = new Set<string>();
  /** The sample records that its consumers have got while they ran. */
  readonly supplies: Supply[] = [];
  /** Its state when the runner stopped waiting for it, and went on to the next block. */
  settled: { longestPauseS: number; isEndless: boolean; hasReceived: boolean } | undefined;
  /** The longest pause after which it has resumed or ended by itself. */
  #longestPauseS = 0;
  /** What `read` has last returned, as one string. It changes whenever the job does any work. */
  #progress = "";
  /** What it had printed at earlier moments. The key is `#progress`, so that no state is saved twice. */
  readonly #earlierOutputs = new Map<string, PrintedLine[]>();

  constructor(run: LiveRun, block: Runnable) {
    this.run = run;
    this.block = block;
    this.beginUs = run.nowUs;
    this.startUs = run.nowUs;
    this.progressUs = run.nowUs;
  }

  protected abstract get hasEnded(): boolean;

  /** If it is consuming: "endless" if it runs until Ctrl-C, as far as is known, and "finite" if it has a limit. */
  abstract get consumer(): "endless" | "finite" | undefined;

  /** How the engine identifies what runs its consumers. */
  abstract get consumerOwner(): ConsumerOwner;

  /** Whether it has created the client with this name. */
  abstract owns(client: string): boolean;

  /** Which of its commands is running, from 0. A listing counts as one command. */
  abstract get commandIndex(): number;

  /** How many more records its consumer asks for, if it ends after a number of them. */
  abstract get recordsLeft(): number | undefined;

  /** Whether it only waits for time to pass, so that the page may skip the time in which nothing happens. */
  abstract get waitsForTime(): boolean;

  /** All that it has printed. */
  abstract get printed(): PrintedLine[];

  /** The part of `outcome` that the subclass knows. */
  protected abstract get ownOutcome(): Outcome;

  /** Reads the engine's state, and returns values that change when it does any work. */
  protected abstract read(): unknown[];

  /** Sends it Ctrl-C. A second call kills it. */
  abstract interrupt(stop: Stop): Promise<void>;

  get isRunning(): boolean {
    return !this.hasEnded && !this.obstacle && !this.run.isClosed;
  }

  /** Whether it has been told to end. */
  get isStopping(): boolean {
    return this.stop !== undefined;
  }

  /**
   * Whether the chapter stops it before the next block: by markup, or by marked output that it has printed up to `^C`.
   */
  get stopsBeforeNext(): boolean {
    const shown = beforeInterrupt(this.block.expected?.text ?? "");
    return this.block.stops === true || (shown !== undefined && isExpected(this.printed, shown));
  }

  /** The limit that it has exceeded. It is then stopped, unless a reader is watching it. */
  get exceededLimit(): Stop | undefined {
    return undefined;
  }

  /** Whether it does nothing until the reader types something. */
  abstract get awaitsReader(): boolean;

  get hasReceived(): boolean {
    const { received, commands } = this.ownOutcome;
    return Boolean(received ?? commands?.at(-1)?.received);
  }

  /** Whether it has sent records, and has not been quiet for long since. */
  get isSending(): boolean {
    const { program, commands } = this.ownOutcome;
    return Boolean(program?.sends ?? commands?.at(-1)?.sent) && this.quietS < BACKGROUND_QUIET_S;
  }

  get ageS(): number {
    return (this.run.nowUs - this.startUs) / 1e6;
  }

  get quietS(): number {
    return (this.run.nowUs - this.progressUs) / 1e6;
  }

  get waits(): Waits {
    return this.run.waitsFor?.(this) ?? WAITS;
  }

  /** Whether a reader would stop waiting for it: it is a consumer that has long been quiet, or it counts as endless. */
  get isIdleOrEndless(): boolean {
    const { endlessS, quietS } = this.waits;
    return this.workS >= endlessS || (this.consumer !== undefined && this.quietS >= quietS);
  }

  /** Whether it has not yet printed its marked output. */
  get lacksOutput(): boolean {
    const { expected } = this.block;
    return expected !== undefined && !this.#outputs.some((printed) => isExpected(printed, expected.text));
  }

  get #outputs(): PrintedLine[][] {
    return [...this.#earlierOutputs.values(), this.printed];
  }

  /** What has happened to it. This includes its outputs only once it has ended. */
  get outcome(): Outcome {
    const { stop, stall, obstacle, supplies } = this;
    const outputs = this.block.expected && !this.isRunning ? this.#outputs : [];
    const { plan, text } = this.block;
    const readsSamples = supplies.length > 0 || plan?.readsOnlySamples === true;
    // No transaction has written the sample records.
    const lacksTransactions = readsSamples && text.includes("read_committed");
    const supplied = { supplies, readsSamples, lacksTransactions, deletedTopics: plan?.deletedTopics };
    const departures = { missedStep: plan?.missedStep, isSupplied: plan?.isSupplied };
    return { ...this.ownOutcome, ...supplied, ...departures, stop, stall, obstacle, outputs };
  }

  /** Updates the job from the engine. Call this after each move of the run. */
  observe(): void {
    if (!this.run.isReadable) return;

    const progress = this.read().join();
    if (progress !== this.#progress) {
      this.#notePause();
      this.workS += Math.min(this.quietS, CONSUMER_QUIET_S);
      this.progressUs = this.run.nowUs;
    }
    this.#progress = progress;

    if (this.isRunning) this.obstacle = this.run.problem;
  }

  #notePause(): void {
    if (!this.isStopping) this.#longestPauseS = Math.max(this.#longestPauseS, this.quietS);
  }

  /** Sets `settled`. Only the first call has an effect on it. */
  markSettled(): void {
    if (this.hasEnded) this.#notePause();
    const isEndless = this.isRunning && this.workS >= WAITS.endlessS;
    this.settled ??= { longestPauseS: this.#longestPauseS, isEndless, hasReceived: this.hasReceived };
  }

  /**
   * Saves what it has printed so far. A consumer's marked output may show this moment, although later blocks make the
   * consumer print more.
   */
  rememberOutput(): void {
    if (this.block.expected?.text.trim()) this.#earlierOutputs.set(this.#progress, this.printed);
  }
}
