// The controls below a Java listing: its buttons, its compile errors, and the output of its program.
//
// While the reader steps through the program, it is "stepped": a copy of the listing that shows the current line takes
// the place of the page's own. A "job" is one run of the listing. A listing with the attribute `as` runs as a client of
// a lab's experiment, which is then called its "scenario".

import { css, html, nothing, type TemplateResult } from "lit";
import { state } from "lit/decorators.js";

import { compileBlock } from "../chapter/listings.js";
import type { ProgramJob } from "../chapter/program-job.js";
import { customElement } from "../dom/custom-element.js";
import { withInlineCode } from "../dom/inline-code.js";
import { loadJava, type CompileError, type JavaCheck, type JavaProcess, type Source } from "../engine/index.js";
import { positionText } from "../messages/java-position.js";
import { javaMessages } from "../messages/java.js";
import { PUNCTUATION, languageOf } from "../messages/language.js";
import { startButtons, type JavaPrograms, type StartMode } from "../playground/java-programs.js";
import { hasFiles, isAlive } from "../run/processes.js";
import { preparationStyles, preparationView } from "../views/java/preparation.js";
import "../views/java/process-view.js";
import type { StepJava } from "../views/java/process-view.js";
import { completeFiles, javaOutput, resultStyles } from "../views/java/results.js";
import { BlockControls } from "./block-controls.js";

@customElement("step-java-controls")
export class JavaControls extends BlockControls {
  /** The complete files for a JVM, while they are shown. */
  @state() private files: Source[] | undefined;
  #wasStepped = false;
  /** The program's command-line arguments. The preparation view edits this array in place. */
  readonly #args: string[] = [];

  static override styles = [
    BlockControls.styles,
    resultStyles,
    preparationStyles,
    css`
      step-java {
        margin-bottom: 6px;
      }
      ul {
        margin: 6px 0 0;
        padding: 0;
        list-style: none;
      }
      .buttons {
        scroll-margin-block: 120px;
      }
      li pre {
        margin: 2px 0;
        color: var(--_ink);
        font: 12px/1.5 var(--_mono);
        white-space: pre-wrap;
      }
      li button {
        color: var(--_ink);
      }
    `,
  ];

  get #programs(): JavaPrograms | undefined {
    return this.run?.paced.java;
  }

  get #job(): ProgramJob | undefined {
    const job = this.run?.job;
    return job && "check" in job ? (job as ProgramJob) : undefined;
  }

  /** The name of the listing's program on its cluster. It is empty before the first Run. */
  get #name(): string {
    return this.#job?.name ?? "";
  }

  get #isStepped(): boolean {
    return this.#programs?.process(this.#name) !== undefined && this.#programs.isStepped(this.#name);
  }

  protected override async preload(): Promise<void> {
    await Promise.all([super.preload(), loadJava()]);
  }

  protected override reset(): void {
    super.reset();
    this.files = undefined;
  }

  /** Compiles the listing. Resolves to undefined if it is skipped or has errors. */
  async #compile(): Promise<JavaCheck | undefined> {
    if (await this.isSkipped()) return undefined;
    const compiler = await this.waitFor(loadJava());
    const { chapter, block } = this.locate();
    this.check = compileBlock(compiler, chapter, block, this.#args);
    return this.check.errors.length > 0 ? undefined : this.check;
  }

  protected override async start(mode: StartMode = "run"): Promise<void> {
    this.files = undefined;
    const check = await this.#compile();
    if (check?.canRun) await this.#run(check.sources, mode);
  }

  async #run(sources: Source[], mode: StartMode = "run"): Promise<void> {
    if (!this.check) return;

    const startsStepped = mode === "step";
    const hasSameSources = hasFiles(this.#programs?.process(this.#name), sources);
    const { cluster, paced } = await this.startJob({
      check: { ...this.check, sources },
      args: this.#args,
      isStepped: startsStepped,
    });

    // Breakpoints stay only while the same text is stepped again.
    if (!startsStepped || !hasSameSources) cluster.run.breakpoints.delete(this.#name);
    // `isHeld` means that another program is paused at a line. A plain Run must then not resume time.
    if (startsStepped || !paced.java.isHeld) await paced.java.proceed(this.#name, mode);
  }

  protected override updated(): void {
    super.updated();
    const wasStepped = this.#wasStepped;
    this.#wasStepped = this.#isStepped;
    if (wasStepped !== this.#wasStepped && this.shadowRoot?.activeElement) void this.#reveal();
  }

  /** Scrolls to the block when stepping begins or ends, since the stepped listing and the page's differ in height. */
  async #reveal(): Promise<void> {
    await this.renderRoot.querySelector<StepJava>("step-java")?.updateComplete;
    const part = this.renderRoot.querySelector(this.#isStepped ? ".scene" : ".buttons");
    part?.scrollIntoView({ block: this.#isStepped ? "start" : "nearest", behavior: "instant" });
  }

  protected override stepped(): TemplateResult | undefined {
    const programs = this.#programs;
    if (!programs || !this.#isStepped) return undefined;

    return html`<step-java
      in-text
      .process=${programs.process(this.#name)}
      .breakpoints=${programs.breakpoints(this.#name)}
      .language=${languageOf(this)}
    ></step-java>`;
  }

  async #toggleFiles(): Promise<void> {
    if (this.files) {
      this.files = undefined;
      return;
    }

    const check = await this.#compile();
    this.files = check && (await loadJava()).jvmFiles(check.sources, this.#programs?.topics ?? []);
  }

  protected override buttons(): TemplateResult {
    const language = languageOf(this);
    const start = (mode: StartMode) => this.start(mode);
    const runButtons =
      this.#programs?.buttons(this.#name, start, this.button, language, { hasEditor: false }) ??
      startButtons(start, this.button, language);
    return html`${runButtons}
    ${this.#isStepped ? nothing : this.button(javaMessages[language].completeFile, () => this.#toggleFiles(), "link")}`;
  }

  /** Draws the compile errors, what the compiler has added, the complete files if they are open, and the output. */
  protected override below(): TemplateResult {
    const language = languageOf(this);
    const { check, files } = this;
    const hasErrors = check !== undefined && check.errors.length > 0;
    const hasOnlyClasses = check !== undefined && !check.canRun && !hasErrors;
    const actions = {
      button: this.button,
      compile: () => this.#compile(),
      start: this.#run.bind(this),
      args: this.#args,
    };

    return html`${hasErrors ? this.#errors(check) : nothing}
    ${hasOnlyClasses ? html`<p class="interpreter" role="status">${javaMessages[language].classesOnly}</p>` : nothing}
    ${check && !this.#isStepped ? preparationView(check, actions, language) : nothing}
    ${files ? completeFiles(files, language) : nothing} ${this.#output()}`;
  }

  #output(): unknown {
    const programs = this.#programs;
    const process = programs?.process(this.#name);
    if (!programs || !process) return nothing;
    // The errors of a later edit replace the output of a program that has ended.
    if (this.check?.errors.length && !isAlive(process)) return nothing;

    const language = languageOf(this);
    // An idle consumer normally gets the advice to send it records. If the listing is a client of a lab (`as`), the
    // lab's scenario sends them. So `idle` is cleared to hide that advice, until the program has been restarted.
    const awaitsLab = this.command.as && process.waitingConsumers.length > 0 && process.earlierOutput.length === 0;
    const shownProcess = awaitsLab ? { ...process, idle: [] } : process;
    return html`${javaOutput(shownProcess, language, { isPlaying: programs.isPlaying })}
      ${this.command.as ? this.#scenarioResult(process) : nothing}
      <p class="interpreter">${javaMessages[language].interpreter} ${this.isOnCopy ? this.text.onCopy : nothing}</p>`;
  }

  #scenarioResult({ files }: JavaProcess): TemplateResult {
    return html`<step-scenario-result
      .checks=${this.#job?.checks}
      .isEdited=${this.isEdited}
      .isCurrent=${files[0]?.text === this.code}
      .language=${languageOf(this)}
    ></step-scenario-result>`;
  }

  #errors({ errors, sources }: JavaCheck): TemplateResult {
    return html`<ul role="alert">
      ${errors.map((error) => this.#error(error, sources))}
    </ul>`;
  }

  #error(error: CompileError, sources: Source[]): TemplateResult {
    const language = languageOf(this);
    const { source, message, correction } = error;
    const text = javaMessages[language];
    const correct = (corrected: string) => async (): Promise<unknown> => {
      await this.edit(corrected);
      return correction?.needsEdit ? this.#compile() : this.start();
    };

    // A correction replaces the whole listing, so it is offered only if the reader has not typed since the compilation.
    const isInListing = source === 0;
    const isCurrent = isInListing && sources[0]?.text === this.code;
    // The error's line is quoted, because a page's listing rarely has line numbers.
    const line = sources[source]?.text.split("\n")[error.line - 1]?.trim();
    return html`<li>
      ${positionText(error, sources, text)}${PUNCTUATION[language].colon}${withInlineCode(message[language])}
      ${line ? html`<pre>${line}</pre>` : nothing}
      ${correction && isCurrent ? this.button(withInlineCode(correction.label[language]), correct(correction.text)) : nothing}
    </li>`;
  }
}
