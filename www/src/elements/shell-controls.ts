// The controls below a block of shell commands: Run or Stop, the commands' output, and a field for a producer's input.
// A "job" is one run of the block. A "correction" is a command that the console suggests in place of one that failed.

import { css, html, nothing, type TemplateResult } from "lit";

import { textOf } from "../chapter/blocks.js";
import type { ShellJob } from "../chapter/shell-job.js";
import { customElement } from "../dom/custom-element.js";
import { icon } from "../dom/icons.js";
import { languageOf } from "../messages/language.js";
import { planMessages } from "../messages/plan.js";
import { fileEditor, fileEditorStyles } from "../playground/file-editor.js";
import { terminalLines } from "../playground/terminal-lines.js";
import { BlockControls, stopPropagation } from "./block-controls.js";

@customElement("step-block-controls")
export class ShellControls extends BlockControls {
  static override styles = [
    BlockControls.styles,
    fileEditorStyles,
    css`
      .entry input {
        flex: 1;
        min-width: 0;
        border: 0;
        outline: none;
        background: none;
      }
    `,
  ];

  get #job(): ShellJob | undefined {
    const job = this.run?.job;
    return job && "terminal" in job ? (job as ShellJob) : undefined;
  }

  protected override async start(commands?: string): Promise<void> {
    if (await this.isSkipped()) return;

    const { paced } = await this.startJob({}, commands);
    paced.java.resume();
  }

  protected override buttons(): TemplateResult {
    return this.isRunning
      ? this.button(this.text.stop, this.#stop, "primary")
      : this.button(html`${icon("play")}${this.text.run}`, () => this.start(), "primary");
  }

  protected override below(): unknown {
    return this.#job ? html`${this.#screen(this.#job)} ${this.#offer(this.#job)}` : nothing;
  }

  /** A button that sends sample records to a waiting producer, or that runs several corrected commands at once. */
  #offer({ awaitsReader, view, samples, corrections, isRunning }: ShellJob): unknown {
    const text = planMessages[languageOf(this)];
    const offer = (label: string, act: () => unknown): TemplateResult =>
      html`<p class="remark">${this.button(label, act)}</p>`;

    if (awaitsReader && view.running && samples.length > 0) return offer(text.sendSamples, this.#sendSamples);
    if (isRunning || corrections.size < 2) return nothing;
    return offer(text.runCorrections(corrections.size), () => this.start([...corrections.values()].join("\n")));
  }

  #screen({ view, isRunning: running, awaitsReader, block }: ShellJob): TemplateResult {
    const text = this.text;
    const language = languageOf(this);

    const { lines } = view;
    const editing = awaitsReader && view.editing;
    // The input field is shown whenever a producer runs, even while it processes a line, so that it keeps the focus.
    const prompt = running && view.state === "producing" && view.prompt;

    // Commands are echoed only if there are several, or if a correction has run in place of the block's own text.
    const printed = lines.filter(({ kind }) => kind !== "command");
    const commandCount = lines.length - printed.length;
    const echoesCommands = commandCount > 1 || textOf(block) !== this.code;
    const shown = echoesCommands ? lines : printed;
    const isBlank = shown.every((line) => line.text === "") && !prompt && !editing;

    return html`<div class="screen">
      <div class="lines" tabindex="0" role="log" aria-label=${text.output}>
        <div>${terminalLines(shown, language, this.#runOffer)}</div>
      </div>
      ${editing ? fileEditor(editing, language, this.#type) : nothing}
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

  /** Acts on the job, and resumes time. The reader may have rewound the picture, so it first returns to the present. */
  async #act(action: (job: ShellJob) => unknown): Promise<void> {
    await this.run?.cluster.returnToPresent();
    if (this.#job) await action(this.#job);
    this.run?.paced.java.resume();
    await this.updateComplete;
    this.renderRoot.querySelector(".entry")?.scrollIntoView({ block: "nearest" });
  }

  readonly #sendSamples = (): Promise<void> => this.#act((job) => job.sendSamples());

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
