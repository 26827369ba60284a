// The controls below a Java listing: its buttons, its compile errors, and the output of its program.
//
// While the reader steps through the program, it is "stepped": a copy of the listing that shows the current line takes
// the place of the page's own. A "job" is one run of the listing. A listing with the attribute `as` runs as a client of
// a lab's experiment, which is then called its "scenario".
//
// From the base class come `run`, the listing's latest run; `check`, the result of its last compilation; and `code`,
// its text with the reader's edit. The "complete files" are the listing with all that the compiler has added to it.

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

  /** The job of the latest run. A program's job is told from a shell's by its field `check`. */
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
    if (this.check.errors.length === 0) return this.check;

    this.forgetEndedRun();
    return undefined;
  }

  protected override async start(mode: StartMode = "run"): Promise<void> {
    this.files = undefined;
    const check = await this.#compile();
    if (check?.canRun) await this.#startSources(check.sources, mode);
    else if (check) this.forgetEndedRun();
  }

  /** Starts the compiled listing. `sources` are those of the compilation, to which a demo may have added code. */
  async #startSources(sources: Source[], mode: StartMode = "run"): Promise<void> {
    if (!this.check) return;

    const startsStepped = mode === "step";
    const hasSameText = this.#programs?.process(this.#name)?.files[0]?.text === sources[0]?.text;
    const { cluster, paced } = await this.startJob({
      check: { ...this.check, sources },
      args: this.#args,
      isStepped: startsStepped,
    });

    // Breakpoints stay only while the same text is stepped again.
    const keepsBreakpoints = startsStepped && hasSameText;
    if (!keepsBreakpoints) cluster.run.breakpoints.delete(this.#name);

    // `isHeld` means that another program is paused at a line. A plain Run must then not resume time.
    if (startsStepped || !paced.java.isHeld) await paced.java.proceed(this.#name, mode);
  }

  protected override updated(): void {
    super.updated();
    const wasStepped = this.#wasStepped;
    const isStepped = this.#isStepped;
    this.#wasStepped = isStepped;

    const hasFocus = Boolean(this.shadowRoot?.activeElement);
    if (wasStepped !== isStepped && hasFocus) void this.#reveal();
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
      start: this.#startSources.bind(this),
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

    const language = languageOf(this);
    const shownProcess = { ...process, idle: this.#awaitsScenarioRecords(process) ? [] : this.#untold(process.idle) };
    return html`${javaOutput(shownProcess, language, { isPlaying: programs.isPlaying })}
      ${this.command.as ? this.#scenarioResult(process) : nothing}
      <p class="interpreter">${javaMessages[language].interpreter} ${this.isOnCopy ? this.text.onCopy : nothing}</p>`;
  }

  /** The reasons for waiting that no closing sentence below the output has. A stepped listing has no such sentences. */
  #untold(reasons: JavaProcess["idle"]): JavaProcess["idle"] {
    const language = languageOf(this);
    const sentences = this.#isStepped ? [] : (this.run?.closing?.sentences(language) ?? []);
    return reasons.filter((why) => sentences.every(({ reason }) => reason !== why[language]));
  }

  /**
   * Whether a consumer waits for the records that its lab's scenario sends, and has not been restarted. `#output` then
   * clears the process's `idle`, which would show the advice to send it records.
   */
  #awaitsScenarioRecords({ waitingConsumers, earlierOutput }: JavaProcess): boolean {
    const isLabClient = Boolean(this.command.as);
    const wasRestarted = earlierOutput.length > 0;
    return isLabClient && waitingConsumers.length > 0 && !wasRestarted;
  }

  #scenarioResult({ files }: JavaProcess): TemplateResult {
    return html`<step-scenario-result
      .checks=${this.#job?.wasCrashed ? undefined : this.#job?.checks}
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
    // A correction that the reader must complete is only compiled. Any other is run at once.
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
