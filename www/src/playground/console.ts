// The console: terminals whose output is the engine's state at the position, and a line editor with history.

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

/** As many as the engine has. */
const TERMINALS_MAX = 8;
const BOOTSTRAP = "--bootstrap-server localhost:9092";
/** Within this distance of the end, the view follows new output. */
const FOLLOW_PX = 24;
const CONTINUED = /[\\^]\s*$/;

type Signal = "interrupt" | "end-of-input";

@customElement("step-console")
export class StepConsole extends LitElement {
  @property({ attribute: false }) session!: Session;
  @property({ attribute: false }) position!: Position;
  /** Counts the applied actions. A waiting line is sent once the previous one has been taken. */
  @property({ attribute: false }) actions = 0;
  /** The commands that the file suggests. Without any, they are made for `topic`. */
  @property({ attribute: false }) suggested: string[] = [];
  /** Shows the output, and takes no input. */
  @property({ attribute: false }) readOnly = false;
  @property() topic = "";
  @property() language: Language = "en";
  @state() private selected = 0;
  @state() private count = 1;
  @state() private candidates: string[] = [];
  @state() private skipped = 0;
  @query(".entry textarea") private field!: HTMLTextAreaElement;
  @query(".screen") private screen!: HTMLElement | null;
  #views: TerminalView[] = [];
  #waiting = new LineQueue();
  /** The line that is on its way, with the number of actions before it. */
  #sent: { terminal: number; actions: number } | undefined;
  readonly #history: string[] = [];
  #recalled = 0;
  #follows = true;
  /** It takes the focus once, when it opens. */
  #editor: HTMLElement | null = null;

  static override styles = [shared, terminalStyles, consoleStyles, fileEditorStyles];

  protected override willUpdate(changed: PropertyValues): void {
    if (changed.has("session"))
      [this.selected, this.count, this.#waiting, this.#sent] = [0, 1, new LineQueue(), undefined];
    if (!changed.has("position") && !changed.has("session")) return;
    this.#views = Array.from({ length: TERMINALS_MAX }, (_, id) => this.session.terminal(id));
    this.count = Math.max(this.count, this.#views.findLastIndex(({ lines }) => lines.length > 0) + 1);
    if (this.#sent?.actions !== this.actions) this.#sent = undefined;
  }

  protected override updated(): void {
    if (this.screen && this.#follows) this.screen.scrollTop = this.screen.scrollHeight;
    const editor = this.renderRoot.querySelector<HTMLElement>(".file-editor textarea");
    if (editor !== this.#editor && this.shadowRoot?.activeElement === this.field)
      editor?.focus({ preventScroll: true });
    this.#editor = editor;
    this.#sendWaiting();
  }

  /** Whether a line for this terminal waits, or may be on its way to the engine. */
  #hasPending(terminal: number): boolean {
    return this.#sent?.terminal === terminal || this.#waiting.of(terminal).length > 0;
  }

  /** Each line is sent once the terminal reads. */
  #send(terminal: number, text: string, origin: Origin): void {
    const view = this.#views[terminal];
    if (view) this.#waiting.add(terminal, view, text, origin);
    this.#sendWaiting();
    this.requestUpdate();
  }

  /** Runs commands in a terminal that has nothing to do, and shows it. False if there is none. */
  runInFreeTerminal(commands: string): boolean {
    const terminal = this.#freeTerminal;
    if (terminal === undefined) return false;
    [this.selected, this.count, this.#follows] = [terminal, Math.max(this.count, terminal + 1), true];
    this.#send(terminal, commands, "reader");
    return true;
  }

  #isFree(terminal: number): boolean {
    return this.#views[terminal]?.state === "ready" && !this.#views[terminal].editing && !this.#hasPending(terminal);
  }

  get #freeTerminal(): number | undefined {
    return [this.selected, ...this.#views.keys()].find((id) => this.#isFree(id));
  }

  #discard(terminal: number): void {
    this.#waiting.take(terminal);
    this.requestUpdate();
  }

  #signal(terminal: number, signal: Signal): void {
    if (this.#views[terminal]?.state !== "ready" || this.#views[terminal].editing)
      command(this, { do: "apply", action: { kind: "signal", terminal, signal } });
  }

  /** The engine refused a line, so those after it are dropped. */
  discardWaiting(): void {
    this.#waiting = new LineQueue();
    this.#sent = undefined;
  }

  override render(): TemplateResult {
    const text = playgroundMessages[this.language].console;
    const { running = false, prompt = "", lines = [], editing } = this.#views[this.selected] ?? {};
    const status = this.candidates.join("  ") || (this.skipped > 0 ? text.skipped(this.skipped) : "");
    return html`<div class="terminals">
        ${this.#views
          .slice(0, this.count)
          .map(
            (view, id) =>
              html`<button aria-pressed=${id === this.selected} @click=${() => this.#select(id)}>
                ${text.terminal(id + 1)}${view.running ? html`<i title=${text.running}></i>` : nothing}
              </button>`,
          )}
        ${
          this.count < TERMINALS_MAX && !this.readOnly
            ? html`<button aria-label=${text.newTerminal} @click=${() => this.#select(this.count++)}>+</button>`
            : nothing
        }
        ${running && !this.readOnly ? html`<button class="interrupt" @click=${() => this.#pressKey("interrupt")}>Ctrl-C</button>` : nothing}
      </div>
      <div class="screen" @click=${this.#focusField} @scroll=${this.#scrolled}>
        ${!this.readOnly && (lines.length === 0 || this.suggested.length > 0) ? this.#welcome() : nothing}
        <div class=${this.readOnly ? "read-only" : ""} role="log" aria-label=${text.output}>
          ${terminalLines(lines, this.language, this.#runOffer)}
        </div>
        ${editing && !this.readOnly ? fileEditor(editing, this.language, this.#closeEditor) : nothing}
        ${editing ? nothing : this.#waitingLines()}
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

  #waitingLines(): unknown {
    const text = playgroundMessages[this.language].console;
    const terminal = this.selected;
    const view = this.#views[this.selected];
    const lines = this.#waiting.of(terminal);
    const obstacle = view && this.#waiting.obstacle(terminal, view);
    if (!obstacle || lines.every((line) => line.trim() === "")) return nothing;
    const button = (label: string, act: () => void): TemplateResult => html`<button @click=${act}>${label}</button>`;
    const move = (): void => void this.runInFreeTerminal(this.#waiting.take(terminal).join("\n"));
    const release = (): void => {
      this.#waiting.release(terminal);
      this.#sendWaiting();
    };
    return html`<div class="held" role="status">
      <pre>${lines.join("\n")}</pre>
      <p>${text.held[obstacle]}</p>
      ${obstacle === "no-producer" || this.#freeTerminal === undefined ? nothing : button(text.runInNew, move)}
      ${obstacle === "producer" ? button(text.sendAsRecord, release) : nothing}
      ${button(text.discard, () => this.#discard(terminal))}
    </div>`;
  }

  readonly #runOffer = (line: string): void => {
    this.#remember(line);
    if (!this.#views[this.selected]?.running || !this.runInFreeTerminal(line))
      this.#send(this.selected, line, "reader");
  };

  readonly #closeEditor = (line: string): void => {
    this.#send(this.selected, line, "urgent");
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
    return html`<div class="welcome">
      <p>${text.welcome}</p>
      ${(this.suggested.length > 0 ? this.suggested : examples).map((line) => html`<button @click=${() => this.#enter(line)}>${line}</button>`)}
    </div>`;
  }

  #select(terminal: number): void {
    this.selected = terminal;
    this.#follows = true;
    this.field.focus({ preventScroll: true });
  }

  readonly #focusField = ({ target }: Event): void => {
    const isInEditor = target instanceof Element && target.closest(".file-editor label");
    if (!isInEditor && !getSelection()?.toString()) this.field.focus({ preventScroll: true });
  };

  readonly #scrolled = (): void => {
    const { scrollHeight = 0, scrollTop = 0, clientHeight = 0 } = this.screen ?? {};
    this.#follows = scrollHeight - scrollTop - clientHeight < FOLLOW_PX;
  };

  readonly #edited = (): void => {
    const { style } = this.field;
    style.height = "auto";
    style.height = `${this.field.scrollHeight}px`;
    this.candidates = [];
    this.#follows = true;
  };

  #setField(value: string): void {
    this.field.value = value;
    this.#edited();
  }

  readonly #keydown = (event: KeyboardEvent): void => {
    // Enter and the arrow keys belong to the input method while it composes. Safari only says so with key code 229.
    if (event.isComposing || event.keyCode === 229) return;
    const { value, selectionStart, selectionEnd } = this.field;
    const key = event.ctrlKey ? `Ctrl-${event.key.toLowerCase()}` : event.key;
    const isCommand = !this.#views[this.selected]?.running;
    if (key === "Enter" && !event.shiftKey && !(isCommand && CONTINUED.test(value))) this.#enter(value);
    else if (key === "Ctrl-c" && selectionStart === selectionEnd && !getSelection()?.toString())
      this.#pressKey("interrupt");
    else if (key === "Ctrl-d" && value === "") this.#pressKey("end-of-input");
    // In an empty field Tab moves on, so that the keyboard is not trapped.
    else if (key === "Tab" && !event.shiftKey && isCommand && value.trim() !== "") this.#complete(value);
    else if (key === "ArrowUp" && !value.slice(0, selectionStart).includes("\n")) this.#recall(-1);
    else if (key === "ArrowDown" && !value.slice(selectionEnd).includes("\n")) this.#recall(1);
    else return;
    event.preventDefault();
  };

  #recall(direction: number): void {
    this.#recalled = Math.max(0, Math.min(this.#history.length, this.#recalled + direction));
    this.#setField(this.#history[this.#recalled] ?? "");
  }

  #complete(line: string): void {
    const candidates = this.session.complete(line);
    const [first] = candidates;
    if (first === undefined) return;
    let common = first;
    for (const candidate of candidates) while (!candidate.startsWith(common)) common = common.slice(0, -1);
    const start = line.search(/\S*$/);
    const isComplete = candidates.length === 1 && !common.endsWith("/");
    if (common.length >= line.length - start) this.#setField(line.slice(0, start) + common + (isComplete ? " " : ""));
    if (candidates.length > 1) this.candidates = candidates;
  }

  #remember(text: string): void {
    if (text.trim() !== "" && this.#history.at(-1) !== text) this.#history.push(text);
    this.#recalled = this.#history.length;
  }

  #enter(text: string): void {
    this.#remember(text);
    this.#setField("");
    this.#send(this.selected, text, "reader");
  }

  #sendWaiting(): void {
    const action = this.#sent ? undefined : this.#waiting.next(this.#views);
    this.skipped = this.#waiting.skipped;
    if (!action) return;
    this.#sent = { terminal: action.terminal, actions: this.actions };
    command(this, { do: "apply", action });
  }

  #pressKey(signal: Signal): void {
    this.#setField("");
    this.field.focus({ preventScroll: true });
    this.#signal(this.selected, signal);
  }
}
