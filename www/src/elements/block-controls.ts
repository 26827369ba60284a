// The base class of the controls below a page's code block, for shell commands and for Java listings. It has the
// buttons Edit, Reset and Run for real, and shows the verdict on a run and the picture of its cluster.
// A subclass adds the buttons that start the block, and draws its output. page-runner.ts runs the blocks.
//
// - The "host" is the page that embeds steplog. It owns the block's markup, and may replace it at any time.
// - The "frame" is the host's outermost element of the block. It is hidden while the editor takes its place.
// - A "job" is one run of a block, and the "stage" is the picture of the cluster on which it runs.
// - A block is "skipped" if the author's text cannot run here. It then shows the reason instead of Run.
// - A listing is "stepped" while the reader steps through its lines.
// - A "scenario" block is a listing that runs as a client of a lab's experiment. Its attribute `as` names the client.
// - "Run for real" shows the steps that repeat the block outside the browser.

import { LitElement, html, nothing, type CSSResultGroup, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { Memo } from "../basics/memo.js";
import { SKIPPED } from "../chapter/attributes.js";
import { textOf, type Block, type Chapter } from "../chapter/blocks.js";
import type { ChapterCluster } from "../chapter/cluster.js";
import type { Job, Runnable } from "../chapter/job.js";
import type { Outcome } from "../chapter/outcome.js";
import { isRefused } from "../chapter/plan/description.js";
import type { Choices } from "../chapter/runner.js";
import { verdictOf, type Verdict } from "../chapter/verdict.js";
import { prefetchInView } from "../dom/prefetch.js";
import { shared } from "../dom/theme.js";
import { loadCodecs, loadEngine, type JavaCheck } from "../engine/index.js";
import { loadChunk } from "../engine/load.js";
import { EngineStatus } from "../lab/engine-status.js";
import type { Knobs } from "../lab/storyboards.js";
import { messageOf } from "../messages/error-message.js";
import { languageOf } from "../messages/language.js";
import { proseMessages, type ProseMessages } from "../messages/prose.js";
import { ChangingButtons } from "../playground/changing-buttons.js";
import { outputBoxStyles, terminalStyles } from "../playground/terminal-lines.js";
import type { RealRun } from "../views/checks/real-steps.js";
import { sentenceStyles } from "../views/sentences.js";
import { blockStyles } from "./block-controls.css.js";
import { BlockEdit } from "./block-edit.js";
import { BlockLayout } from "./block-layout.js";
import { awaitsLaterBlock, closingView, remarksView, skippedView } from "./block-remarks.js";
import { pageChapter, preOf } from "./page-chapter.js";
import type { PageRunner, ShownRun, Surprise } from "./page-runner.js";
import type { StepCommand } from "./step-command.js";

/** The styles that hide a host's block. They leave `display` alone, with which the host's tabs select a block. */
const HIDDEN = { position: "fixed", visibility: "hidden" };

/** The controls of all blocks in the page. */
const allControls = new Set<BlockControls>();
/** The page's one runner, which loads with the engine. */
let runner: PageRunner | undefined;

/** A block, and the chapter that the page's blocks form. */
interface LocatedBlock {
  chapter: Chapter;
  block: Block;
}

export abstract class BlockControls extends LitElement {
  /** The <step-command> element that wraps the block. */
  @property({ attribute: false }) command!: StepCommand;
  /** The picture of the block's cluster. It is undefined if the lab beside the block shows that picture. */
  @state() stage: LitElement | undefined;
  @state() protected failure = "";
  /** The result of a listing's last compilation. */
  @state() protected check: JavaCheck | undefined;
  /** Whether the block is waiting for the engine, its cluster or the editor. */
  @state() private starting = false;
  @state() private isEditorLoaded = false;
  /** What Run for real offers, while its steps are shown. */
  @state() private realRun: RealRun | undefined;
  /** Why the author's text cannot run, if it cannot. The block is then shown as skipped, without a Run button. */
  @state() private skipReason: string | undefined;
  /** Whether the picture is left out, because the block's job has done nothing that a picture would show. */
  @state() private isStageOmitted = false;
  /** What the reader should know before this block's first Run. */
  @state() private surprise: Surprise | undefined;
  /** Whether the block has come into view. Only then is `surprise` kept up to date. */
  #isPreloaded = false;
  /** Whether this block has started last. Only that block may take the stage or scroll without being asked to. */
  #isLatest = false;
  #isSkipReasonKnown = false;
  /** Whether the reader has pressed Run. If the block then turns out to be skipped, the reason is shown unfolded. */
  #wasTried = false;
  /** The block's text, with any edit by the reader. It is undefined while no block is attached. */
  #edit: BlockEdit | undefined;
  /** The knobs that the reader has chosen on the stage of a scenario block. */
  #knobs: Knobs | undefined;
  /** Caches the verdict of a block that has ended, because comparing its output is too slow to do in each frame. */
  readonly #verdict = new Memo<Verdict>();
  /** The block's frame, while the editor or the stepped listing takes its place. */
  #hiddenFrame: HTMLElement | undefined;
  /** A job that must not be shown: the host has replaced its text, or a later Run has failed to start. */
  #staleJob: Job | undefined;
  /** Whether the job was running at the previous render. */
  #wasRunning = false;
  #cancelPrefetch: (() => void) | undefined;
  readonly #blockChanges = new MutationObserver(() => this.#attachEdit());
  readonly #layout = new BlockLayout(this, () => (this.#hiddenFrame ? undefined : this.#edit?.block.frame));
  readonly #engineStatus = new EngineStatus(this);
  readonly #buttons = new ChangingButtons(this, ".buttons button");

  static override styles: CSSResultGroup = [shared, terminalStyles, outputBoxStyles, sentenceStyles, blockStyles];

  // ---- what a subclass provides ----

  /** Runs the block. */
  protected abstract start(): Promise<void>;

  /** Draws the buttons that start and stop the block. */
  protected abstract buttons(): TemplateResult;

  /** What is drawn below the buttons, such as the output. */
  protected abstract below(): unknown;

  /** The listing with its current line, while it is stepped. It takes the place of the block and of its editor. */
  protected stepped(): TemplateResult | undefined {
    return undefined;
  }

  // ---- preparing the first Run ----

  /** Loads and prepares what the block's first Run needs. It is called when the block comes into view. */
  protected async preload(): Promise<void> {
    const experiment = import("./block-lab.js").then(({ fetchExperimentOf }) => fetchExperimentOf(this.locate().block));
    const [loadedRunner] = await Promise.all([BlockControls.#loadRunner(), loadCodecs(), experiment]);

    // This block is examined first. The others follow, so that skipped ones are marked before the reader comes to them.
    const { chapter, block } = this.locate();
    for (const controls of [this, ...allControls]) await controls.#findSkipReason(chapter);

    this.#isPreloaded = true;
    this.surprise = await loadedRunner.surpriseOf(chapter, block);

    const isAnyStarting = [...allControls].some(({ starting }) => starting);
    if (!this.skipReason && !isAnyStarting) await loadedRunner.prepare(chapter, block, languageOf(this));
  }

  static async #loadRunner(): Promise<PageRunner> {
    const { PageRunner } = await loadChunk(import("./page-runner.js"));
    runner ??= new PageRunner((cluster) => allControls.forEach((controls) => controls.#redrawIfAffected(cluster)));
    return runner;
  }

  /** Updates what the blocks say before their first Run. Call this once other blocks have run, or been reset. */
  async #findSurprises(): Promise<void> {
    const { chapter } = this.locate();
    for (const controls of allControls) {
      const block = chapter.blocks.find((block) => preOf(block) === controls.#edit?.block.pre);
      if (block && controls.#isPreloaded) controls.surprise = await runner?.surpriseOf(chapter, block);
    }
  }

  /** Asks the plan why the block cannot run, and stores the answer. Only an optional block can be skipped. */
  async #findSkipReason(chapter: Chapter): Promise<void> {
    const edit = this.#edit;
    const block = chapter.blocks.find((block) => preOf(block) === edit?.block.pre);
    if (this.#isSkipReasonKnown || !block?.isOptional) return;

    const [{ limitOf }] = await Promise.all([loadChunk(import("./block-plan.js")), loadEngine()]);
    const limit = await limitOf(chapter, block);
    // Meanwhile the host may have replaced the block.
    if (edit !== this.#edit) return;

    this.skipReason = limit?.[languageOf(this)];
    this.#isSkipReasonKnown = true;
  }

  /** Whether the block cannot run. Call this before a Run. A block that the reader is editing is never skipped. */
  protected async isSkipped(): Promise<boolean> {
    if (this.#edit?.isOpen) return false;

    this.#wasTried = true;
    if (!this.#isSkipReasonKnown) await this.waitFor(this.#findSkipReason(this.locate().chapter));
    return this.skipReason !== undefined;
  }

  // ---- attaching to the host's block ----

  override connectedCallback(): void {
    super.connectedCallback();
    allControls.add(this);
    this.#cancelPrefetch = prefetchInView(this, () => this.preload());
    this.requestUpdate();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    allControls.delete(this);
    this.#cancelPrefetch?.();
    this.#blockChanges.disconnect();

    if (this.isRunning) void this.attempt(() => this.run?.job.interrupt({ reason: "reader" }));
    if (runner?.stage.isOf(this)) void runner.stage.remove();
    this.#edit = undefined;
    this.#setHiddenFrame(undefined);
  }

  protected override willUpdate(): void {
    if (!this.#edit) this.#attachEdit();
  }

  /**
   * Connects these controls to the block's current text. This is repeated when the block changes, since a host may
   * render it again, or reuse its element for the listing of another page or tab.
   */
  #attachEdit(): void {
    const isAttached = this.#edit !== undefined && !this.#edit.isStale;
    if (!this.isConnected || isAttached) return;

    const { block, pre } = this.command;
    // The run of the text that the element had before is not shown.
    if (this.#edit) this.#staleJob = this.run?.job ?? this.#staleJob;
    this.realRun = undefined;
    this.#edit = block && new BlockEdit(block);
    this.skipReason = block?.pre.getAttribute(SKIPPED) ?? undefined;
    this.#isSkipReasonKnown = this.skipReason !== undefined;

    if (this.#edit?.isOpen) void this.attempt(() => this.#loadEditor());
    this.#blockChanges.observe(pre ?? this.command, { childList: true, characterData: true, subtree: true });
    this.requestUpdate();
  }

  // ---- state, also for subclasses ----

  protected get text(): ProseMessages {
    return proseMessages[languageOf(this)];
  }

  /** The block's text, with the reader's edit. */
  protected get code(): string | undefined {
    return this.#edit?.text;
  }

  protected get isEdited(): boolean {
    return this.#edit?.isChanged ?? false;
  }

  /** The block's latest run, with its job and its cluster. Undefined before the first Run. */
  protected get run(): ShownRun | undefined {
    const run = this.#latestRun;
    return run?.job === this.#staleJob ? undefined : run;
  }

  get #latestRun(): ShownRun | undefined {
    return this.#edit && runner?.runOf(this.#edit.block.pre);
  }

  /** Removes the output, sentences, remarks and picture of a Run that has ended, because a later Run replaces them. */
  protected forgetEndedRun(): void {
    if (!this.run || this.isRunning) return;

    this.#staleJob = this.run.job;
    if (runner?.stage.isOf(this)) void runner.stage.remove();
    this.requestUpdate();
  }

  protected get isRunning(): boolean {
    return this.run?.job.isRunning ?? false;
  }

  /** Whether the block has run on a copy of a lesson's cluster. */
  protected get isOnCopy(): boolean {
    return this.run?.cluster.kind === "copy";
  }

  /** The page as it is now, and this block in it. */
  protected locate(): LocatedBlock {
    const chapter = pageChapter(this.command.getRootNode() as ParentNode);
    const block = chapter.blocks.find((block) => preOf(block) === this.#edit?.block.pre);
    if (!block) throw new Error(this.text.noBlock);
    return { chapter, block };
  }

  // ---- rendering ----

  override render(): TemplateResult {
    const { text, run } = this;
    const isEditing = this.#edit?.isOpen;
    const editButton = this.button(text.edit, () => this.edit(), "link");
    if (this.skipReason && !isEditing)
      return skippedView(this.skipReason, html`${editButton} ${this.#editStatus()}`, this.#wasTried, languageOf(this));

    // While a listing is stepped, only the subclass's buttons are shown.
    const stepped = this.stepped();
    const canEdit = !isEditing && !stepped;
    const canReset = (isEditing || run) && !stepped;
    const verdict = this.#currentVerdict();
    const failure = this.failure || run?.job.obstacle?.[languageOf(this)];
    // The output shows its newest lines, unless the block has run to its end without an error.
    const isReadFromStart = this.#status(verdict) === "passed" && !run?.job.stop && !stepped;

    return html`<div class="scene">
      ${stepped ?? this.#editor()}
      <div class="result" data-status=${this.#status(verdict)}>
        <div class="buttons" lang=${languageOf(this)}>
          ${this.buttons()} ${canEdit ? editButton : nothing}
          ${canReset ? this.button(text.reset, this.#resetPage, "link") : nothing}
          ${!run && this.surprise === "unrunBlocks" ? this.button(text.runWithEarlier, this.#runWithEarlier, "link") : nothing}
          ${run && this.isStageOmitted ? this.button(text.showStage, () => this.#openStage(), "link") : nothing}
          ${stepped ? nothing : this.#editStatus()} ${this.#engineStatus.render(languageOf(this), () => undefined)}
          ${stepped ? nothing : this.#forRealButton()}
        </div>
        <div class="output ${isReadFromStart ? "from-start" : ""}">
          ${this.realRun ? html`<step-real-steps .run=${this.realRun} .language=${languageOf(this)} @keydown=${stopPropagation}></step-real-steps>` : nothing}
          ${this.below()} ${failure ? html`<p role="alert">${failure}</p>` : nothing}
          ${!run && this.surprise === "savedActions" ? this.#savedActionsRemark() : nothing}
          ${run && verdict && !stepped ? this.#remarks(run, verdict) : nothing}
        </div>
        ${this.stage ? html`<div class="picture">${this.stage}</div>` : nothing}
      </div>
    </div>`;
  }

  #savedActionsRemark(): TemplateResult {
    const { savedActions, startOver } = this.text;
    return html`<p class="remark">${savedActions} ${this.button(startOver, this.#startClusterOver)}</p>`;
  }

  #forRealButton(): TemplateResult {
    return html`<button
      class="link for-real"
      aria-expanded=${this.realRun !== undefined}
      aria-disabled=${this.starting}
      @click=${this.#buttons.onClick(() => this.attempt(() => this.#toggleRealRun()))}
    >
      ${this.text.forReal}
    </button>`;
  }

  async #toggleRealRun(): Promise<void> {
    if (this.realRun || (await this.isSkipped())) this.realRun = undefined;
    else this.realRun = await this.waitFor(this.#collectRealRun());
  }

  async #collectRealRun(): Promise<RealRun> {
    const [{ realRunOf }] = await Promise.all([loadChunk(import("./block-for-real.js")), loadEngine()]);
    const { run } = this;
    const args = this.check?.sources[0]?.arguments ?? [];
    // The chosen knobs belong to the block's last run, so they do not count after a Reset has removed that run.
    const lastRun = { knobs: run && this.#knobs, args, topics: run?.paced.java.topics ?? [] };
    const { chapter, block } = this.locate();
    return realRunOf(chapter, block, lastRun, languageOf(this));
  }

  /** Closes "Run for real" in all blocks after an edit, because their steps may include the edited block's old text. */
  #closeRealRuns(): void {
    for (const controls of allControls) controls.realRun = undefined;
  }

  /** The verdict on the last compilation or run. Undefined if there has been neither. */
  #currentVerdict(): Verdict | undefined {
    const { check, run, isRunning } = this;
    const language = languageOf(this);
    const judge = (block: Runnable, outcome: Outcome): Verdict => {
      // The author may mark a block with expectations, such as its output. They apply only to the unedited text, and
      // only once its run has ended. A block that has nothing but a language has no expectations.
      const ignoresExpectations = isRunning || textOf(block) !== block.text;
      return verdictOf(ignoresExpectations ? { language: block.language } : block, outcome, language);
    };

    // A listing that cannot run is judged by its compilation alone.
    if (check && !check.canRun) return this.#verdict.of([check, language], () => judge(this.locate().block, { check }));
    if (!run) return undefined;

    const { job } = run;
    const judgeJob = (): Verdict => judge(job.block, job.outcome);
    return isRunning ? judgeJob() : this.#verdict.of([job, job.progressUs, language], judgeJob);
  }

  #status(verdict: Verdict | undefined): unknown {
    if (this.starting) return "starting";
    if (this.isRunning) return "running";
    if (this.failure) return "failed";
    return verdict?.status ?? nothing;
  }

  /** If the result is unexpected, a remark that the cause may be the order in which the reader has run things. */
  #orderRemark(run: ShownRun, { problems, hasOtherOutput, caveats }: Verdict): string | undefined {
    // If the console refuses the author's own text, the block fails in any order.
    const isUnedited = textOf(run.job.block) === run.job.block.text;
    const failsAnyway = isRefused(run.plan) && isUnedited;
    const lacksRecords = caveats.includes("noData") && !awaitsLaterBlock(run);
    const isUnexpected = problems.length > 0 || hasOtherOutput || lacksRecords;
    if (failsAnyway || !isUnexpected) return undefined;

    if (run.order === "broken") return this.text.outOfOrder;
    // A block that was edited since its last Run more likely fails because of that edit.
    if (run.order === "repeated") return isUnedited ? this.text.repeated : undefined;
    return run.cluster.hasEarlierActions ? this.text.earlierActions : undefined;
  }

  #remarks(run: ShownRun, verdict: Verdict): TemplateResult {
    const cause = this.#orderRemark(run, verdict);
    const rerunButton = this.button(run.order === "repeated" ? this.text.runAnew : this.text.runEarlier, this.#runAnew);
    const goTo = (us: number): void => void this.attempt(() => this.#showMoment(run, us));
    return html`${closingView(run, languageOf(this), goTo)} ${remarksView(run, verdict, languageOf(this))}
    ${cause ? html`<p class="remark">${cause} ${rerunButton}</p>` : nothing}`;
  }

  protected override updated(): void {
    const isReplaced = this.renderRoot.querySelector("step-java, step-block-editor") !== null;
    this.#setHiddenFrame(isReplaced ? (this.#edit?.block.frame as HTMLElement | undefined) : undefined);

    const hasJustEnded = this.#wasRunning && !this.isRunning;
    this.#wasRunning = this.isRunning;
    if (!this.#isLatest) return;

    const { run } = this;
    if (this.isStageOmitted && run && hasPicture(run)) void this.attempt(() => this.#showStage());
    if (hasJustEnded && !this.stepped()) this.#layout.reveal();
  }

  /** Hides `frame`, and shows the frame that was hidden before. */
  #setHiddenFrame(frame: HTMLElement | undefined): void {
    if (frame === this.#hiddenFrame) return;
    for (const name of Object.keys(HIDDEN)) this.#hiddenFrame?.style.removeProperty(name);
    for (const [name, value] of Object.entries(HIDDEN)) frame?.style.setProperty(name, value, "important");
    this.#hiddenFrame = frame;
  }

  #editor(): unknown {
    const edit = this.#edit;
    if (!edit?.isOpen || !this.isEditorLoaded) return nothing;
    return html`<step-block-editor
      .text=${edit.text}
      .isJava=${edit.block.language === "java"}
      .check=${this.check}
      .listener=${this.#editorListener}
      .language=${languageOf(this)}
      @keydown=${stopPropagation}
    ></step-block-editor>`;
  }

  readonly #editorListener = {
    // If the block is running, the runner first ends that job.
    run: (): void => void this.attempt(() => this.start()),
    changed: (text: string): void => {
      if (this.#edit) this.#edit.text = text;
      this.#closeRealRuns();
      this.requestUpdate();
    },
  };

  #editStatus(): unknown {
    const edit = this.#edit;
    const { text } = this;
    return html`${edit?.canRestore ? this.button(text.restoreEdit, () => this.edit(edit.takeBackup()), "link") : nothing}
    ${edit?.isChanged ? html`<span>${edit.isSaved ? text.edited : text.editNotSaved}</span>` : nothing}`;
  }

  // ---- the reader's actions ----

  /** Draws a button whose click carries out `act` through `attempt`. `style` is its CSS class. */
  protected readonly button = (label: unknown, act: () => unknown, style = ""): TemplateResult =>
    html`<button class=${style} aria-disabled=${this.starting} @click=${this.#buttons.onClick(() => this.attempt(act))}>
      ${label}
    </button>`;

  /** Carries out an action of the reader, and shows any error. It does nothing while the block is starting. */
  protected async attempt(act: () => unknown): Promise<void> {
    if (this.starting) return;

    this.failure = "";
    try {
      await act();
      // The reader may continue stepping through a listing after another block has taken the stage.
      if (this.stepped() && !runner?.stage.isOf(this)) await this.#showStage();
    } catch (error) {
      this.failure = messageOf(error, languageOf(this));
    }
  }

  #withButtonsDisabled<Result>(loading: Promise<Result>): Promise<Result> {
    this.starting = true;
    return loading.finally(() => (this.starting = false));
  }

  /**
   * Waits for something that needs the engine. Meanwhile the buttons do nothing, and the engine's download is shown.
   */
  protected waitFor<Result>(loading: Promise<Result>): Promise<Result> {
    return this.#withButtonsDisabled(this.#engineStatus.during(loading));
  }

  /** Starts the block, or `commands` in its place. This does not start the clock; the caller does that. */
  protected async startJob(choices: Choices, commands?: string): Promise<ShownRun> {
    const { chapter, block } = this.locate();
    if (commands !== undefined) block.edited = commands;
    this.realRun = undefined;
    // The chosen knobs belong to the block's previous run. After a Reset, that run is gone.
    if (!this.#latestRun) this.#knobs = undefined;

    // The engine's download takes longest, so it starts first. The runner reports a failure.
    loadEngine().catch(() => undefined);
    const run = await this.waitFor(this.#startAndShowStage({ chapter, block }, choices)).catch((error: unknown) => {
      this.forgetEndedRun();
      throw error;
    });

    void this.#findSurprises();
    if (!choices.isStepped) this.followResult();
    return run;
  }

  /** Keeps the result in view while it grows, until the reader's next input. */
  protected followResult(): void {
    void this.updateComplete.then(() => this.#layout.follow());
  }

  async #startAndShowStage({ chapter, block }: LocatedBlock, choices: Choices): Promise<ShownRun> {
    const loadedRunner = await BlockControls.#loadRunner();
    const run = await loadedRunner.start(chapter, block, languageOf(this), { ...choices, knobs: this.#knobs });
    for (const controls of allControls) controls.#isLatest = controls === this;
    this.#layout.start();

    // A picture that is open stays open, since the reader may have opened it to inject a fault for this Run.
    const { stage } = loadedRunner;
    const isWanted = stage.isOf(this) || stage.isShownByPlayground(this, block, run);
    if (isWanted || choices.isStepped || hasPicture(run)) {
      await this.#showStage();
    } else {
      await stage.removeOther(this);
      this.isStageOmitted = true;
    }
    return run;
  }

  /** Renders again if a change of this cluster may affect the block. Undefined stands for all clusters. */
  #redrawIfAffected(cluster: ChapterCluster | undefined): void {
    if (!cluster) {
      this.requestUpdate();
      return;
    }

    // A shell block that has ended stays as it is. A listing shows its process at the cluster's current position.
    const mayChange = this.isRunning || this.#wasRunning || this.run?.job.block.language === "java";
    if (this.run?.cluster === cluster && mayChange) this.requestUpdate();
  }

  async #showStage(): Promise<void> {
    const rerun = (knobs: Knobs): void => {
      this.#knobs = knobs;
      void this.attempt(() => this.start());
    };
    this.isStageOmitted = false;
    if (this.run) await runner?.stage.show(this, this.locate().block, this.run, rerun);
  }

  /** Shows the picture at the reader's request, and scrolls to it. */
  async #openStage(): Promise<void> {
    if (!runner?.stage.isOf(this)) await this.#showStage();
    await this.updateComplete;
    await this.stage?.updateComplete;
    this.stage?.scrollIntoView({ block: "nearest" });
  }

  /** Moves the block's picture to an instant. Another block may have taken the stage since this one ran. */
  async #showMoment({ cluster, paced }: ShownRun, us: number): Promise<void> {
    await this.#openStage();

    cluster.rememberPresent();
    cluster.run.pause();
    await cluster.run.seek(us);
    if (!cluster.isRewound && !paced.java.isHeld) paced.java.resume();
  }

  readonly #startClusterOver = async (): Promise<void> => {
    if (runner) await this.waitFor(runner.startClusterOver(this.locate().block));
    await this.#findSurprises();
  };

  /** Runs the blocks before this one that have not run, in the page's order, and then runs this block. */
  readonly #runWithEarlier = async (): Promise<void> => {
    const { chapter, block } = this.locate();
    if (runner) await this.waitFor(runner.runEarlier(chapter, block, languageOf(this)));
    await this.start();
  };

  readonly #runAnew = async (): Promise<void> => {
    await this.#startClusterOver();
    await this.#runWithEarlier();
  };

  /** Loads the editor. Meanwhile the page shows the author's text, so the buttons, which run the edit, are disabled. */
  async #loadEditor(): Promise<void> {
    if (this.isEditorLoaded) return;
    await this.#withButtonsDisabled(loadChunk(import("./block-editor.js")));
    this.isEditorLoaded = true;
  }

  /** Opens and focuses the editor. With `replacement`, the editor gets that text instead of the current one. */
  protected async edit(replacement?: string): Promise<void> {
    const edit = this.#edit;
    if (!edit) throw new Error(this.text.noBlock);

    if (replacement === undefined) edit.open();
    else edit.text = replacement;
    this.#closeRealRuns();

    await this.#loadEditor();
    this.requestUpdate();
    await this.updateComplete;
    this.renderRoot.querySelector<HTMLElement>("step-block-editor")?.focus();
  }

  /** The blocks depend on each other's results, so all of them start over, with their clusters. */
  readonly #resetPage = async (): Promise<void> => {
    await runner?.startOver();
    for (const controls of allControls) controls.reset();
    await this.#findSurprises();
  };

  protected reset(): void {
    this.#edit?.reset();
    this.check = undefined;
    this.realRun = undefined;
    this.failure = "";
    this.requestUpdate();
  }
}

/** Whether a run has something to show in a picture. A scenario block always has: its lab's clients and knobs. */
function hasPicture({ job, paced }: ShownRun): boolean {
  return Boolean(job.block.client) || paced.activity.isVisible(job);
}

/** Keeps a key event from the host page. A host such as mdBook would turn the page on a plain key. */
export function stopPropagation(event: Event): void {
  event.stopPropagation();
}
