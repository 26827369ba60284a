// Queues the lines that are typed or pasted into the console, until their terminal is ready to read them.
//
// Each line has a `kind`, such as "command", "record" or "output" (see transcript.ts). A terminal has a `state`: it is
// at its prompt ("ready"), runs a command ("busy"), runs a console producer that reads records ("producing"), or waits
// for the rest of a command whose line has ended in `\` ("continuing"). Terminals are identified by their index.

import type { TerminalView, UserAction } from "../engine/index.js";
import {
  endsInput,
  looksLikeCommand,
  readTranscript,
  recordOf,
  withoutInputPrompt,
  type PastedLine,
} from "./transcript.js";

/**
 * Where a line comes from:
 * - "reader": typed or pasted. If the line does not suit the terminal's state, the reader is asked what to do.
 * - "block": a page's code block. Nobody can be asked, so the queue decides.
 * - "urgent": sent at once, whatever the terminal's state.
 */
export type Origin = "reader" | "block" | "urgent";

interface Waiting extends PastedLine {
  terminal: number;
  origin: Origin;
}

/**
 * Why the first waiting line of a terminal is not sent:
 * - "running": a command or the file editor has not finished.
 * - "producer": the line looks like a command, but a console producer would send it as a record.
 * - "no-producer": the line is a record, but no producer is running.
 */
export type Obstacle = "running" | "producer" | "no-producer";

function obstacleOf({ origin, kind }: Waiting, { state, editing }: TerminalView): Obstacle | undefined {
  if (origin === "urgent") return undefined;
  // Output need not wait, because `textToEnter` drops it.
  if (kind === "output") return undefined;
  // The rest of a continued command may look like any kind of line.
  if (state === "continuing") return undefined;

  if (editing || state === "busy") return "running";
  if (state === "producing") return kind === "command" ? "producer" : undefined;
  // The terminal is at its prompt.
  return kind === "record" ? "no-producer" : undefined;
}

/**
 * What happens to the first line of a terminal. A line with an obstacle waits, except in a code block: there the next
 * command ends a producer, and a record without a producer is dropped.
 */
function decisionOn(first: Waiting, view: TerminalView): "send" | "wait" | "end-producer" | "drop" {
  const obstacle = obstacleOf(first, view);
  if (!obstacle) return "send";
  if (first.origin !== "block" || obstacle === "running") return "wait";
  return obstacle === "producer" ? "end-producer" : "drop";
}

function pastedLines(text: string, view: TerminalView, origin: Origin): PastedLine[] {
  if (origin === "urgent") return [{ line: text, kind: "input", hasPrompts: false }];
  return readTranscript(text, view.state === "producing");
}

/** What a terminal receives for a line, without a copied prompt. Undefined if the line is not entered. */
function textToEnter(pasted: PastedLine, { state }: TerminalView): string | undefined {
  const { line, kind, hasPrompts } = pasted;
  // After a line that ends in `\`, the next line continues the command, even if it looks like output or a key.
  if (state === "continuing") return hasPrompts ? withoutInputPrompt(line) : line;
  // A key such as Ctrl-C is not text, and output was never typed.
  if (endsInput(line) || kind === "output") return undefined;
  return kind === "record" ? recordOf(pasted) : line;
}

type TerminalAction = Extract<UserAction, { terminal: number }>;

export class LineQueue {
  #waiting: Waiting[] = [];
  /** How many lines of the reader's last paste were taken for output. */
  skipped = 0;

  /** The lines of one terminal. */
  of(terminal: number): string[] {
    return this.#waiting.filter((waiting) => waiting.terminal === terminal).map(({ line }) => line);
  }

  obstacle(terminal: number, view: TerminalView): Obstacle | undefined {
    const first = this.#first(terminal);
    return first && obstacleOf(first, view);
  }

  /**
   * Queues lines, normally at the end. Urgent lines go to the front. So do lines that the terminal can take now, if the
   * queue is blocked by a line that waits for the reader's decision.
   */
  add(terminal: number, view: TerminalView, text: string | PastedLine[], origin: Origin): void {
    const lines = typeof text === "string" ? pastedLines(text, view, origin) : text;
    const added = lines.map((line) => ({ ...line, terminal, origin }));
    this.skipped = 0;

    const obstacle = this.obstacle(terminal, view);
    const awaitsDecision = obstacle === "producer" || obstacle === "no-producer";
    const goesFirst = origin === "urgent" || (awaitsDecision && added.every((waiting) => !obstacleOf(waiting, view)));
    this.#waiting = goesFirst ? [...added, ...this.#waiting] : [...this.#waiting, ...added];
  }

  /** Removes the lines of a terminal, and returns them. */
  take(terminal: number): string[] {
    const lines = this.of(terminal);
    this.#waiting = this.#waiting.filter((waiting) => waiting.terminal !== terminal);
    return lines;
  }

  /** The records at the front of a terminal's queue, including a key such as Ctrl-C that ends them. */
  records(terminal: number): string[] {
    const typed = this.#waiting.filter((waiting) => waiting.terminal === terminal && waiting.kind !== "output");
    const firstOther = typed.findIndex(({ kind, line }) => kind !== "record" && !endsInput(line));
    const records = firstOther < 0 ? typed : typed.slice(0, firstOther);
    return records.map(({ line }) => line);
  }

  hasCommand(terminal: number): boolean {
    return this.#waiting.some((waiting) => waiting.terminal === terminal && looksLikeCommand(waiting));
  }

  /** Removes the lines of a terminal up to its next command. */
  skipToCommand(terminal: number): void {
    let first = this.#first(terminal);
    while (first && !looksLikeCommand(first)) {
      this.#remove(first);
      first = this.#first(terminal);
    }
  }

  /** Lets the first line of a terminal go to its producer, although it looks like a command. */
  release(terminal: number): void {
    const first = this.#first(terminal);
    if (first) first.origin = "urgent";
  }

  /** The next action that a terminal can take. */
  next(views: readonly TerminalView[]): TerminalAction | undefined {
    for (const [terminal, view] of views.entries()) {
      const action = this.#nextOf(terminal, view);
      if (action) return action;
    }
    return undefined;
  }

  /** Takes lines from the queue until one of them is an action, or must wait. */
  #nextOf(terminal: number, view: TerminalView): TerminalAction | undefined {
    const endOfInput = { kind: "signal", terminal, signal: "end-of-input" } as const;

    for (let first = this.#first(terminal); first; first = this.#first(terminal)) {
      const { line, origin } = first;
      const decision = decisionOn(first, view);
      if (decision === "wait") return undefined;
      // The command stays in the queue, and is entered once the producer has ended.
      if (decision === "end-producer") return endOfInput;

      this.#remove(first);
      // A key such as Ctrl-C ends the input of whatever is running.
      if (endsInput(line) && view.running) return endOfInput;
      if (decision === "drop") continue;

      const entered = textToEnter(first, view);
      if (entered !== undefined) return { kind: "console", terminal, line: entered };

      // The line is not entered. Unless it is a key or blank, it was taken for output, and the reader is told of that.
      if (origin === "reader" && !endsInput(line) && line.trim() !== "") this.skipped++;
    }
    return undefined;
  }

  #remove(waiting: Waiting): void {
    this.#waiting.splice(this.#waiting.indexOf(waiting), 1);
  }

  #first(terminal: number): Waiting | undefined {
    return this.#waiting.find((waiting) => waiting.terminal === terminal);
  }
}
