// Edits the scenario as an experiment file, with CodeMirror. The engine's reader supplies errors and completions.

import type { CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import { toml } from "@codemirror/legacy-modes/mode/toml";
import type { Diagnostic } from "@codemirror/lint";
import { LitElement, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { customElement } from "../dom/custom-element.js";
import { shared } from "../dom/theme.js";
import { diagnose, vocabulary } from "../engine/vocabulary.js";
import { FILE_NAME, type SavedWork } from "../lab/saved-work.js";
import { downloadExperiment, type Scenario } from "../lab/scenario.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { request } from "../views/playground-commands.js";
import { CodeEditor, editorStyles, errorList, type ListedError } from "./code-editor.js";

/** Matches a table's header, such as `[[topic]]`, and captures its name. */
const TABLE_HEADER = /^\s*\[+([\w.]+)\]/gm;

/** The words that can follow `before`, which is the file's text up to the word being typed. */
function completionsAfter(before: string): string[] {
  const { tables, statements, functions } = vocabulary();
  const line = before.slice(before.lastIndexOf("\n") + 1);

  const opensHeader = /^\s*\[+$/.test(line);
  if (opensHeader) return Object.keys(tables).filter(Boolean);
  if (line.trim() !== "") return functions;

  // A program is a multi-line string. Inside one, an odd number of triple quotes precedes the cursor, and splits the
  // text into an even number of parts.
  const isInProgram = before.split(/"""|'''/).length % 2 === 0;
  if (isInProgram) return statements;

  const table = [...before.matchAll(TABLE_HEADER)].at(-1)?.[1] ?? "";
  return tables[table] ?? [];
}

@customElement("step-editor")
export class StepEditor extends LitElement {
  /** Setting another scenario replaces the editor's text. */
  @property({ attribute: false }) scenario!: Scenario;
  /** The file of the scenario as it is now. */
  @property({ attribute: false }) currentFile!: () => Promise<string>;
  @property({ attribute: false }) saved!: SavedWork;
  @property() language: Language = "en";
  @state() private errors: ListedError[] = [];
  /** Whether the editor's text differs from the scenario's file. Such a draft is saved in the browser. */
  @state() private hasDraft = false;
  #editor: CodeEditor | undefined;
  /** The scenario's file, as it was when the editor loaded it. */
  #original = "";

  static override styles = [shared, editorStyles];

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#editor?.destroy();
  }

  protected override firstUpdated(): void {
    void this.#open();
  }

  protected override updated(changed: PropertyValues): void {
    // `changed` has the previous scenario. The first update has none, and `#open` loads the file then.
    if (changed.get("scenario")) void this.#reload();
  }

  async #open(): Promise<void> {
    const parent = this.renderRoot.querySelector(".text");
    this.#original = await this.currentFile();
    if (!parent || !this.shadowRoot || !this.isConnected) return;

    const draft = this.saved.files.get(FILE_NAME) ?? "";
    this.hasDraft = draft !== "";
    this.#editor = new CodeEditor({
      root: this.shadowRoot,
      parent,
      text: draft || this.#original,
      label: FILE_NAME,
      syntax: toml,
      complete: (context) => this.#completions(context),
      check: () => this.#check(),
      run: () => this.#run(),
      changed: () => this.#keepDraft(),
    });
  }

  get #text(): string {
    return this.#editor?.text ?? "";
  }

  #keepDraft(): void {
    this.hasDraft = this.#text !== this.#original;
    this.saved.files.set(FILE_NAME, this.hasDraft ? this.#text : "");
  }

  /** Validates the text, lists its problems below the editor, and returns them for the editor to underline. */
  #check(): Diagnostic[] {
    const diagnostics = diagnose(this.#text).map(({ from, to, text: texts, isWarning }): Diagnostic => {
      const text = texts[this.language];
      return isWarning
        ? { from, to, message: labMessages[this.language].warning(text), severity: "warning" }
        : { from, to, message: text, severity: "error" };
    });

    const { line } = playgroundMessages[this.language].editor;
    this.errors = diagnostics.map((diagnostic) => {
      const lineNumber = this.#editor?.doc.lineAt(diagnostic.from).number ?? 1;
      return { ...diagnostic, where: line(lineNumber) };
    });
    return diagnostics;
  }

  #completions(context: CompletionContext): CompletionResult | null {
    const word = context.matchBefore(/[\w.]*/);
    if (!word || (word.text === "" && !context.explicit)) return null;

    const labels = completionsAfter(context.state.sliceDoc(0, word.from));
    return { from: word.from, options: labels.map((label) => ({ label })), validFor: /^[\w.]*$/ };
  }

  #run(): void {
    if (!this.#editor) return;
    const first = this.#check().find(({ severity }) => severity === "error");
    if (first) this.#editor.goTo(first.from);
    else request(this, { do: "run-file", toml: this.#text });
  }

  async #reload(): Promise<void> {
    this.#original = await this.currentFile();
    this.saved.files.discard(FILE_NAME);
    this.#show(this.#original);
  }

  /**
   * Restores a backup as the draft. If the backup equals the scenario's file, `#original` is cleared so that the text
   * still counts as a draft. Otherwise it would not be saved, and opening another scenario would lose it.
   */
  #restore(): void {
    const text = this.saved.files.restore(FILE_NAME);
    if (text === this.#original) this.#original = "";
    this.#show(text);
  }

  #show(text: string): void {
    if (!this.#editor) return;
    this.#editor.text = text;
    this.#keepDraft();
  }

  override render(): TemplateResult {
    const text = playgroundMessages[this.language].editor;
    const { files } = this.saved;
    const restoreButton = html`<button @click=${() => this.#restore()}>${text.restore}</button>`;

    return html`<div class="text"></div>
      ${errorList(this.errors, this.#editor, this.language)}
      <div class="actions">
        <p>${text.replaces}</p>
        <button class="primary" @click=${() => this.#run()}>${text.run}</button>
        <button @click=${() => downloadExperiment(this.#text)}>${text.download}</button>
        <button @click=${() => void this.#reload()}>${this.hasDraft ? text.discard : text.refresh}</button>
        ${files.canRestore(FILE_NAME) ? restoreButton : nothing}
      </div>`;
  }
}
