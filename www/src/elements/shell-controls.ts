// The controls below a block of shell commands: Run or Stop, the commands' output, and a field for a producer's input.
// A "job" is one run of the block. A "correction" is a command that the console suggests in place of one that failed.
// A job "awaits the reader" while a producer or a file editor waits for input that the block does not supply.

import { css, html, nothing, type TemplateResult } from "lit";

import { textOf } from "../chapter/blocks.js";
import type { ShellJob } from "../chapter/shell-job.js";
import { customElement } from "../dom/custom-element.js";
import { icon } from "../dom/icons.js";
import type { TerminalLine } from "../engine/index.js";
import { languageOf } from "../messages/language.js";
import { planMessages } from "../messages/plan.js";
import { fileEditor, fileEditorStyles } from "../playground/file-editor.js";
import { terminalLines } from "../playground/terminal-lines.js";
import { BlockControls, stopPropagation } from "./block-controls.js";

/** A backslash that continues a command on the next line, with the space around it. */
const CONTINUATION = /\s*\\\n\s*/g;

const isCommand = ({ kind }: TerminalLine): boolean => kind === "command";

@customElement("step-block-controls")
export class ShellControls extends BlockControls {
  static override styles = [
    BlockControls.styles,
    fileEditorStyles,
    css`
      /* A long echo would push the output out of view. */
      .brief .command {
        overflow: hidden;
        white-space: nowrap;
        text-overflow: ellipsis;
      }
      .entry input {
        flex: 1;
        min-width: 0;
        border: 0;
        outline: none;
        background: none;
      }
    `,
  ];

  /** The job of the latest run. A shell's job is told from a program's by its field `terminal`. */
  get #job(): ShellJob | undefined {
    const job = this.run?.job;
    return job && "terminal" in job ? (job as ShellJob) : undefined;
  }

  /** Runs the block, or `commands` in its place. */
  protected override async start(commands?: string): Promise<void> {
    if (await this.isSkipped()) return;

    const { paced } = await this.startJob({}, commands);
    // `java.resume` starts the whole cluster's clock, whether or not it has Java programs.
    paced.java.resume();
  }

  protected override buttons(): TemplateResult {
    return this.isRunning
      ? this.button(this.text.stop, this.#stop, "primary")
      : this.button(html`${icon("play")}${this.text.run}`, () => this.start(), "primary");
  }

  protected override below(): unknown {
    return this.#job ? html`${this.#screen(this.#job)} ${this.#followUpButton(this.#job)}` : nothing;
  }

  /**
   * A button that sends sample records to a waiting producer, or that runs several corrected commands at once. A single
   * correction is run from the output.
   */
  #followUpButton({ awaitsReader, view, samples, corrections, isRunning }: ShellJob): unknown {
    const text = planMessages[languageOf(this)];
    const remark = (label: string, act: () => unknown): TemplateResult =>
      html`<p class="remark">${this.button(label, act)}</p>`;

    if (awaitsReader && view.running && samples.length > 0) return remark(text.sendSamples, this.#sendSamples);
    if (isRunning || corrections.size < 2) return nothing;
    return remark(text.runCorrections(corrections.size), () => this.start([...corrections.values()].join("\n")));
  }

  /** Whether the job runs the code above its output, and not a correction or an earlier edit. */
  #runsShownCode({ block }: ShellJob): boolean {
    return textOf(block) === this.code;
  }

  /** The lines of the output. Commands that the reader sees above are echoed only to tell their outputs apart. */
  #shownLines(job: ShellJob): TerminalLine[] {
    const { lines } = job.view;
    if (!this.#runsShownCode(job)) return lines;

    const withoutComments = lines.filter((line) => !isCommand(line) || !line.text.trimStart().startsWith("#"));
    if (withoutComments.filter(isCommand).length < 2) return withoutComments.filter((line) => !isCommand(line));
    return withoutComments.map((line) =>
      isCommand(line) ? { ...line, text: line.text.replace(CONTINUATION, " ") } : line,
    );
  }

  /** Draws the output, and below it the file editor or the producer's input field, if either is open. */
  #screen(job: ShellJob): TemplateResult {
    const { view, isRunning: running, awaitsReader } = job;
    const text = this.text;
    const language = languageOf(this);

    const editedFile = awaitsReader ? view.editing : undefined;
    // The input field is shown whenever a producer runs, even while it processes a line, so that it keeps the focus.
    const prompt = running && view.state === "producing" ? view.prompt : undefined;
    const lines = this.#shownLines(job);
    const isBlank = lines.every((line) => line.text === "") && !prompt && !editedFile;

    return html`<div class="screen">
      <div class="lines ${this.#runsShownCode(job) ? "brief" : ""}" tabindex="0" role="log" aria-label=${text.output}>
        <div>${terminalLines(lines, language, this.#runOffer)}</div>
      </div>
      ${editedFile ? fileEditor(editedFile, language, this.#type) : nothing}
      ${isBlank ? html`<p>${running ? text.running : text.noOutput}</p>` : nothing}
      ${this.isOnCopy && !running ? html`<p>${text.onCopy}</p>` : nothing} ${prompt ? this.#entry(prompt) : nothing}
    </div>`;
  }

  /** The field for the reader's lines to a producer. */
  #entry(prompt: string): TemplateResult {
    const { text } = this;
    return html`<form class="entry" @submit=${this.#enter}>
      <span aria-hidden="true">${prompt}</span>
      <input
        aria-label=${text.input}
        placeholder=${text.input}
        autocomplete="off"
        autocapitalize="off"
        @keydown=${stopPropagation}
      />
    </form>`;
  }

  /** Runs a command that the output offers. If that command has a correction, the correction runs instead. */
  readonly #runOffer = (line: string): void =>
    void this.attempt(() => this.start(this.#job?.corrections.get(line) ?? line));

  /**
   * Acts on the job, resumes time, and scrolls to the input field. The reader may have rewound the picture, so it first
   * returns to the present.
   */
  async #act(action: (job: ShellJob) => unknown): Promise<void> {
    await this.run?.cluster.returnToPresent();
    if (this.#job) await action(this.#job);
    this.run?.paced.java.resume();
    await this.updateComplete;
    this.renderRoot.querySelector(".entry")?.scrollIntoView({ block: "nearest" });
  }

  readonly #sendSamples = async (): Promise<void> => {
    await this.#act((job) => job.sendSamples());
    this.followResult();
  };

  readonly #stop = (): Promise<void> => this.#act((job) => job.interrupt({ reason: "reader" }));

  readonly #type = (line: string): void => void this.attempt(() => this.#act((job) => job.type(line)));

  readonly #enter = (event: SubmitEvent): void => {
    event.preventDefault();
    const field = this.renderRoot.querySelector("input");
    if (!field) return;
    this.#type(field.value);
    field.value = "";
  };
}
