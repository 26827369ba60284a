// <step-java-panel>: the playground's Java tab, in which the reader writes, runs and steps through programs.
// In an exercise it also has the Check button, which grades the program against faults (see exercise.ts).
//
// A program's code can be in four places:
//
// - In the editor.
// - In the browser's storage (`saved.java`), which follows each edit.
// - In a "backup" in that storage, once a button has replaced the reader's code. The reader can restore it.
// - In the run, once the program has been started or checked. Only that code is part of a share link.
//
// A program is "declared" if the lesson or the exercise brings it along; starting it replaces the run with a new one
// (`JavaPrograms.reruns`). A program is "stepped" while a listing with its current line takes the editor's place.
// The "complete files" are the code with everything that the compiler has added, as a JVM could run it.

import type { CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import { java } from "@codemirror/legacy-modes/mode/clike";
import type { Diagnostic } from "@codemirror/lint";
import { LitElement, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import type { Button } from "../dom/button.js";
import { customElement } from "../dom/custom-element.js";
import { withInlineCode } from "../dom/inline-code.js";
import { shared } from "../dom/theme.js";
import type { CompileError, CheckFailure, JavaCheck, Source } from "../engine/index.js";
import { nextTask } from "../engine/scheduler.js";
import { checkJava, completeJava, jvmFiles } from "../engine/vocabulary.js";
import type { SavedWork } from "../lab/saved-work.js";
import { messageOf } from "../messages/error-message.js";
import { exerciseMessages } from "../messages/exercise.js";
import { positionText } from "../messages/java-position.js";
import { javaMessages } from "../messages/java.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { isAlive } from "../run/processes.js";
import { preparationStyles, preparationView } from "../views/java/preparation.js";
import "../views/java/process-view.js";
import { completeFiles, javaOutput, resultStyles } from "../views/java/results.js";
import { request } from "../views/playground-commands.js";
import { ChangingButtons } from "./changing-buttons.js";
import { CodeEditor, editorStyles, errorList, type ListedError } from "./code-editor.js";
import { exerciseStyles, solutionView, verdictView } from "./exercise-results.js";
import type { Exercise } from "./exercise.js";
import { javaPanelStyles } from "./java-panel.css.js";
import type { JavaPrograms, StartMode } from "./java-programs.js";
import { outputBoxStyles, terminalStyles } from "./terminal-lines.js";

/** The code with which a new program starts. */
const starter = (topic: string): string => `props.put("acks", "all");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (int i = 1; i <= 3; i++) {
        var record = new ProducerRecord<String, String>("${topic}", "order-" + i);
        RecordMetadata sent = producer.send(record).get();
        System.out.println(record.value() + " is at " + sent);
    }
}
`;

@customElement("step-java-panel")
export class StepJavaPanel extends LitElement {
  /** This object changes in place, so every update of the playground updates the panel too. */
  @property({ attribute: false, hasChanged: () => true }) programs!: JavaPrograms;
  /** The program that is shown. It need not have been run. */
  @property() name = "";
  /** The exercise, if the playground shows one. Like `programs`, it changes in place. */
  @property({ attribute: false }) exercise: Exercise | undefined;
  @property({ attribute: false }) saved!: SavedWork;
  @property() language: Language = "en";
  @state() private errors: ListedError[] = [];
  /** The result of the last compilation. */
  @state() private compilation: JavaCheck | undefined;
  /** The complete files for a JVM, while they are shown in place of the editor. */
  @state() private files: Source[] | undefined;
  readonly #buttons = new ChangingButtons(this, ".actions button");
  #editor: CodeEditor | undefined;
  /** The program's command-line arguments. The preparation view edits this array in place. */
  #args: string[] = [];
  /** The program whose text is in the editor. */
  #editedProgram: { programs: JavaPrograms; name: string } | undefined;
  /** The exercise's result to whose line the editor has scrolled. */
  #revealedResult: Exercise["result"];

  static override styles = [
    shared,
    terminalStyles,
    outputBoxStyles,
    resultStyles,
    preparationStyles,
    editorStyles,
    exerciseStyles,
    javaPanelStyles,
  ];

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#editor?.destroy();
  }

  /** Delays the first update, because creating the editor would make the task of the playground's render too long. */
  protected override async scheduleUpdate(): Promise<void> {
    if (!this.hasUpdated) await nextTask();
    await super.scheduleUpdate();
  }

  protected override updated(): void {
    this.#createEditor();
    this.#revealFailingLine();
  }

  /** Scrolls the editor to the line that a new verdict names. */
  #revealFailingLine(): void {
    const result = this.exercise?.result;
    // Until the progress is gone, the verdict is not drawn, and so the editor does not have its final height.
    if (!result || result === this.#revealedResult || this.exercise?.progress) return;
    this.#revealedResult = result;

    const line = result.verdict.failure?.line;
    if (line !== undefined && result.code === this.#editor?.text) this.#editor.revealLine(line);
  }

  /** Creates the editor, and creates it again when the panel shows another program or another run. */
  #createEditor(): void {
    const { programs, name, shadowRoot: root } = this;
    const parent = root?.querySelector(".text");
    const hasEditorForProgram = this.#editedProgram?.programs === programs && this.#editedProgram.name === name;
    if (!root || !parent || hasEditorForProgram) return;

    this.#editedProgram = { programs, name };
    this.#args = [...(programs.process(name)?.files[0]?.arguments ?? [])];
    this.#editor?.destroy();
    this.#editor = new CodeEditor({
      root,
      parent,
      text: this.saved.java.get(name) ?? this.#codeInRun ?? starter(programs.topics[0] ?? "orders"),
      label: name,
      syntax: java,
      complete: (context) => this.#completions(context),
      check: () => this.#showErrors(this.#compileSources()),
      run: () => void this.#attempt(() => this.#runMainAction()),
      changed: () => this.#saveCode(),
    });

    // The verdict and the buttons depend on the editor's text.
    this.requestUpdate();
  }

  /** Handles Ctrl-Enter: grades the program in an exercise, and otherwise runs it. */
  #runMainAction(): Promise<void> {
    return this.exercise ? this.#gradeExercise(this.exercise) : this.#start("run");
  }

  /** What is compiled: the editor's code first, and then any further files that the program's last start had. */
  get #sources(): Source[] {
    const [main, ...others] = this.programs.process(this.name)?.files ?? [];
    const edited = { name: `${this.name}.java`, ...main, text: this.#editor?.text ?? "", arguments: this.#args };
    return [edited, ...others];
  }

  /** The code that the run has for this program at its current position. The editor may have other code. */
  get #codeInRun(): string | undefined {
    return this.programs.process(this.name)?.files[0]?.text;
  }

  #saveCode(): void {
    this.saved.java.set(this.name, this.#editor?.text ?? "");
    this.files = undefined;
    this.requestUpdate();
  }

  /**
   * Compiles the editor's code.
   *
   * The compiler supplies names that the code uses without declaring them. The second argument of `checkJava`, a count
   * of earlier listings, decides which names:
   *
   * - A declared program passes none. It gets only the "customary" names of Kafka's examples, such as `props`.
   * - Any other program passes 0. Like a chapter's first listing, it can get other names too.
   */
  #compileSources(): JavaCheck {
    const isDeclared = this.programs.reruns(this.name);
    const earlierListingCount = isDeclared ? undefined : 0;
    this.compilation = checkJava(this.#sources, earlierListingCount);
    return this.compilation;
  }

  /** Draws what the compiler has added to the code. For a declared program, only the compiler's notes are drawn. */
  #preparation(button: Button): unknown {
    const { compilation, programs, name, language } = this;
    if (!compilation) return nothing;

    const actions = {
      button,
      compile: () => this.#compileForAction(),
      start: (sources: Source[]) => programs.start(name, sources, "run"),
      args: this.#args,
    };
    const onlyNotes = { ...compilation, customary: [], demos: [], takesArguments: false };
    return preparationView(programs.reruns(name) ? onlyNotes : compilation, actions, language);
  }

  /** Lists the compiler's errors below the editor, and returns them as diagnostics that the editor can underline. */
  #showErrors({ errors, sources }: JavaCheck): Diagnostic[] {
    const editor = this.#editor;
    const messages = javaMessages[this.language];
    if (!editor) return [];

    const diagnose = (error: CompileError): Diagnostic & ListedError => {
      const { source, message, correction } = error;
      // Only the first source is in the editor, so only its errors can be corrected there.
      const isInEditor = source === 0;
      const offer =
        correction && isInEditor
          ? html`<button @click=${() => (editor.text = correction.text)}>
              ${withInlineCode(correction.label[this.language])}
            </button>`
          : nothing;
      const where = `${positionText(error, sources, messages)}:`;
      return { ...editor.diagnosticAt(error, message[this.language]), where, offer };
    };

    const listed = errors.map(diagnose);
    this.errors = listed;
    return listed;
  }

  #completions(context: CompletionContext): CompletionResult | null {
    const word = context.matchBefore(/[\w$]*/);
    const followsDot = context.matchBefore(/\.[\w$]*/) !== null;
    if (!word || (word.text === "" && !followsDot && !context.explicit)) return null;
    return { from: word.from, options: completeJava(this.#sources, context.pos), validFor: /^[\w$]*$/ };
  }

  /** Compiles the edited text. If it has errors, this moves the cursor to the first, and returns undefined. */
  #compileForAction(): JavaCheck | undefined {
    const compilation = this.#compileSources();
    const [firstError] = this.#showErrors(compilation);
    if (!firstError) return compilation;

    this.#editor?.goTo(firstError.from);
    return undefined;
  }

  /** Compiles and starts the program. */
  async #start(mode: StartMode): Promise<void> {
    const compilation = this.#compileForAction();
    if (!compilation) return;
    await this.programs.start(this.name, compilation.sources, mode);
    this.files = undefined;
  }

  /** Puts the editor's code into the run, and so into its link. Resolves to the code, or undefined if it has errors. */
  async #loadIntoRun(): Promise<string | undefined> {
    const code = this.#compileForAction()?.sources[0]?.text;
    if (code !== undefined) await this.programs.load(this.name, code);
    this.files = undefined;
    return code;
  }

  async #gradeExercise(exercise: Exercise): Promise<void> {
    const code = await this.#loadIntoRun();
    if (code !== undefined) await exercise.check(code);
  }

  /** Opens the run in which a check has found `code` to fail. */
  async #showFailure(code: string, failure: CheckFailure): Promise<void> {
    await this.programs.showFailure(this.name, code, failure);
    this.files = undefined;
    this.scrollIntoView({ block: "nearest" });
  }

  async #share(): Promise<void> {
    // The link must have the editor's code. Code with errors cannot be put into the run, so it is not shared.
    if (this.#editor?.text !== this.#codeInRun) {
      const loadedCode = await this.#loadIntoRun();
      if (loadedCode === undefined) return;
    }

    request(this, { do: "menu", menu: { menu: "share" }, anchor: this });
  }

  #toggleCompleteFiles(): void {
    if (this.files) {
      this.files = undefined;
      return;
    }

    const sources = this.#compileForAction()?.sources;
    if (!sources) return;

    // A declared program's settings are in the experiment, so only the run can write its complete files.
    const { programs, name } = this;
    this.files = programs.reruns(name)
      ? programs.jvmFiles(name, sources[0]?.text ?? "")
      : jvmFiles(sources, programs.topics);
  }

  /** Replaces the editor's code. The reader's own code is kept as a backup. */
  #replaceCode(code: string): void {
    this.#storeOnlyReadersCode(code);
    // `discard` moves the stored code to the backups.
    this.saved.java.discard(this.name);
    this.#showCode(code);
  }

  /** Puts the newest backup into the editor. The reader's current code becomes a backup in turn. */
  #restoreBackup(): void {
    this.#storeOnlyReadersCode();
    this.#showCode(this.saved.java.restore(this.name));
  }

  /**
   * Stores the editor's code if it deserves a backup, and otherwise removes the stored code. The exercise's starter,
   * its solution, and code that equals its `replacement` need no backup.
   */
  #storeOnlyReadersCode(replacement?: string): void {
    const view = this.exercise?.view;
    const code = this.#editor?.text ?? "";
    const needsBackup = ![replacement, view?.starter, view?.solution].includes(code);
    // Storing an empty text removes the stored code.
    this.saved.java.set(this.name, needsBackup ? code : "");
  }

  /** Stores `code` and shows it in the editor, in place of the solution or of a stepped listing. */
  #showCode(code: string): void {
    const { exercise } = this;
    this.saved.java.set(this.name, code);

    if (exercise) exercise.showsSolution = false;
    for (const program of this.#steppablePrograms) this.programs.leaveSteps(program);
    if (this.#editor) this.#editor.text = code;
    request(this, { do: "panel", panel: "java" });
  }

  /**
   * The buttons of an exercise. Check takes the place of Run as the main button.
   * `stepped` is the name of the program that is being stepped through, if any.
   */
  #exerciseActions(exercise: Exercise, stepped: string | undefined, button: Button): TemplateResult {
    const { programs, name, language } = this;
    const messages = exerciseMessages[language];
    const start = (mode: StartMode): Promise<void> => this.#start(mode);
    if (stepped !== undefined) return programs.buttons(stepped, start, button, language);

    const checkButton = exercise.progress
      ? button(messages.cancel, () => exercise.cancel())
      : button(messages.check, () => this.#gradeExercise(exercise), "primary");
    const unstyledButton: Button = (label, act) => button(label, act);
    const resetLabel = html`<span title=${messages.resetHint}>${messages.reset}</span>`;

    return html`${checkButton} ${programs.buttons(name, start, unstyledButton, language)}
    ${button(resetLabel, () => this.#replaceCode(exercise.view.starter), "link")}
    ${button(labMessages[language].share, () => this.#share(), "link")}`;
  }

  /** The choice of a program and its buttons, outside an exercise. */
  #programActions(button: Button): TemplateResult {
    const { programs, name, language } = this;
    const names = [...new Set([...programs.names, ...this.saved.java.names, name])];
    const choose = ({ currentTarget: select }: Event): void => {
      if (select instanceof HTMLSelectElement) request(select, { do: "show-java", name: select.value });
    };

    return html`<select aria-label=${javaMessages[language].program} @change=${choose}>
        ${names.map((other) => html`<option .selected=${other === name}>${other}</option>`)}
      </select>
      ${programs.buttons(name, (mode) => this.#start(mode), button, language)}`;
  }

  #actions(stepped: string | undefined, button: Button): TemplateResult {
    const { name, language, exercise } = this;
    const canRestore = this.saved.java.canRestore(name) && stepped === undefined;
    const restoreLabel = playgroundMessages[language].editor.restore;

    return html`<div class="actions">
      ${exercise ? this.#exerciseActions(exercise, stepped, button) : this.#programActions(button)}
      ${canRestore ? button(restoreLabel, () => this.#restoreBackup(), "link") : nothing}
      ${button(javaMessages[language].completeFile, () => this.#toggleCompleteFiles(), "link")}
    </div>`;
  }

  #verdicts(exercise: Exercise, button: Button): TemplateResult {
    const showRun = this.#showFailure.bind(this);
    const editing = { code: this.#editor?.text, runCode: this.#codeInRun, button, showRun };
    const verdict = exercise.showsSolution ? nothing : verdictView(exercise, editing, this.language);
    return html`<div class="verdicts" role="status">${verdict}</div>`;
  }

  /** What is shown in place of the editor: the solution or the complete files. */
  #overlay(button: Button): unknown {
    const { exercise, files, language } = this;
    if (exercise?.showsSolution) {
      return solutionView(exercise, button, () => this.#replaceCode(exercise.view.solution), language);
    }
    return files ? completeFiles(files, language) : undefined;
  }

  /** The programs that can be stepped here. A failing run may be about a second instance of the exercise's program. */
  get #steppablePrograms(): string[] {
    return this.exercise ? this.programs.names : [this.name];
  }

  /** A note that the editor's code has not been run. It is empty if the run has exactly this code. */
  #draftNote(button: Button): TemplateResult | typeof nothing {
    const messages = javaMessages[this.language];
    const codeInRun = this.#codeInRun;
    const hasRun = codeInRun !== undefined;
    if (hasRun && (!this.#editor || this.#editor.text === codeInRun)) return nothing;

    return html`<p class="interpreter">
      ${messages.draft} ${hasRun ? button(messages.showRunText, () => this.#replaceCode(codeInRun), "link") : nothing}
    </p>`;
  }

  /** Carries out a button's action. An exception is shown in the list of errors. */
  async #attempt(act: () => unknown): Promise<void> {
    try {
      await act();
    } catch (error) {
      this.errors = [{ from: 0, where: "", message: messageOf(error, this.language) }];
    }
  }

  override render(): TemplateResult {
    const { programs, name, language, exercise } = this;
    const stepped = this.#steppablePrograms.find((program) => programs.isStepped(program) && programs.process(program));
    const isStepping = stepped !== undefined;
    const process = programs.process(stepped ?? name);
    const button: Button = (label, act, style = "") =>
      html`<button class=${style} @click=${this.#buttons.onClick(() => this.#attempt(act))}>${label}</button>`;

    const overlay = this.#overlay(button);
    const stepper = (program: string): TemplateResult =>
      html`<step-java
        .process=${process}
        .breakpoints=${programs.breakpoints(program)}
        .language=${language}
      ></step-java>`;

    // While an exercise's program runs without printing, no empty output box is drawn.
    const isSilentExercise = exercise && process?.output.length === 0 && isAlive(process);
    const output =
      process && !isSilentExercise
        ? javaOutput(process, language, { isPlaying: programs.isPlaying })
        : html`<p class="interpreter">${javaMessages[language].interpreter}</p>`;

    return html`${this.#actions(stepped, button)} ${exercise ? this.#verdicts(exercise, button) : nothing}
      ${overlay ?? nothing}
      <div class="text" ?hidden=${isStepping || overlay !== undefined}></div>
      ${isStepping && !overlay ? stepper(stepped) : nothing} ${errorList(this.errors, this.#editor, language)}
      ${isStepping ? nothing : this.#preparation(button)} ${exercise ? nothing : this.#draftNote(button)} ${output}`;
  }
}
