// Runs the code blocks of the host page in the console's terminals, and reports each block's output.

import type { TerminalView } from "../engine/index.js";
import type { StepConsole } from "./console.js";

/** `running` holds until the block's last command has ended. `prompt` is empty unless a tool waits for a line. */
export type BlockOutput = Omit<TerminalView, "state">;

export interface BlockListener {
  show(output: BlockOutput): void;
  /** The engine has refused a line, or time has stopped. */
  refused(message: string): void;
}

export interface BlockRun {
  /** A line for the tool that reads, or the one that closes the editor. */
  enter(line: string): void;
  stop(): void;
}

interface Block {
  listener: BlockListener;
  shown: BlockOutput;
  /** Until `clear` has run, the terminal has the lines of an earlier block. */
  commands: string | undefined;
  isStopping: boolean;
}

export class Blocks {
  /** By terminal. */
  readonly #running = new Map<number, Block>();
  /** The terminals that have only the output of blocks, so that clearing them removes nothing of the reader's. */
  readonly #used = new Set<number>();

  get isRunning(): boolean {
    return this.#running.size > 0;
  }

  /** Undefined if no terminal is free. The first is left to the reader. */
  start(console: StepConsole, commands: string, listener: BlockListener): BlockRun | undefined {
    const free = [...console.views.keys()].filter((id) => id > 0 && !this.#running.has(id) && console.isFree(id));
    const terminal = free.find((id) => this.#used.has(id) || console.views[id]?.lines.length === 0) ?? free.at(-1);
    if (terminal === undefined) return undefined;
    // No time passes before the first command of an empty terminal.
    const isEmpty = console.views[terminal]?.lines.length === 0;
    const shown = { lines: [], running: true, prompt: "", hasFailed: false };
    const block = { listener, shown, commands: isEmpty ? undefined : commands, isStopping: false };
    this.#running.set(terminal, block);
    this.#used.add(terminal);
    listener.show(block.shown);
    console.send(terminal, isEmpty ? commands : "clear", "block");
    const isCurrent = (): boolean => this.#running.get(terminal) === block;
    return {
      enter: (line) => void (isCurrent() && console.send(terminal, line, "urgent")),
      stop: () => {
        if (!isCurrent()) return;
        block.isStopping = true;
        console.discard(terminal);
        console.signal(terminal, "interrupt");
      },
    };
  }

  /** Call after the console has rendered. */
  update(console: StepConsole): void {
    for (const [terminal, block] of this.#running) {
      const [view, isPending] = [console.views[terminal], console.hasPending(terminal)];
      if (!view || (block.commands !== undefined && isPending)) continue;
      if (block.commands !== undefined && !block.isStopping) {
        console.send(terminal, block.commands, "block");
        block.commands = undefined;
        continue;
      }
      // The command may have started just after the reader pressed Stop.
      if (block.isStopping && view.running && !block.shown.lines.length) console.signal(terminal, "interrupt");
      const running = view.running || isPending || view.editing !== undefined;
      block.shown = { ...view, running, prompt: view.running && !isPending ? view.prompt : "" };
      block.listener.show(block.shown);
      if (!running) this.#running.delete(terminal);
    }
  }

  /** Each block keeps the output that it has. */
  end(problem = ""): void {
    for (const { listener, shown } of this.#running.values()) {
      listener.show({ lines: shown.lines, running: false, prompt: "", hasFailed: false });
      if (problem) listener.refused(problem);
    }
    this.#running.clear();
  }
}
