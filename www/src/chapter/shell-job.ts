// A block of commands in one of the console's terminals. It enters a line whenever the terminal reads one.
//
// The block's lines wait in a queue. The cluster calls `observe` and `proceed` in turn: `observe` reads the outcome of
// the latest command, and `proceed` enters the next line. The terminal's state says what it reads: a command ("ready"),
// the rest of an incomplete command ("continuing"), or a producer's records ("producing").
//
// A consumer is "finite" if it ends by itself, as with `--max-messages`, and otherwise "endless". Sample lines are the
// records that the plan offers to a producer for which the block has none.

import type { ConsumerOwner, PrintedLine, TerminalLine, TerminalView } from "../engine/index.js";
import { belongsTo } from "../messages/client-labels.js";
import { LineQueue } from "../run/line-queue.js";
import type { LiveRun } from "../run/live-run.js";
import { callsKafka, endsInput } from "../run/transcript.js";
import { textOf } from "./blocks.js";
import { patternsOf } from "./expected-output.js";
import { Job, withScrollback, type Runnable } from "./job.js";
import type { CommandOutcome, Outcome, Stop } from "./outcome.js";
import type { Commands } from "./plan/commands.js";
import { AWAIT_NODES } from "./plan/steps.js";

/** How much of its output the failure of a command quotes. */
const QUOTED_LINES_MAX = 4;
/** A `LineQueue` can serve several terminals. This job's queue has only one, at this index. */
const QUEUE_INDEX = 0;

/** What the commands have printed, without the echo of the reader's input and the console's own lines. */
function printedOf(lines: TerminalLine[]): PrintedLine[] {
  const printed = lines.filter(({ kind, isEcho }) => kind === "stderr" || (kind === "stdout" && !isEcho));
  return printed.map(({ kind, text }) => ({ text, isError: kind === "stderr" }));
}

export class ShellJob extends Job {
  readonly terminal: number;
  /** The sample lines that its producer is offered. Empty once the producer has had any line. */
  samples: string[];
  protected hasEnded = false;
  readonly #beforeLine: (line: string) => Promise<void>;
  /** The commands as the plan has completed them. Undefined if the reader has edited the block. */
  readonly #planned: Commands | undefined;
  readonly #queue = new LineQueue();
  /** What the block's text says about each command that has been entered. */
  readonly #enteredCommands: Pick<CommandOutcome, "line" | "text" | "isForKafka" | "records">[] = [];
  /** The same commands with their results. `read` adds the latest command, and keeps its entry up to date. */
  readonly #outcomes: CommandOutcome[] = [];
  /** How many characters of the block's text have been entered. */
  #enteredLength = 0;
  #view: TerminalView;
  #isViewStale = false;
  #printed: PrintedLine[] = [];
  /** Whether the current command has got Ctrl-C. Unlike `stop`, this is cleared when the next line is entered. */
  #isInterrupted = false;
  #hasSentSamples = false;

  /** The terminal must be empty. `beforeLine` makes the cluster ready for a command. */
  constructor(run: LiveRun, block: Runnable, terminal: number, beforeLine: (line: string) => Promise<void>) {
    super(run, block);
    this.terminal = terminal;
    this.#beforeLine = beforeLine;
    this.#view = run.session.terminal(terminal);
    this.#planned = textOf(block) === block.text ? block.plan?.commands : undefined;
    this.samples = block.plan?.commands?.offeredLines ?? [];
    this.#queue.add(QUEUE_INDEX, this.#view, this.#planned?.lines ?? textOf(block), "block");
  }

  /** The terminal's content. The job keeps these lines when the terminal goes to another block. */
  get view(): TerminalView {
    if (this.#isViewStale && this.run.isReadable) {
      this.#view = this.run.session.terminal(this.terminal);
      this.#isViewStale = false;
    }
    return this.#view;
  }

  get printed(): PrintedLine[] {
    if (this.isRunning && this.run.isReadable) this.#readPrinted();
    return this.#printed;
  }

  #readPrinted(): void {
    this.#printed = withScrollback(this.run.session.terminalScrollback(this.terminal), printedOf(this.view.lines));
  }

  /** The console's corrections, each with the records of the command that it replaces. */
  get corrections(): Map<string, string> {
    const corrections = new Map<string, string>();
    for (const { correction, records } of this.#outcomes) {
      if (correction) corrections.set(correction, [correction, ...records].join("\n"));
    }
    return corrections;
  }

  /** The outcome of the latest command. */
  get #current(): CommandOutcome | undefined {
    return this.#outcomes.at(-1);
  }

  get consumer(): Job["consumer"] {
    const consumer = this.#current?.consumer;
    return consumer && (consumer.isEndless ? "endless" : "finite");
  }

  get consumerOwner(): ConsumerOwner {
    return { terminal: this.terminal };
  }

  owns(client: string): boolean {
    return belongsTo(client, `terminal-${this.terminal}`);
  }

  get commandIndex(): number {
    return this.#outcomes.length - 1;
  }

  get recordsLeft(): number | undefined {
    return this.#current?.consumer?.recordsLeft;
  }

  get waitsForTime(): boolean {
    return this.#holdsUpNextCommand || (this.#current?.text === AWAIT_NODES && this.#current.isBusy);
  }

  /** Whether the block's next command is waiting for an endless consumer to be stopped. */
  get #holdsUpNextCommand(): boolean {
    return this.consumer === "endless" && !this.#isInterrupted && this.#queue.hasCommand(QUEUE_INDEX);
  }

  /** A producer has had all of the block's lines, or an editor is open. */
  get awaitsReader(): boolean {
    if (!this.isRunning || this.#current?.isBusy) return false;
    if (this.view.editing !== undefined) return true;
    return this.view.state === "producing" && this.#queue.of(QUEUE_INDEX).length === 0;
  }

  override get isStopping(): boolean {
    return this.#isInterrupted;
  }

  /**
   * A block's transcript can also show that its consumer is stopped: by a Ctrl-C, or by the consumer's closing line in
   * the marked output. A Ctrl-C counts only once the consumer has received records, which may come from a later block.
   */
  override get stopsBeforeNext(): boolean {
    const consumer = this.#current?.consumer;
    const showsCtrlC = this.hasReceived && this.#queue.of(QUEUE_INDEX).some(endsInput) && !this.lacksOutput;
    const showsClosingLine = patternsOf(this.block.expected?.text ?? "").includes(consumer?.closingLine ?? "");
    return super.stopsBeforeNext || (this.consumer === "endless" && (showsCtrlC || showsClosingLine));
  }

  protected get ownOutcome(): Outcome {
    const { leftOut, hasMistake, addresses, hasAddedWait, hasGivenLines, hasSampleLines = false } = this.#planned ?? {};
    const hasSamples = hasSampleLines || this.#hasSentSamples;
    return { commands: this.#outcomes, leftOut, hasMistake, addresses, hasAddedWait, hasGivenLines, hasSamples };
  }

  /** Updates the latest command's outcome. Returns the values whose change counts as progress. */
  protected read(): unknown[] {
    this.#updateCurrentOutcome();
    return [this.#enteredLength, this.#current?.sent, this.#current?.received];
  }

  #updateCurrentOutcome(): void {
    const entered = this.#enteredCommands.at(-1);
    if (entered === undefined || !this.isRunning) return;

    const result = this.run.session.lineOutcome(this.terminal);
    this.#isViewStale = true;
    // A command has hints and last lines only once it is no longer busy.
    const hintsAndLastLines = this.#hintsAndLastLines(result.isBusy ? [] : this.view.lines);
    this.#outcomes[this.#enteredCommands.length - 1] = { ...result, ...entered, ...hintsAndLastLines };
    if (result.consumer?.group) this.groups.add(result.consumer.group);
  }

  /** The hints of the terminal's latest command, and its last errors, or else the last lines of its output. */
  #hintsAndLastLines(lines: TerminalLine[]): Pick<CommandOutcome, "hints" | "lastLines"> {
    const sinceCommand = lines.slice(lines.findLastIndex(({ kind }) => kind === "command") + 1);
    const printed = printedOf(sinceCommand).filter(({ text }) => text.trim() !== "");
    const errors = printed.filter(({ isError }) => isError);
    return {
      hints: sinceCommand.filter(({ kind }) => kind === "hint").flatMap(({ message }) => message ?? []),
      lastLines: (errors.length > 0 ? errors : printed).slice(-QUOTED_LINES_MAX).map(({ text }) => text),
    };
  }

  /** Takes an action that is due, and resolves to whether there was one. Call `observe` first. */
  async proceed(): Promise<boolean> {
    if (this.#current?.isBusy) {
      // The block has a command after an endless consumer, so the consumer is stopped once it has had its time.
      const mustStopConsumer = this.#holdsUpNextCommand && this.isIdleOrEndless;
      if (mustStopConsumer) await this.interrupt({ reason: "nextCommand" });
      return mustStopConsumer;
    }

    const { view } = this;
    const action = this.#queue.next([view]);
    if (action?.kind === "console") {
      await this.#enter(action.line, view.state);
      return true;
    }
    if (action) {
      // The queue ends a command's input. A producer that has had no records gets the sample lines first.
      const lacksRecords = view.state === "producing" && this.#current?.records.every(endsInput);
      if (lacksRecords) await this.endInput();
      else await this.#signal("end-of-input");
      return true;
    }

    // The queue has nothing for the terminal. So a command that is still incomplete will never get its rest.
    if (view.state === "continuing") {
      await this.endInput();
      return true;
    }
    if (view.running || view.editing) return false;

    this.#readPrinted();
    this.hasEnded = true;
    return true;
  }

  /**
   * Advances `#enteredLength` past a line of the block's text, and returns the line's number, from 1. A line that is
   * not in the text, such as one that the reader has typed, gets the number of the previous one.
   */
  #advanceTo(line: string): number {
    const text = textOf(this.block);
    // The plan may have filled in an address, so the search is for the line as the author has written it.
    const written = this.#planned?.lines.find((planned) => planned.line === line)?.written ?? line;
    const offset = text.indexOf(written, this.#enteredLength);
    const lineNumber = text.slice(0, Math.max(offset, this.#enteredLength)).split("\n").length;

    if (offset >= 0) this.#enteredLength = offset + written.length;
    return lineNumber;
  }

  async #enter(line: string, state: TerminalView["state"]): Promise<void> {
    const lineNumber = this.#advanceTo(line);
    if (state !== "producing") await this.#beforeLine(line);

    // From here on, the terminal's outcome is that of the new line.
    if (state === "ready")
      this.#enteredCommands.push({
        line: lineNumber,
        text: line,
        isForKafka: callsKafka(line),
        records: this.#queue.records(QUEUE_INDEX),
      });

    // Each line restarts the times by which `Job` decides that a block is idle or endless.
    this.startUs = this.run.nowUs;
    this.progressUs = this.run.nowUs;
    this.workS = 0;
    this.#isInterrupted = false;
    await this.run.apply({ kind: "console", terminal: this.terminal, line });
  }

  #signal(signal: "interrupt" | "end-of-input"): Promise<void> {
    return this.run.apply({ kind: "signal", terminal: this.terminal, signal });
  }

  /** Queues the reader's line for a producer, or the line that closes the editor. */
  type(line: string): void {
    this.samples = [];
    this.#queue.add(QUEUE_INDEX, this.view, line, "urgent");
  }

  async sendSamples(): Promise<void> {
    const line = this.samples.join("\n");
    this.samples = [];
    this.#hasSentSamples = true;
    await this.run.apply({ kind: "console", terminal: this.terminal, line });
  }

  /** Ends the input of a command that waits for it, since nobody will type anything more. */
  async endInput(): Promise<void> {
    if (this.view.state === "producing") {
      if (this.samples.length > 0) await this.sendSamples();
      return this.#signal("end-of-input");
    }

    this.stall = "needsInput";
    await this.interrupt({ reason: "end" });
  }

  async interrupt(stop: Stop): Promise<void> {
    // The queued lines are dropped: those before the next command if that is to run, and otherwise all of them.
    if (stop.reason === "nextCommand") this.#queue.skipToCommand(QUEUE_INDEX);
    else this.#queue.take(QUEUE_INDEX);

    // A consumer with a limit has failed if a later block stops it before it has reached that limit.
    const isForLaterBlock = ["room", "group", "topic"].includes(stop.reason);
    if (this.consumer === "finite" && isForLaterBlock) this.stall = "starved";
    this.stop = stop;
    this.#isInterrupted = true;

    // Ctrl-D lets a producer send the lines that it still has. The reader's own stop is always Ctrl-C.
    const letsProducerFinish = this.view.state === "producing" && stop.reason !== "reader";
    await this.#signal(letsProducerFinish ? "end-of-input" : "interrupt");
  }
}
