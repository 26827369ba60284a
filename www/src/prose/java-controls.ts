// Below a Java listing: its buttons, its errors, and the output of its program. While it is stepped, a copy of the listing
// with the current line takes the place of the page's.

import { css, html, nothing, type TemplateResult } from "lit";
import { state } from "lit/decorators.js";

import { customElement } from "../custom-element.js";
import { loadJava, type CompileError, type JavaCheck, type Source } from "../engine/index.js";
import { javaMessages } from "../messages/java.js";
import { languageOf } from "../messages/language.js";
import { withInlineCode } from "../playground/inline-code.js";
import { isAlive, startButtons, type JavaPrograms } from "../playground/java-programs.js";
import type { JavaWatcher, StepPlayground } from "../playground/playground.js";
import { preparationStyles, preparationView } from "../views/java/preparation.js";
import "../views/java/process-view.js";
import type { StepJava } from "../views/java/process-view.js";
import { completeFiles, javaOutput, positionText, resultStyles } from "../views/java/results.js";
import { BlockControls } from "./block-controls.js";
import { programName, sourcesOf } from "./java-blocks.js";

/** Without `display`, with which the host's tabs select a block. */
const HIDDEN = { position: "fixed", visibility: "hidden" };

@customElement("step-java-controls")
export class JavaControls extends BlockControls implements JavaWatcher {
  /** Of the last compilation. */
  @state() private check: JavaCheck | undefined;
  @state() private files: Source[] | undefined;
  #watched: StepPlayground | undefined;
  /** It stays when the listing is edited, so that the next start replaces the program. */
  #name = "";
  readonly #args: string[] = [];

  static override styles = [
    BlockControls.styles,
    resultStyles,
    preparationStyles,
    css`
      step-java {
        max-height: 480px;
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
    return this.#watched?.java;
  }

  get #isStepped(): boolean {
    return this.#programs?.process(this.#name) !== undefined && this.#programs.isStepped(this.#name);
  }

  get isRunning(): boolean {
    return isAlive(this.#programs?.process(this.#name));
  }

  protected override get hasResult(): boolean {
    return this.#watched !== undefined;
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    if (this.isRunning) void this.attempt(() => this.#programs?.stop(this.#name));
    this.clear();
  }

  protected override clear(): void {
    this.#watched?.javaWatchers.delete(this);
    this.#watched = this.check = this.files = undefined;
    this.requestUpdate();
  }

  /** Undefined if it has errors. */
  async #compile(): Promise<JavaCheck | undefined> {
    const { checkJava } = await this.waitFor(loadJava());
    this.check = checkJava(...sourcesOf(this.block, this.#args));
    return this.check.errors.length > 0 ? undefined : this.check;
  }

  protected override async start(steps = false): Promise<void> {
    this.files = undefined;
    const check = await this.#compile();
    if (check?.canRun) await this.#run(check.sources, steps);
  }

  async #run(sources: Source[], steps = false): Promise<void> {
    const [{ check }, playground] = [this, await this.openPlayground()];
    this.clear();
    this.check = check;
    this.#name ||= programName(this.block, javaMessages[languageOf(this)].listing);
    (this.#watched = playground).javaWatchers.add(this);
    await playground.java?.start(this.#name, sources, steps);
  }

  protected override edit(replacement?: string): void {
    this.#programs?.leaveSteps(this.#name);
    this.#showPageListing(true);
    super.edit(replacement);
  }

  protected override updated(): void {
    const wasStepped = this.#hidden !== undefined;
    if (this.#watched || wasStepped) this.#showPageListing(!this.#isStepped);
    if (wasStepped !== this.#isStepped && this.shadowRoot?.activeElement) void this.#showButtons();
  }

  /** The two listings differ in height. */
  async #showButtons(): Promise<void> {
    await this.renderRoot.querySelector<StepJava>("step-java")?.updateComplete;
    this.renderRoot.querySelector(".buttons")?.scrollIntoView({ block: "nearest" });
  }

  #hidden: HTMLElement | undefined;

  #showPageListing(isShown: boolean): void {
    if (isShown === !this.#hidden) return;
    for (const name of Object.keys(HIDDEN)) this.#hidden?.style.removeProperty(name);
    this.#hidden = isShown ? undefined : (this.block.frame as HTMLElement);
    for (const [name, value] of Object.entries(HIDDEN)) this.#hidden?.style.setProperty(name, value, "important");
  }

  protected override above(): unknown {
    const programs = this.#programs;
    return programs && this.#isStepped
      ? html`<step-java
          .process=${programs.process(this.#name)}
          .breakpoints=${programs.breakpoints(this.#name)}
          .language=${languageOf(this)}
        ></step-java>`
      : nothing;
  }

  protected override buttons(): TemplateResult {
    const [language, start] = [languageOf(this), (steps: boolean) => this.start(steps)];
    const toggleFiles = async (): Promise<void> => {
      const check = this.files ? undefined : await this.#compile();
      this.files = check && (await loadJava()).jvmFiles(check.sources);
    };
    return html`${this.#programs?.buttons(this.#name, start, this.button, language) ?? startButtons(start, this.button, language)}
    ${this.button(javaMessages[language].completeFile, toggleFiles, "link")}`;
  }

  protected override below(): TemplateResult {
    const [language, { check, files }, programs] = [languageOf(this), this, this.#programs];
    const [text, process] = [javaMessages[language], programs?.process(this.#name)];
    const actions = {
      button: this.button,
      compile: () => this.#compile(),
      start: this.#run.bind(this),
      args: this.#args,
    };
    const errors = check?.errors.map((error) => this.#error(error, check.sources)) ?? [];
    return html`${
      errors.length > 0
        ? html`<ul role="alert">
            ${errors}
          </ul>`
        : nothing
    }
    ${check && !check.canRun && errors.length === 0 ? html`<p class="interpreter" role="status">${text.classesOnly}</p>` : nothing}
    ${check && !this.#isStepped ? preparationView(check, actions, language) : nothing}
    ${files ? completeFiles(files, language) : nothing}
    ${
      programs && process && (errors.length === 0 || isAlive(process))
        ? html`${javaOutput(process, programs.isPlaying, language)}
            <p class="interpreter">${text.interpreter} ${this.copy ? this.text.onCopy : nothing}</p>`
        : nothing
    }`;
  }

  #error(error: CompileError, sources: Source[]): TemplateResult {
    const [language, { source, message, correction }] = [languageOf(this), error];
    const text = javaMessages[language];
    const correct = (corrected: string) => (): Promise<unknown> => {
      this.edit(corrected);
      return correction?.needsEdit ? this.#compile() : this.start();
    };
    // A correction would replace what the reader has typed since the compilation.
    const isCurrent = source === 0 && this.isConnected && sources[0]?.text === this.block.text;
    // A page's listing rarely has line numbers.
    const line = sources[source]?.text.split("\n")[error.line - 1]?.trim();
    return html`<li>
      ${positionText(error, sources, text)}: ${withInlineCode(message[language])}
      ${line ? html`<pre>${line}</pre>` : nothing}
      ${correction && isCurrent ? this.button(withInlineCode(correction.label[language]), correct(correction.text)) : nothing}
    </li>`;
  }
}
