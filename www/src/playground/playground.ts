// <step-playground>: the playground mode of <step-lab>. It owns a live run, and turns commands into actions on it.
// Its base class in viewer.ts draws the run. This file loads and replaces scenarios, and saves the reader's work.
//
// - The property `opening` is what <step-lab> asks for: an experiment, and perhaps a link or saved work to restore.
// - A "scenario" is an experiment that has been opened as a session of the engine.
// - A "replacement" is a scenario that the reader has chosen since: a built-in one ("preset"), an edited file, or the
//   lab's own experiment after Start over. A replacement ignores the link in `opening`.
// - A "challenge" is a task that the reader solves with actions, and an "exercise" one that is solved with Java code.
//   Each has a banner above the picture.
//
// The engine takes a while to download. Meanwhile an "opening picture" is shown: either one in the site's index.html
// (the "static" picture), or one that is drawn from stored data. Clicks on either are repeated once the run is live.

import { html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { loadCatalog, type Catalog } from "../catalog/catalog.js";
import { customElement } from "../dom/custom-element.js";
import { isPrerendering } from "../dom/prefetch.js";
import { exerciseNames } from "../engine/assets.js";
import { engineDownload } from "../engine/download.js";
import { loadCodecs, type Scene, type Verdict } from "../engine/index.js";
import { nextTask } from "../engine/scheduler.js";
import type { StoredOpening } from "../engine/still.js";
import type { LabStatus } from "../lab/element.js";
import { EngineStatus } from "../lab/engine-status.js";
import { playgroundParameters, shareUrl } from "../lab/link.js";
import { FILE_NAME } from "../lab/saved-work.js";
import { compressFile, decompressFile, downloadExperiment, openScenario } from "../lab/scenario.js";
import type { Base, Opening, Scenario } from "../lab/scenario.js";
import { SceneFitter } from "../lab/scene-fitter.js";
import type { Subject } from "../lab/shared-run.js";
import { messageOf } from "../messages/error-message.js";
import { javaMessages } from "../messages/java.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { LiveRun } from "../run/live-run.js";
import { parseLink, type Link } from "../run/parse-link.js";
import { currentBranch } from "../run/run-state.js";
import { prefersReducedMotion } from "../views/cluster/motion.js";
import { raises, type Command } from "../views/commands.js";
import type { PlaygroundCommand } from "../views/playground-commands.js";
import { clockBar, toolbar } from "./bars.js";
import { Caption } from "./caption.js";
import { CHALLENGE_PREFIX, ChallengeBanner, challengeStyles } from "./challenge.js";
import { controllerWait } from "./controller-wait.js";
import { removeStaticOpening, repeatClicks } from "./early-clicks.js";
import { Exercise } from "./exercise.js";
import { freeName } from "./forms.js";
import { historyPanel } from "./history.js";
import { JavaPrograms } from "./java-programs.js";
import { renderTrial } from "./live-cluster.js";
import { openingNotice, replacedLinkNotice } from "./opening-notice.js";
import { loadStoredOpening } from "./opening-picture.js";
import { PANEL_MODULES, needsConsole, type Panels } from "./panels.js";
import { SavedBranches } from "./saved-branches.js";
import { scenarioMenu } from "./scenario-menus.js";
import { SlowMotion } from "./slow-motion.js";
import { startUs } from "./start.js";
import { UndoneWork, keepUndoneJava } from "./undo.js";
import { Viewer, type Parts } from "./viewer.js";

/** A run that has opened, with what belongs to it. */
interface OpenPlayground {
  run: LiveRun;
  scenario: Scenario;
  java: JavaPrograms;
  caption: Caption;
  exercise: Exercise | undefined;
}

/** A scenario that a load has opened, and that is about to be shown. */
interface LoadedScenario {
  run: LiveRun;
  scenario: Scenario;
  isReplacement: boolean;
}

@customElement("step-playground")
export class StepPlayground extends Viewer<LiveRun> {
  @property({ attribute: false }) opening!: Opening;
  /** The run that is shown. It is undefined until the first load has succeeded. */
  @state() private open: OpenPlayground | undefined;
  /** The data of the opening picture. */
  @state() private storedOpening: StoredOpening | undefined;
  /** The name of the program in the Java panel. */
  @state() private shownJava: string | undefined;
  @state() private failure = "";
  @state() private catalog: Catalog | undefined;
  /** Slows time while replicas are reassigned, so that the reader can follow that. */
  readonly #slowMotion = new SlowMotion();
  readonly #engineStatus = new EngineStatus(this);
  /** The buttons that the reader has clicked in the opening picture. They are clicked again once the run is live. */
  readonly #earlyClicks: Element[] = [];
  #challenge = new ChallengeBanner();
  #savedBranches: SavedBranches | undefined;
  /** What Undo has removed. It is offered back until the journal changes in another way. */
  #undone: UndoneWork | undefined;
  /** The link that the reader has followed, while their saved work is shown in its place and does not continue it. */
  #replacedLink: Link | undefined;
  /** Aborting this cancels the current load. */
  #abortLoad = new AbortController();
  /** Resolves when the latest load has ended, whether or not it has succeeded. */
  #whenLoaded: Promise<void> | undefined;
  /** Aborting this removes the listeners that `connectedCallback` has added. */
  #abortListeners = new AbortController();
  #isVisible = true;
  /** Whether time stopped only because the playground left the screen. */
  #suspended = false;

  static override styles = [Viewer.styles, challengeStyles];

  protected override get run(): LiveRun | undefined {
    return this.open?.run;
  }

  private get java(): JavaPrograms | undefined {
    return this.open?.java;
  }

  override connectedCallback(): void {
    super.connectedCallback();
    this.#abortListeners = new AbortController();
    const { signal } = this.#abortListeners;

    const visibility = new IntersectionObserver((entries) => {
      this.#isVisible = entries.at(-1)?.isIntersecting ?? true;
      this.#suspendIfUnseen();
    });
    visibility.observe(this);
    signal.addEventListener("abort", () => visibility.disconnect());

    const savePosition = (): void => {
      if (this.open && !isPrerendering()) this.#savedBranches?.savePosition(parseLink(this.#link()));
    };
    addEventListener("pagehide", savePosition, { signal });

    const showOtherTabsWork = (): void => {
      this.#savedBranches?.refresh();
      this.open?.run.redraw();
    };
    addEventListener("focus", showOtherTabsWork, { signal });
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#abortListeners.abort();
    this.#abortLoad.abort();
    this.open = undefined;
  }

  /** Pauses the run while neither the playground nor a code block of the page shows it, and resumes it afterwards. */
  #suspendIfUnseen(): void {
    const run = this.open?.run;
    if (this.#isVisible || run?.isWatched) {
      if (this.#suspended) run?.play();
      this.#suspended = false;
    } else {
      if (run?.playing) this.#suspended = true;
      run?.pause();
    }
  }

  // ---- the code blocks of the page ----

  /** Resolves once commands can run. Rejects with the reason if they cannot. */
  async whenOpen(): Promise<LiveRun> {
    await this.updateComplete;
    await this.#whenLoaded;
    if (!this.open) throw new Error(this.failure);
    return this.open.run;
  }

  /** Replaces the run with a new one of the lab's own experiment. */
  startOver(): Promise<void> {
    const neitherPresetNorFile: Base = {};
    return this.#replace(neitherPresetNorFile);
  }

  // ---- loading ----

  protected override shouldUpdate(changed: PropertyValues): boolean {
    if (changed.has("opening")) {
      this.#whenLoaded = this.#engineStatus.during(this.#load());
      void this.#showOpeningPicture(this.opening);
    }
    return super.shouldUpdate(changed);
  }

  async #showOpeningPicture(opening: Opening): Promise<void> {
    const stored = await loadStoredOpening(opening);
    // If the static picture is shown and the engine has arrived, the run will soon be live, so that picture stays.
    const keepsStaticPicture = globalThis.steplogOpening?.picture.isConnected && engineDownload.percent === 100;
    if (stored && keepsStaticPicture) return;

    // Meanwhile the lab may have asked for another opening.
    if (this.opening === opening) this.storedOpening = stored;
    const clicksOnStaticPicture = removeStaticOpening();
    this.#earlyClicks.push(...clicksOnStaticPicture);
  }

  /**
   * Opens the scenario of `opening`, or else the `replacement` that the reader has chosen. The current scenario stays
   * on the screen until the new one has started.
   */
  async #load(replacement?: Base): Promise<void> {
    // Lit also updates an element that was removed while the update was pending.
    if (!this.isConnected) return;

    this.#abortLoad.abort();
    this.#abortLoad = new AbortController();
    const { signal } = this.#abortLoad;
    const { opening, language } = this;
    const isReplacement = replacement !== undefined;

    // Until the new run is shown, a later load or a failure must close it.
    let run: LiveRun | undefined;
    const closeNewRun = (): void => run?.close();
    signal.addEventListener("abort", closeNewRun);

    try {
      const [scenario] = await Promise.all([openScenario(opening, language, replacement), PANEL_MODULES.console?.()]);
      run = this.#createRun(scenario);
      if (!signal.aborted) await run.seek(startUs(run.session, isReplacement ? undefined : opening));
      // If the load was aborted before the run existed, the listener above had nothing to close.
      if (signal.aborted) return closeNewRun();

      const loaded = { run, scenario, isReplacement };
      await this.#prepareFirstRender(loaded, language, signal);
      if (signal.aborted) return closeNewRun();

      await this.#loadCatalogForBanner(run);
      if (signal.aborted) return closeNewRun();

      signal.removeEventListener("abort", closeNewRun);
      this.#show(loaded);
    } catch (error) {
      closeNewRun();
      if (!signal.aborted) this.#showLoadFailure(messageOf(error, language));
    }
  }

  #createRun({ session }: Scenario): LiveRun {
    return new LiveRun(session, {
      moved: (transition) => this.moved(transition),
      beforeAction: loadCodecs,
      acted: () => this.#journalChanged(),
      progressed: (fraction) => this.showProgress(fraction),
    });
  }

  /**
   * Loads what the run's first render needs. If no run is shown yet, it also renders a trial picture off the page, so
   * that the templates are compiled in a task of their own.
   */
  async #prepareFirstRender(loaded: LoadedScenario, language: Language, signal: AbortSignal): Promise<void> {
    const showsJava = this.#programToShow(loaded) !== undefined;
    if (showsJava) {
      // An exercise's check may need the codecs. It is not an action, so `beforeAction` would not load them for it.
      await Promise.all([loadCodecs(), nextTask(), PANEL_MODULES.java?.()]);
    } else {
      await nextTask();
    }

    if (!signal.aborted && !this.open) renderTrial(loaded.run, language);
    await nextTask();
  }

  /** The banner needs the catalog only to link to the next challenge or exercise, so a failure to load is ignored. */
  async #loadCatalogForBanner(run: LiveRun): Promise<void> {
    const { name } = run.state.lesson;
    const hasBanner = name.startsWith(CHALLENGE_PREFIX) || exerciseNames.includes(name);
    if (hasBanner) this.catalog = await loadCatalog().catch(() => undefined);
  }

  /** A run that is shown already stays, with a notice. Without one, the message takes the playground's place. */
  #showLoadFailure(message: string): void {
    if (this.open) return this.showError(message);
    this.failure = message;
    this.#emit("step-error", { message });
  }

  /**
   * The program that the Java panel opens with, if any. In order of preference: the exercise's, a declared program that
   * the reader has edited, the one that `opening` requests, or the first that the reader has added.
   */
  #programToShow({ run: { session, journal }, isReplacement }: LoadedScenario): string | undefined {
    const [edited] = journal.flatMap(({ action }) => (action.kind === "program" ? action.client : []));
    const [added] = journal.flatMap(({ action }) => (action.kind === "run-java" ? action.name : []));
    const requested = isReplacement ? undefined : (this.opening.program ?? added);
    return session.exercise()?.program ?? edited ?? requested;
  }

  /** Closes the current run, and shows the loaded one in its place. */
  #show(loaded: LoadedScenario): void {
    const { run, scenario, isReplacement } = loaded;
    const { saved } = this.opening;
    const link = isReplacement ? undefined : this.opening.link;
    const isFirstRun = !this.open;
    this.dialog.close();
    this.open?.run.close();

    this.open = this.#withJavaAndExercise(loaded);
    const { exercise } = this.open;
    this.#savedBranches = new SavedBranches(run, saved.scenario, parseLink(this.#link()), this.language);
    this.shownJava = this.#programToShow(loaded);
    this.#choosePanel(run);
    this.toggleAttribute("exercise", exercise !== undefined);
    this.#resetView(run);
    this.notice = openingNotice(run, link, scenario.unread, this.language);
    this.#replacedLink = link && !exercise ? saved.originReplacedBy(link) : undefined;
    if (!this.#opensPaused(this.open, link)) run.play();

    // A replacement is saved at once. A draft in the file editor belongs to the old scenario, and becomes a backup.
    if (isReplacement) {
      saved.files.discard(FILE_NAME);
      this.#journalChanged();
    }
    // If a link claims that the exercise's code fails, or if that code has passed before, it is checked again.
    if (link && exercise) {
      exercise.checkLink(link, saved).catch((error: unknown) => this.showError(messageOf(error, this.language)));
    }

    if (isFirstRun) this.#emit("step-ready", this.#status(run));
    void this.#repeatEarlyClicks();
  }

  /** Whether a new run waits for Play. `link` is the link that it was opened from. */
  #opensPaused({ run, exercise }: OpenPlayground, link: Link | undefined): boolean {
    // Saved work is a link too, but it continues. Any other link, also one from a lesson, is about one instant.
    const showsLinkedInstant = link !== undefined && this.opening.saved.scenario.link?.text !== link.text;
    if (showsLinkedInstant || exercise) return true;

    // A timed challenge would otherwise fail before the reader has read it.
    return Boolean(run.session.challenge()?.timed) || prefersReducedMotion();
  }

  /** Creates the controller of the run's Java programs, and that of its exercise if it has one. */
  #withJavaAndExercise({ run, scenario, isReplacement }: LoadedScenario): OpenPlayground {
    const changed = (): void => this.requestUpdate();
    const view = run.session.exercise();
    // The programs of an exercise or of a lesson must run from the start, to meet its records and faults.
    const rerunsDeclared = view !== undefined || (this.opening.isLesson && !isReplacement);
    const java = new JavaPrograms(run, changed, { rerunsDeclared });
    const caption = new Caption(this, run);
    if (!view) return { run, scenario, java, caption, exercise: undefined };

    const exercise = new Exercise(view, run, java, {
      changed,
      checked: ({ failure }: Verdict, code: string) => {
        if (!failure) this.opening.saved.solution = code;
        this.#emit("step-verdict", { experiment: run.state.lesson.name, passed: failure === undefined });
      },
      linkChanged: () => {
        // The opened link no longer describes the run, so the notice loses what it has said about that link.
        this.notice = openingNotice(run, undefined, [], this.language);
        this.#journalChanged();
      },
      showCode: () => this.showPanel("java"),
    });
    return { run, scenario, java, caption, exercise };
  }

  #choosePanel(run: LiveRun): void {
    if (this.shownJava !== undefined) return this.showPanel("java");
    // A reader who has run an edited file stays in the editor.
    if (this.panel === "editor") return;

    // A challenge's banner already takes room from the picture.
    const opensConsole = !run.session.challenge() && needsConsole(run.state.lesson, run.controls, run.journal);
    this.panel = "console";
    if (opensConsole) this.panelSize.unfold();
    else this.panelSize.fold();
  }

  /** Forgets what was shown of the previous run. */
  #resetView(run: LiveRun): void {
    this.failure = "";
    this.shownTopic = "";
    this.sceneFitter = new SceneFitter({ isLive: true });
    this.#challenge = new ChallengeBanner();
    this.#undone = undefined;
    // Errors that the journal has from the start get no notice.
    this.reportedErrors = run.journal.filter(({ error }) => error).length;
  }

  async #repeatEarlyClicks(): Promise<void> {
    const clicked = [...removeStaticOpening(), ...this.#earlyClicks.splice(0)];
    const isComplete = await repeatClicks(clicked, this);
    if (!isComplete) this.notice = playgroundMessages[this.language].clickNotRepeated;
  }

  /** Saves the work and notifies the host page, after the run's actions have changed. */
  #journalChanged(): void {
    if (!this.open) return;
    this.#undone = undefined;
    this.#replacedLink = undefined;
    this.#save();
    this.#emit("step-change", this.#status(this.open.run));
  }

  /** The parameters of a share link to the current run. The work is saved in the same form. */
  #link(): string {
    if (!this.open) return "";
    const { run, scenario, exercise } = this.open;
    return playgroundParameters(this.opening.source.name, run, scenario.base, exercise?.failingFaults);
  }

  #save(): void {
    // A page that the browser is prerendering must not overwrite work that the reader has saved since.
    if (isPrerendering()) return;
    const isSaved = this.#savedBranches?.save(parseLink(this.#link()), this.language);
    if (!isSaved) this.notice = playgroundMessages[this.language].notSaved;
  }

  #status({ state: { lesson, position }, journal }: LiveRun): LabStatus {
    return {
      experiment: this.opening.source.name,
      mode: "playground",
      step: undefined,
      stepCount: 0,
      us: position.us,
      atEnd: false,
      knobs: Object.fromEntries(lesson.knobs.map(({ name, value }) => [name, value])),
      changed: journal.length > 0,
      link: this.#link(),
    };
  }

  #emit(type: string, detail: object): void {
    this.dispatchEvent(new CustomEvent(type, { detail, bubbles: true, composed: true }));
  }

  // ---- commands ----

  protected override async handle(command: Command | PlaygroundCommand, run: LiveRun): Promise<void> {
    switch (command.do) {
      case "start-over":
        return this.startOver();
      case "try-again":
        return this.#retryChallenge(run);
      case "open-preset":
        return this.#replace({ preset: command.preset });
      case "run-file":
        return this.#replace({ file: await compressFile(command.toml) });
      case "open-saved":
        return this.#openSaved(command.link);
      case "delete-saved":
        return this.#savedBranches?.delete(command.link);
      case "restore-saved":
        return this.#savedBranches?.restore(command.link);
      case "download-file":
        return downloadExperiment(await this.#currentFile());
      case "show-java":
        return this.#showJava(command.name ?? this.#newProgramName(run), run);
      case "show-line":
        this.java?.showSteps(command.program);
        await run.seekEvent(command.event);
        return this.#showJava(command.program, run);
      case "toggle-hint":
        this.#challenge.showsHint = !this.#challenge.showsHint;
        return;
      case "show-solution":
        return this.#playSolution(run, command.actions);
      // The remaining cases only prepare for the command, which the base class then carries out.
      case "panel":
        // `#javaName` may be the name of saved code that has never run. That name would vanish, and the panel with it,
        // if the reader emptied the editor. So it is remembered.
        if (command.panel === "java") this.shownJava = this.#javaName;
        break;
      case "dismiss":
        this.#undone = undefined;
        break;
      case "reassign":
        this.#slowMotion.start(run);
        break;
      case "menu":
        // These menus describe the run at one instant, so time stops.
        if (command.menu.menu === "share" || command.menu.menu === "real") run.pause();
        if (command.menu.menu === "presets") this.catalog = await loadCatalog();
    }
    return super.handle(command, run);
  }

  protected override async moveInTime(command: Command | PlaygroundCommand, run: LiveRun): Promise<void> {
    switch (command.do) {
      case "switch":
        run.pause();
        return run.switchTo(command.branch);
      case "restore":
        run.pause();
        return this.#undone?.restore(run);
      case "undo":
        run.pause();
        return this.#undo(run);
      default:
        return super.moveInTime(command, run);
    }
  }

  async #undo(run: LiveRun): Promise<void> {
    // An Undo that removes only one action keeps any earlier offer to restore several.
    const undone = UndoneWork.of(run) ?? this.#undone;
    keepUndoneJava(run, this.opening.saved.java);
    await run.undo();
    this.notice = "";
    this.#undone = undone;
  }

  /** The program of the Java panel. Without a program there is no such panel. */
  get #javaName(): string | undefined {
    return (
      this.open?.exercise?.view.program ?? this.shownJava ?? this.java?.names[0] ?? this.opening.saved.java.names[0]
    );
  }

  #showJava(name: string, run: LiveRun): Promise<void> {
    this.dialog.close();
    this.shownJava = name;
    return super.handle({ do: "panel", panel: "java" }, run);
  }

  #newProgramName({ state }: LiveRun): string {
    const drafts = this.opening.saved.java.names.map((name) => ({ name }));
    return freeName("App", [...state.lesson.clients, ...drafts]);
  }

  /** Starts a branch without actions. The failed attempt stays in the history, and an edited file stays as it is. */
  async #retryChallenge(run: LiveRun): Promise<void> {
    await run.openLink([], startUs(run.session, undefined));
    if (!run.session.challenge()?.timed && !prefersReducedMotion()) run.play();
  }

  /** Plays a challenge's solution as a new branch, so that the reader's own attempt stays in the history. */
  async #playSolution(run: LiveRun, actions: string[]): Promise<void> {
    // The run is still computing an earlier move.
    if (run.progress !== undefined) return;
    this.sceneFitter.closeGap();
    await run.openLink(actions);
    this.notice = run.unapplied.length > 0 ? labMessages[this.language].linkUnapplied(run.unapplied) : "";
    this.showPanel("history");
    run.play();
  }

  async #replace(base: Base): Promise<void> {
    this.dialog.close();
    this.#whenLoaded = this.#load(base);
    await this.#whenLoaded;
  }

  /** Replaces the run with a saved branch, as a reload would open it. The run's own branches stay saved. */
  async #openSaved(link: Link): Promise<void> {
    const { source, seed, knobs, saved, isLesson } = this.opening;
    saved.scenario.save(link);
    this.opening = { source, seed, knobs, saved, isLesson, link };
    this.#emit("step-change", this.#status(await this.whenOpen()));
  }

  /** What the Share menu shares or exports. */
  readonly #sharedRun = (): Subject => {
    const link = this.#link();
    const topics = this.shownTopic ? [this.shownTopic] : [];
    return { source: this.opening.source, link: parseLink(link), url: shareUrl(link), topics };
  };

  /** The scenario as a file. That is the reader's own text, with its comments, until an action makes it out of date. */
  readonly #currentFile = async (): Promise<string> => {
    if (!this.open) return "";
    const { run, scenario } = this.open;
    const { file } = scenario.base;
    return file && run.journal.length === 0 ? decompressFile(file, this.language) : run.session.exportToml();
  };

  // ---- rendering ----

  override render(): TemplateResult {
    const { language } = this;
    const text = playgroundMessages[language];
    const lab = labMessages[language];
    if (this.failure)
      return html`<div class="failure" lang=${language} role="alert">
        <b>${lab.failed}</b>
        <pre>${this.failure}</pre>
        <button @click=${() => void this.#load()}>${lab.retry}</button>
        <button @click=${() => void this.startOver()}>${text.startOver}</button>
      </div>`;

    if (this.open) return this.renderRun(this.open.run);

    const stored = this.storedOpening;
    const picture =
      stored &&
      html`<step-opening-picture
        .clicked=${this.#earlyClicks}
        .stored=${stored}
        .language=${language}
      ></step-opening-picture>`;
    return this.renderWaiting(text.loading, html`${picture} ${this.#engineStatus.render(language, () => undefined)}`);
  }

  protected override parts(run: LiveRun, scene: Scene): Parts {
    const { language, catalog } = this;
    const exercise = this.open?.exercise;
    this.#slowMotion.follow(run, scene);

    const canLeave = this.opening.isLesson && !exercise;
    const leaveButton = html`<button class="link" @click=${raises({ do: "leave-playground" })}>
      ${labMessages[language].lessonMode}
    </button>`;
    const bars =
      exercise?.banner(catalog, language) ??
      html`${toolbar(run, this.shownTopic, language)} ${this.#challenge.render(run, catalog, language)}`;
    const actions = currentBranch(run.state.branches)?.actions ?? [];
    const menuContext = { language, catalog, subject: this.#sharedRun, actions, currentFile: this.#currentFile };

    return {
      heading: html`<h2 id="title">${run.state.lesson.title[language]}</h2>
        ${canLeave ? leaveButton : nothing}`,
      bars,
      // Only a challenge shows the experiment's own counters. A lesson's counters describe its script, and would leave
      // out what the reader sends.
      counters: scene.counters.length > 0 && run.session.challenge() ? scene.counters : [],
      activity: this.#activity(run),
      panels: this.#panels(run),
      clock: html`${this.#undone?.render(run, language)} ${controllerWait(run, scene, language)}
      ${replacedLinkNotice(this.#replacedLink, language)} ${clockBar(run, language)}`,
      popover: (shown) => ("menu" in shown ? scenarioMenu(shown, menuContext) : undefined),
    };
  }

  /** The text below the picture. Call this after the challenge's banner has been rendered. */
  #activity(run: LiveRun): Parts["activity"] {
    const text = playgroundMessages[this.language];
    if (this.#challenge.isSolved) return text.challenge.solved;

    const hasBanner = this.open?.exercise || run.session.challenge();
    const needsHint = run.journal.length === 0 && !hasBanner;
    return this.open?.caption.render(this.language) ?? (needsHint ? text.hint : "");
  }

  #panels(run: LiveRun): Panels {
    const { language } = this;
    const text = playgroundMessages[language];
    const exercise = this.open?.exercise;
    const javaName = this.#javaName;

    const labels: Panels["labels"] = {
      ...(javaName !== undefined && { java: javaMessages[language].panel }),
      ...text.panels,
    };
    // The file would hold the solution, and cannot express a check.
    if (exercise) delete labels.editor;

    const editor = (): TemplateResult =>
      html`<step-editor
        .scenario=${this.open?.scenario}
        .currentFile=${this.#currentFile}
        .saved=${this.opening.saved}
        .language=${language}
      ></step-editor>`;
    const java = (): TemplateResult =>
      html`<step-java-panel
        .programs=${this.java}
        .exercise=${exercise}
        .name=${javaName}
        .saved=${this.opening.saved}
        .language=${language}
      ></step-java-panel>`;
    const history = (): TemplateResult =>
      historyPanel(run, text.historyHint, language, { footer: this.#savedBranches?.render(language) });
    return { labels, own: { editor, java, history } };
  }

  protected override updated(): void {
    // A code block of the page may have started or ended on this run, which decides whether time runs off screen.
    if (this.run?.watchers.size) this.#suspendIfUnseen();

    const reassignmentTarget = this.#slowMotion.target;
    if (reassignmentTarget !== undefined) this.revealCard(reassignmentTarget);
    super.updated();
  }
}
