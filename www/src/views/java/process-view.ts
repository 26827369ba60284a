// <step-java>: a Java program at the current position of the run. It shows the source with the line of each thread, the
// variables of the selected thread, and the breakpoints.
//
// A process is "killed" after a crash, and "stopped" if the interpreter cannot continue it.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { customElement } from "../../dom/custom-element.js";
import { withInlineCode } from "../../dom/inline-code.js";
import { shared } from "../../dom/theme.js";
import type { JavaProcess, Location, Source, ThreadState } from "../../engine/index.js";
import { codeMessages } from "../../messages/code.js";
import { javaMessages } from "../../messages/java.js";
import { PUNCTUATION, type Language } from "../../messages/language.js";
import { ListingScroll, listing, listingStyles } from "../code/listing.js";
import { waitText } from "./waits.js";

export interface Breakpoints {
  has(at: Location): boolean;
  toggle(at: Location): void;
}

@customElement("step-java")
export class StepJava extends LitElement {
  @property({ attribute: false }) process!: JavaProcess;
  /** The gutter has only line numbers if this is undefined. */
  @property({ attribute: false }) breakpoints: Breakpoints | undefined;
  @property() language: Language = "en";
  /** The thread that the reader chose, and the time of that choice. The choice ends when the time changes. */
  @state() private chosen: { number: number; clockUs: number } | undefined;
  readonly #scroll = new ListingScroll();

  static override styles = [
    shared,
    listingStyles,
    css`
      :host {
        display: flex;
        flex-direction: column;
        gap: 6px;
        min-height: 0;
        font-size: 12.5px;
      }
      .listing {
        flex: 0 1 auto;
        min-height: 60px;
      }
      .listing li {
        padding-inline-start: 0;
      }
      .gutter,
      button.gutter {
        flex: none;
        align-self: start;
        width: 5ch;
        margin-inline-end: 1ch;
        padding: 0 1ch 0 0;
        border: 0;
        border-radius: 0 10px 10px 0;
        background: none;
        color: var(--_soft);
        text-align: end;
      }
      button.gutter:hover {
        background: var(--_line);
      }
      button.gutter[aria-pressed="true"] {
        background: var(--_lost);
        color: var(--_on-accent);
        font-weight: 600;
      }
      .state {
        /* Its height does not follow its content, so the buttons below it stay where they are. */
        flex: 1 0 var(--state-height, 120px);
        min-height: 0;
        overflow: auto;
        scrollbar-width: thin;
      }
      p,
      ul {
        margin: 0;
        padding: 0;
        list-style: none;
        color: var(--_soft);
      }
      ul button.link[aria-pressed="true"] {
        color: var(--_ink);
        font-weight: 600;
        text-decoration: none;
      }
      table {
        border-collapse: collapse;
        font: 12px/1.5 var(--_mono);
      }
      th,
      td {
        padding: 0 1ch 0 0;
        text-align: start;
        vertical-align: top;
      }
      th {
        color: var(--_accent);
        font-weight: 400;
      }
      td {
        overflow-wrap: anywhere;
      }
      :host([crashed]) .listing li[aria-current] {
        border-color: var(--_lost);
        background: var(--_lost-fill);
      }
      /* Eleven lines, a row of buttons and a picture fit the window of a small laptop. */
      :host([in-text]) {
        flex-flow: row wrap;
      }
      :host([in-text]) > p {
        width: 100%;
      }
      :host([in-text]) .listing {
        flex: 2 1 440px;
        max-height: 264px;
      }
      /* Only the current line wraps, which must not move the buttons. */
      :host([in-text]) .listing:has(li:nth-child(9)) {
        height: 264px;
        li:not([aria-current]) code {
          white-space: pre;
        }
        li:not([aria-current]) wbr {
          display: none;
        }
      }
      /* A long value gets the whole width, below its name. */
      :host([in-text]) tr {
        display: flex;
        flex-wrap: wrap;
      }
      :host([in-text]) .state {
        flex: 1 1 180px;
        min-height: 76px;
        contain: size;
      }
    `,
  ];

  /**
   * The threads to list: the first one, and each other that is in the program's code. That usually leaves out the
   * threads of Kafka's clients.
   */
  get #threads(): ThreadState[] {
    return this.process.threads.filter(({ line }, index) => line !== undefined || index === 0);
  }

  get #hasCrashed(): boolean {
    return this.process.state.kind === "killed";
  }

  /** The selected thread: the reader's choice, or else the one that is running, or else the first. */
  get #thread(): ThreadState | undefined {
    const { chosen } = this;
    const isChosen = ({ number }: ThreadState): boolean =>
      number === chosen?.number && chosen.clockUs === this.process.clockUs;
    return this.#threads.find(isChosen) ?? this.#threads.find(({ isCurrent }) => isCurrent) ?? this.#threads[0];
  }

  /** The line to mark. In a `Location`, `source` is an index into the program's files, and `line` counts from 1. */
  get #location(): Location | undefined {
    const { state, line, crashLine, threads } = this.process;
    if (state.kind === "stopped") return state.at;
    if (state.kind === "killed") return crashLine === undefined ? undefined : { source: 0, line: crashLine };
    if (threads.length > 0) return this.#thread?.line;

    // While time runs, the engine reports no threads, and only the current line of the first file.
    return line === undefined ? undefined : { source: 0, line };
  }

  override render(): TemplateResult {
    const text = javaMessages[this.language];
    // Without a location, the first file is shown, and no line is marked.
    const location = this.#location;
    const source = location?.source ?? 0;
    const file = this.process.files[source];
    // The listing's indexes count from 0.
    const current = location && location.line - 1;

    const lines = listing({
      label: text.source(file?.name ?? ""),
      lines: file?.text.trimEnd().split("\n") ?? [],
      isJava: true,
      current,
      gutter: (index) => this.#gutter({ source, line: index + 1 }),
      note: (index) => {
        if (this.#hasCrashed && index === current) return text.crashedHere;
        return this.#threadNote({ source, line: index + 1 });
      },
    });

    return html`${source > 0 ? html`<p>${file?.name}</p>` : nothing} ${lines}
      <div class="state" tabindex="0" role="group" aria-label=${text.threads}>
        <ul>
          ${this.#threads.map((thread) => this.#threadItem(thread))}
        </ul>
        ${this.#variables()}
      </div>`;
  }

  protected override updated(): void {
    this.toggleAttribute("crashed", this.#hasCrashed);
    this.#scroll.follow(this.renderRoot, this.process.files[this.#location?.source ?? 0]?.name ?? "");
  }

  /**
   * The note after a line: the names of the threads that are there, unless there is only one thread, and whether they
   * wait.
   */
  #threadNote({ source, line }: Location): string {
    const threads = this.#threads;
    const atLine = threads.filter((thread) => thread.line?.source === source && thread.line.line === line);
    const notes = atLine.map(({ name, wait }) => {
      const words = [];
      if (threads.length > 1 && name) words.push(name);
      if (wait) words.push(codeMessages[this.language].waiting);
      return words.join(" ");
    });
    return notes.join(PUNCTUATION[this.language].comma);
  }

  #gutter(at: Location): TemplateResult {
    const { breakpoints } = this;
    if (!breakpoints) return html`<span class="gutter">${at.line}</span>`;

    const toggle = (): void => {
      breakpoints.toggle(at);
      this.requestUpdate();
    };
    const label = javaMessages[this.language].breakpoint(at.line);
    return html`<button class="gutter" aria-label=${label} aria-pressed=${breakpoints.has(at)} @click=${toggle}>
      ${at.line}
    </button>`;
  }

  #threadItem(thread: ThreadState): unknown {
    const text = javaMessages[this.language];
    const { number, name, wait, skipsLines } = thread;
    const { clockUs } = this.process;

    let activity = "";
    if (wait) activity = waitText(wait, clockUs, text);
    else if (skipsLines) activity = text.skipsLines;
    if (this.#threads.length === 1) return activity ? html`<li><b>${name}</b> ${withInlineCode(activity)}</li>` : "";

    const choose = (): void => {
      this.chosen = { number, clockUs };
    };
    return html`<li>
      <button class="link" aria-pressed=${thread === this.#thread} @click=${choose}>${name}</button>
      ${withInlineCode(activity)}
    </li>`;
  }

  /** Whether breakpoints can be set, but the reader has not set any. */
  get #needsBreakpointHint(): boolean {
    const { breakpoints, process } = this;
    const hasBreakpoint = ({ text }: Source, source: number): boolean =>
      text.split("\n").some((_, index) => breakpoints?.has({ source, line: index + 1 }));
    return breakpoints !== undefined && !process.files.some(hasBreakpoint);
  }

  #variables(): unknown {
    const text = javaMessages[this.language];
    const thread = this.#thread;
    if (!thread?.variables.length) return this.#needsBreakpointHint ? html`<p>${text.breakpointHint}</p>` : nothing;
    return html`<table aria-label=${text.variables(thread.name)}>
      ${thread.variables.map(
        ({ name, value }) =>
          html`<tr>
            <th scope="row">${name}</th>
            <td>${value}</td>
          </tr>`,
      )}
    </table>`;
  }
}
