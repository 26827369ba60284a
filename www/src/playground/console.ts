// <step-console>: the playground's terminals. The engine runs the commands and holds their output, so a rewind also
// rewinds the terminals. This element adds the input field, with history and completion, and queues the entered lines.
//
// An entered line passes through three states:
//
// 1. It is "queued" until its terminal can read it (run/line-queue.ts). If it cannot be sent, for example because a
//    command is still running, the console shows it as "held", with buttons that let the reader decide.
// 2. It is "in flight": the console has raised it as an `apply` command. Only one line is in flight at a time.
// 3. It has "arrived": the run has applied it, which changes the property `actions`.
//
// Each queued line has an origin: "reader" for ordinary input, or "urgent" for the line that closes the file editor.

import { LitElement, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, query, state } from "lit/decorators.js";

import { customElement } from "../dom/custom-element.js";
import { shared } from "../dom/theme.js";
import type { Position, Session, TerminalView } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { LineQueue, type Origin } from "../run/line-queue.js";
import { command } from "../views/commands.js";
import { consoleStyles } from "./console.css.js";
import { fileEditor, fileEditorStyles } from "./file-editor.js";
import { terminalLines, terminalStyles } from "./terminal-lines.js";

/** The number of terminals that the engine has. */
const TERMINALS_MAX = 8;
const BOOTSTRAP = "--bootstrap-server localhost:9092";
/** Within this distance of the end, the view follows new output. */
const FOLLOW_PX = 24;
/** Matches a command that continues on the next line: with `\` in a shell, or `^` on Windows. */
const CONTINUED = /[\\^]\s*$/;
/** The key code that Safari reports while an input method composes. */
const COMPOSING_KEY_CODE = 229;

type Signal = "interrupt" | "end-of-input";

function commonPrefix(texts: string[]): string {
  let prefix = texts[0] ?? "";
  for (const text of texts) {
    while (!text.startsWith(prefix)) prefix = prefix.slice(0, -1);
  }
  return prefix;
}

@customElement("step-console")
export class StepConsole extends LitElement {
  @property({ attribute: false }) session!: Session;
  @property({ attribute: false }) position!: Position;
  /** The number of actions applied to the run. When it changes, the line in flight has arrived. */
  @property({ attribute: false }) actions = 0;
  /** The commands that the experiment suggests. If there are none, examples for `topic` are shown. */
  @property({ attribute: false }) suggested: string[] = [];
  /** Shows the output, and takes no input. */
  @property({ attribute: false }) readOnly = false;
  @property() topic = "";
  @property() language: Language = "en";
  /** The index of the terminal that is shown. */
  @state() private selected = 0;
  /** How many terminals have a tab. */
  @state() private tabCount = 1;
  /** The completions that Tab has found, if there are several. */
  @state() private candidates: string[] = [];
  /** How many lines of the last paste were not entered, because they look like output. */
  @state() private skipped = 0;
  @query(".entry textarea") private field!: HTMLTextAreaElement;
  @query(".screen") private screen!: HTMLElement | null;
  /** What each of the engine's terminals shows, by its index. */
  #views: TerminalView[] = [];
  #queue = new LineQueue();
  /** The line in flight to the engine: its terminal, and the value of `actions` when it was sent. */
  #inFlight: { terminal: number; actionsWhenSent: number } | undefined;
  /** The lines that the reader has entered, oldest first. */
  readonly #history: string[] = [];
  /** The index of the history's entry that is in the field. One past the last entry stands for an empty field. */
  #historyIndex = 0;
  /** Whether the screen stays scrolled to its end. It does until the reader scrolls up. */
  #followsOutput = true;
  /** The file editor that the previous render showed. An editor takes the focus only once, when it opens. */
  #previousEditor: HTMLElement | null = null;

  static override styles = [shared, terminalStyles, consoleStyles, fileEditorStyles];

  protected override willUpdate(changed: PropertyValues): void {
    if (changed.has("session")) {
      this.selected = 0;
      this.tabCount = 1;
      this.discardWaiting();
    }
    if (changed.has("position") || changed.has("session")) this.#readTerminals();
  }

  /** Reads what the terminals show at the run's position, and notes whether the line in flight has arrived. */
  #readTerminals(): void {
    // Every terminal with output gets a tab, also after a link has been opened.
    this.#views = Array.from({ length: TERMINALS_MAX }, (_, id) => this.session.terminal(id));
    const lastUsed = this.#views.findLastIndex(({ lines }) => lines.length > 0);
    this.tabCount = Math.max(this.tabCount, lastUsed + 1);

    const hasLineArrived = this.#inFlight !== undefined && this.#inFlight.actionsWhenSent !== this.actions;
    if (hasLineArrived) this.#inFlight = undefined;
  }

  protected override updated(): void {
    if (this.screen && this.#followsOutput) this.screen.scrollTop = this.screen.scrollHeight;
    this.#focusNewEditor();
    this.#sendNextLine();
  }

  /** Moves the focus to a file editor that has just opened, provided that the input field has the focus. */
  #focusNewEditor(): void {
    const editor = this.renderRoot.querySelector<HTMLElement>(".file-editor textarea");
    const hasFieldFocus = this.shadowRoot?.activeElement === this.field;
    if (editor !== this.#previousEditor && hasFieldFocus) editor?.focus({ preventScroll: true });
    this.#previousEditor = editor;
  }

  /** Whether a line for this terminal is queued or in flight. */
  #hasPending(terminal: number): boolean {
    return this.#inFlight?.terminal === terminal || this.#queue.of(terminal).length > 0;
  }

  /** Queues the lines of a text. Each is sent once the terminal reads. */
  #enqueue(terminal: number, text: string, origin: Origin): void {
    const view = this.#views[terminal];
    if (view) this.#queue.add(terminal, view, text, origin);
    this.#sendNextLine();
    this.requestUpdate();
  }

  /** Runs commands in an idle terminal, and shows that terminal. Returns false if there is none. */
  runInFreeTerminal(commands: string): boolean {
    const terminal = this.#freeTerminal;
    if (terminal === undefined) return false;

    this.selected = terminal;
    this.tabCount = Math.max(this.tabCount, terminal + 1);
    this.#followsOutput = true;
    this.#enqueue(terminal, commands, "reader");
    return true;
  }

  /** Whether the terminal is at its prompt. */
  #isIdle(terminal: number): boolean {
    const view = this.#views[terminal];
    return view?.state === "ready" && !view.editing;
  }

  /** An idle terminal without pending lines. The selected one is preferred. */
  get #freeTerminal(): number | undefined {
    const terminals = [this.selected, ...this.#views.keys()];
    return terminals.find((terminal) => this.#isIdle(terminal) && !this.#hasPending(terminal));
  }

  #discardQueued(terminal: number): void {
    this.#queue.take(terminal);
    this.requestUpdate();
  }

  /** Drops all queued lines, and stops waiting for the one in flight. The playground calls this after an error. */
  discardWaiting(): void {
    this.#queue = new LineQueue();
    this.#inFlight = undefined;
  }

  override render(): TemplateResult {
    const text = playgroundMessages[this.language].console;
    const { running = false, prompt = "", lines = [], editing } = this.#views[this.selected] ?? {};
    const status = this.candidates.join("  ") || (this.skipped > 0 ? text.skipped(this.skipped) : "");

    const showsWelcome = !this.readOnly && (lines.length === 0 || this.suggested.length > 0);
    const canAddTerminal = this.tabCount < TERMINALS_MAX && !this.readOnly;

    const terminalButtons = this.#views
      .slice(0, this.tabCount)
      .map(
        (view, id) =>
          html`<button aria-pressed=${id === this.selected} @click=${() => this.#select(id)}>
            ${text.terminal(id + 1)}${view.running ? html`<i title=${text.running}></i>` : nothing}
          </button>`,
      );
    const addButton = html`<button aria-label=${text.newTerminal} @click=${() => this.#addAndSelectTerminal()}>
      +
    </button>`;
    const interruptButton = html`<button class="interrupt" @click=${() => this.#pressKey("interrupt")}>Ctrl-C</button>`;

    return html`<div class="terminals">
        ${terminalButtons} ${canAddTerminal ? addButton : nothing}
        ${running && !this.readOnly ? interruptButton : nothing}
      </div>
      <div class="screen" @click=${this.#focusField} @scroll=${this.#scrolled}>
        ${showsWelcome ? this.#welcome() : nothing}
        <div class=${this.readOnly ? "read-only" : ""} role="log" aria-label=${text.output}>
          ${terminalLines(lines, this.language, this.#runOffer)}
        </div>
        ${editing && !this.readOnly ? fileEditor(editing, this.language, this.#closeEditor) : nothing}
        ${editing ? nothing : this.#heldLines()}
        <label class="entry">
          <span aria-hidden="true">${prompt.trim()}</span>
          <textarea
            rows="1"
            ?disabled=${this.readOnly}
            aria-label=${running ? text.input : text.command}
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            enterkeyhint="send"
            @keydown=${this.#keydown}
            @input=${this.#edited}
          ></textarea>
        </label>
        <p class="candidates" role="status">${status}</p>
      </div>`;
  }

  /** Draws the lines that cannot be sent yet, with the reason and what the reader can do about it. */
  #heldLines(): unknown {
    const text = playgroundMessages[this.language].console;
    const terminal = this.selected;
    const view = this.#views[this.selected];
    const lines = this.#queue.of(terminal);
    const obstacle = view && this.#queue.obstacle(terminal, view);
    if (!obstacle || lines.every((line) => line.trim() === "")) return nothing;

    const button = (label: string, act: () => void): TemplateResult => html`<button @click=${act}>${label}</button>`;
    // A record without a producer would be held in another terminal too.
    const canMove = obstacle !== "no-producer" && this.#freeTerminal !== undefined;
    const move = (): void => {
      this.runInFreeTerminal(this.#queue.take(terminal).join("\n"));
    };
    const sendAsRecord = (): void => {
      this.#queue.release(terminal);
      this.#sendNextLine();
    };

    return html`<div class="held" role="status">
      <pre>${lines.join("\n")}</pre>
      <p>${text.held[obstacle]}</p>
      ${canMove ? button(text.runInNew, move) : nothing}
      ${obstacle === "producer" ? button(text.sendAsRecord, sendAsRecord) : nothing}
      ${button(text.discard, () => this.#discardQueued(terminal))}
    </div>`;
  }

  /** Runs a command that the output has offered. If this terminal is busy, a free one is preferred. */
  readonly #runOffer = (line: string): void => {
    this.#remember(line);
    if (this.#views[this.selected]?.running) {
      const hasStartedElsewhere = this.runInFreeTerminal(line);
      if (hasStartedElsewhere) return;
    }
    this.#enqueue(this.selected, line, "reader");
  };

  /** Closes the file editor with the line that saves its text, or with an empty line. The field gets the focus back. */
  readonly #closeEditor = (line: string): void => {
    this.#enqueue(this.selected, line, "urgent");
    this.#select(this.selected);
  };

  #welcome(): TemplateResult {
    const text = playgroundMessages[this.language].console;
    const topic = `--topic ${this.topic || "orders"}`;
    const examples = [
      `kafka-topics.sh ${BOOTSTRAP} ${this.topic ? "--describe" : `--create ${topic}`}`,
      `kafka-console-producer.sh ${BOOTSTRAP} ${topic}`,
      `kafka-console-consumer.sh ${BOOTSTRAP} ${topic} --from-beginning`,
      "help",
    ];
    const lines = this.suggested.length > 0 ? this.suggested : examples;

    return html`<div class="welcome">
      <p>${text.welcome}</p>
      ${lines.map((line) => html`<button @click=${() => this.#enter(line)}>${line}</button>`)}
    </div>`;
  }

  #addAndSelectTerminal(): void {
    this.tabCount++;
    this.#select(this.tabCount - 1);
  }

  #select(terminal: number): void {
    this.selected = terminal;
    this.#followsOutput = true;
    this.field.focus({ preventScroll: true });
  }

  readonly #focusField = ({ target }: Event): void => {
    const isInEditor = target instanceof Element && target.closest(".file-editor label");
    if (!isInEditor && !getSelection()?.toString()) this.field.focus({ preventScroll: true });
  };

  readonly #scrolled = (): void => {
    const { scrollHeight = 0, scrollTop = 0, clientHeight = 0 } = this.screen ?? {};
    this.#followsOutput = scrollHeight - scrollTop - clientHeight < FOLLOW_PX;
  };

  /** Fits the field's height to its text, and hides the completions. */
  readonly #edited = (): void => {
    const { style } = this.field;
    style.height = "auto";
    style.height = `${this.field.scrollHeight}px`;
    this.candidates = [];
    this.#followsOutput = true;
  };

  #setField(value: string): void {
    this.field.value = value;
    this.#edited();
  }

  readonly #keydown = (event: KeyboardEvent): void => {
    // Enter and the arrow keys belong to the input method while it composes.
    if (event.isComposing || event.keyCode === COMPOSING_KEY_CODE) return;

    const { value, selectionStart, selectionEnd } = this.field;
    const key = event.ctrlKey ? `Ctrl-${event.key.toLowerCase()}` : event.key;
    // At the shell's prompt the field holds a command. While a command runs, it holds that command's input.
    const isCommand = !this.#views[this.selected]?.running;
    const addsLine = event.shiftKey || (isCommand && CONTINUED.test(value));
    const hasSelection = (): boolean => selectionStart !== selectionEnd || Boolean(getSelection()?.toString());
    // In an empty field Tab moves the focus, so that the keyboard is not trapped.
    const canComplete = !event.shiftKey && isCommand && value.trim() !== "";
    const isOnFirstLine = !value.slice(0, selectionStart).includes("\n");
    const isOnLastLine = !value.slice(selectionEnd).includes("\n");

    if (key === "Enter" && !addsLine) this.#enter(value);
    else if (key === "Ctrl-c" && !hasSelection()) this.#pressKey("interrupt");
    else if (key === "Ctrl-d" && value === "") this.#pressKey("end-of-input");
    else if (key === "Tab" && canComplete) this.#complete(value);
    else if (key === "ArrowUp" && isOnFirstLine) this.#recall(-1);
    else if (key === "ArrowDown" && isOnLastLine) this.#recall(1);
    else return;
    event.preventDefault();
  };

  /** Puts the previous (-1) or next (1) entry of the history into the field. */
  #recall(direction: number): void {
    this.#historyIndex = Math.max(0, Math.min(this.#history.length, this.#historyIndex + direction));
    this.#setField(this.#history[this.#historyIndex] ?? "");
  }

  /** Completes the line's last word as far as all candidates agree, and lists them if there are several. */
  #complete(line: string): void {
    const candidates = this.session.complete(line);
    if (candidates.length === 0) return;

    const prefix = commonPrefix(candidates);
    const wordStart = line.search(/\S*$/);
    const typedLength = line.length - wordStart;
    // A directory gets no space after it, because its path can continue.
    const isWordComplete = candidates.length === 1 && !prefix.endsWith("/");
    if (prefix.length >= typedLength) this.#setField(line.slice(0, wordStart) + prefix + (isWordComplete ? " " : ""));

    // This comes last, because `#setField` clears the candidates.
    if (candidates.length > 1) this.candidates = candidates;
  }

  #remember(text: string): void {
    if (text.trim() !== "" && this.#history.at(-1) !== text) this.#history.push(text);
    this.#historyIndex = this.#history.length;
  }

  #enter(text: string): void {
    this.#remember(text);
    this.#setField("");
    this.#enqueue(this.selected, text, "reader");
  }

  /** Sends the next queued line that a terminal can take. Only one line is in flight at a time. */
  #sendNextLine(): void {
    const action = this.#inFlight ? undefined : this.#queue.next(this.#views);
    this.skipped = this.#queue.skipped;
    if (!action) return;
    this.#inFlight = { terminal: action.terminal, actionsWhenSent: this.actions };
    command(this, { do: "apply", action });
  }

  /** Handles Ctrl-C or Ctrl-D. At a prompt, the key only clears the field. */
  #pressKey(signal: Signal): void {
    this.#setField("");
    this.field.focus({ preventScroll: true });

    const terminal = this.selected;
    if (!this.#isIdle(terminal)) command(this, { do: "apply", action: { kind: "signal", terminal, signal } });
  }
}
