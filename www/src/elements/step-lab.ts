// <step-lab>: loads an experiment when it comes into view, and connects it to attributes, events and the keyboard.
// docs/reference/elements.md describes its interface. A lab shows one of two things:
//
// - A lesson, which the reader follows step by step. A `Player` holds its state, and lab/lesson.ts draws it. A lesson
//   may open from a storyboard, without the engine. Its run then has no `session` until a command needs one.
// - The playground, which is a <step-playground> element. A lesson that it was opened from stays loaded behind it.
//
// The sections of the class follow a lab's life:
//
// 1. Connecting: an observer sets `hasComeIntoView`.
// 2. Loading: that change, or a change of the attributes, makes `shouldUpdate` call `#load`.
// 3. Commands: buttons and keys raise commands, which `handle` carries out.
// 4. Rendering: after each render, `updated` fits the picture, animates it, and notifies the page.
//
// The "host" is the page that embeds the lab. A "link" is a share link, which describes a run and a position in it.

import { LitElement, html, render, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { customElement } from "../dom/custom-element.js";
import { FocusKeeper } from "../dom/focus-keeper.js";
import { isPrerendering } from "../dom/prefetch.js";
import { loadEngine, type Scene, type Tab } from "../engine/index.js";
import { loadChunk } from "../engine/load.js";
import { nextTask } from "../engine/scheduler.js";
import type { DetailsView } from "../lab/details.js";
import type { LabStatus, StepLabElement } from "../lab/element.js";
import { EngineStatus } from "../lab/engine-status.js";
import { documentParsed } from "../lab/inline-file.js";
import { shortcut } from "../lab/keyboard.js";
import { labStyles } from "../lab/lab-styles.js";
import { linkParameters, linkTo, playgroundParameters, shareUrl } from "../lab/link.js";
import { openLesson, type OpenLesson } from "../lab/open-lesson.js";
import { PictureMotion, isSamePlace } from "../lab/picture-motion.js";
import type { Player } from "../lab/player.js";
import { Popover } from "../lab/popover.js";
import { Room } from "../lab/room.js";
import { SavedWork } from "../lab/saved-work.js";
import type { Opening } from "../lab/scenario.js";
import type { Source } from "../lab/source.js";
import { knobsOf, type Knobs } from "../lab/storyboards.js";
import { loadView } from "../lab/view-modules.js";
import { messageOf } from "../messages/error-message.js";
import { labMessages, type LabMessages } from "../messages/lab.js";
import { languageOf, type Language } from "../messages/language.js";
import type { StepPlayground } from "../playground/playground.js";
import { parseKnobs, parseSeed, parseStep, parseView } from "../run/attributes.js";
import { parseLink, type Link } from "../run/parse-link.js";
import type { Destination, RunState } from "../run/run-state.js";
import { prefersReducedMotion } from "../views/cluster/motion.js";
import { COMMAND, type Command, type Details } from "../views/commands.js";
import { sourceOf } from "./lab-source.js";

/** A lab starts to load this far before it scrolls into view. */
const PRELOAD_MARGIN = "200px";

const TEXT_PROPERTIES = ["experiment", "src", "storyboard", "seed", "knobs", "step", "view", "mode", "state"] as const;

/** A change of one of these properties loads the lab again. */
const RELOADING_PROPERTIES = ["hasComeIntoView", "experiment", "src", "seed", "knobs", "mode", "state"];

/** The popovers that describe one instant of the run. The picture must show that same instant. */
const DETAILS_OF_AN_INSTANT = ["record", "frame", "batch"];

/** Makes a property trigger an update even if it is set to the same value, since the reader may have moved the lab. */
const ALWAYS = { hasChanged: () => true };

/** The module that draws lessons. It is downloaded on demand, and has arrived before any lab has a player. */
let lessonModule: typeof import("../lab/lesson.js");

async function importLessonModule(): Promise<typeof lessonModule> {
  lessonModule = await loadChunk(import("../lab/lesson.js"));
  return lessonModule;
}

/** What one load of a lab opens. */
interface LoadRequest {
  source: Source;
  /** The link that the reader has followed, if any. */
  link: Link | undefined;
  /** The playground's work that the browser has stored for this experiment. */
  saved: SavedWork;
  text: LabMessages;
  /** Aborted when the lab is unloaded, or loads again. */
  signal: AbortSignal;
}

@customElement("step-lab")
export class StepLab extends LitElement implements StepLabElement {
  @property() experiment = "";
  @property() src = "";
  @property() storyboard = "";
  @property() seed = "";
  @property(ALWAYS) knobs = "";
  @property(ALWAYS) step = "";
  @property(ALWAYS) view = "";
  @property() mode = "";
  @property() state = "";
  @property({ reflect: true, useDefault: true }) theme = "";
  /**
   * This property only triggers a render. The built-in `lang` property sets the attribute, which `languageOf` reads.
   */
  @property({ attribute: "lang" }) protected ownLanguage = "";
  @property({ type: Boolean }) autoplay = false;
  @state() private player: Player | undefined;
  @state() private failure = "";
  /** What the playground opens. It is set while the playground is shown. */
  @state() private playground: Opening | undefined;
  /**
   * When a code block beside the lab runs, this is the picture of that block's cluster. It is drawn over the lab.
   * stage-placement.ts sets it.
   */
  @state() stage: HTMLElement | undefined;
  /** Whether the lab has come near the viewport. It does not load before that. */
  @state() private hasComeIntoView = false;
  /** Measures the space for the picture, and switches to full screen. A wide full screen is "split" into two views. */
  readonly #layout = new Room(this);
  readonly #popover = new Popover<DetailsView>(this);
  readonly #motion = new PictureMotion();
  /** Shows the progress or the failure of the engine's download. */
  readonly #engineStatus = new EngineStatus(this);
  /** Loads the engine for a lesson that has opened from a storyboard. Undefined for any other lesson. */
  #startEngine: OpenLesson["startEngine"];
  #latestCommand: Command | undefined;
  /** The experiment's name, by which links refer to this lab. */
  #name = "";
  /** Whether the followed link was cut short, and which of its actions this version cannot read. */
  #linkProblem: { truncated: boolean; unread: string[] } | undefined;
  /** Aborting this cancels the current load, and closes the run that it has opened. */
  #abortLoad = new AbortController();
  /** Resolves when the latest load has ended, whether or not it has succeeded. */
  #whenLoaded: Promise<void> | undefined;
  /** Aborting this removes the listeners that `connectedCallback` has added. */
  #abortListeners = new AbortController();
  /** What the last render showed, to detect a change that the host must be told of. */
  #lastRendered: { state: RunState; isAtStart: boolean } | undefined;

  static override styles = labStyles;

  constructor() {
    super();
    // If a render removes the focused control, the focus moves to the Next button or to the lab.
    new FocusKeeper(this, ".lab", ".next, [slot=next]");
    this.addEventListener(COMMAND, (event) => {
      event.stopPropagation();
      this.#act((event as CustomEvent<Command>).detail);
    });
    this.addEventListener("keydown", this.#keydown);
  }

  // ---- connecting ----

  override connectedCallback(): void {
    super.connectedCallback();
    this.#abortListeners = new AbortController();
    const { signal } = this.#abortListeners;

    const visibility = new IntersectionObserver(
      (entries) => {
        // Entries that were queued before a removal may still be delivered.
        if (signal.aborted) return;
        if (entries.at(-1)?.isIntersecting) this.hasComeIntoView = true;
        else void this.player?.playback.stop();
        this.requestUpdate();
      },
      { rootMargin: PRELOAD_MARGIN },
    );
    visibility.observe(this);
    signal.addEventListener("abort", () => visibility.disconnect());

    // Nothing intersects in a page that is being prerendered.
    if (isPrerendering() && this.mode === "playground") this.hasComeIntoView ||= !this.hidden;
    addEventListener("hashchange", this.#hashChanged, { signal });
    this.#revealIfLinked();
  }

  readonly #hashChanged = (): void => {
    if (linkTo(this.#name)) this.#whenLoaded = this.#load();
    this.#revealIfLinked();
  };

  #revealIfLinked(): void {
    // If this import fails, the page does not scroll, and the browser's console says why.
    if (linkTo()) void import("./reveal.js").then(({ revealIfLinked }) => revealIfLinked(this));
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#abortListeners.abort();
    this.#unload();
    this.hasComeIntoView = false;
  }

  // ---- loading ----

  /** Reacts to changed properties. This is done here, because Lit skips the later hooks if this returns false. */
  protected override shouldUpdate(changed: PropertyValues): boolean {
    this.#normalizeTextProperties();

    const mustLoad = this.hasComeIntoView && RELOADING_PROPERTIES.some((name) => changed.has(name));
    if (mustLoad) this.#whenLoaded = this.#load();
    else if (this.player) this.#followViewAndStep(this.player, changed).catch(this.#fail);

    // While the engine replays a new branch, the previous picture stays.
    return !this.player?.run.replaying;
  }

  /** Makes each text property a string. Removing an attribute sets null, and frameworks set undefined and numbers. */
  #normalizeTextProperties(): void {
    for (const name of TEXT_PROPERTIES) {
      if (typeof this[name] !== "string") this[name] = String(this[name] ?? "");
    }
  }

  /** Applies a change of the attribute `view` or `step` to the open lesson. */
  async #followViewAndStep(player: Player, changed: PropertyValues): Promise<void> {
    if (changed.has("view")) player.chosenView = parseView(this.view, labMessages[this.#language]);
    if (!changed.has("step")) return;

    await player.playback.stop();
    const start = this.#startDestination();
    // At "first", the lesson shows the scene before its first step, and waits for the reader to play that step.
    player.holdsFirstStep = start === "first";
    await player.run.go(start);
  }

  /** Where the `step` attribute opens the lesson. */
  #startDestination(): Destination {
    const step = parseStep(this.step, labMessages[this.#language]) ?? "first";
    return typeof step === "number" ? { step } : step;
  }

  /** Opens the lesson or the playground. `forcesLesson` ignores the attribute `mode`, any link and any saved work. */
  async #load({ forcesLesson = false } = {}): Promise<void> {
    this.#unload();
    this.#abortLoad = new AbortController();
    const { signal } = this.#abortLoad;
    const text = labMessages[this.#language];

    try {
      // With an async script, the parser may not have reached the end of an inline file.
      if (!this.experiment && !this.src) await documentParsed();
      if (signal.aborted) return;

      const source = sourceOf(this, text);
      this.#name = source.name;
      const link = forcesLesson ? undefined : this.#followedLink;
      const request = { source, link, saved: new SavedWork(source.name, link), text, signal };

      if (forcesLesson) await this.#openLesson(request);
      else await this.#openLessonOrPlayground(request);
    } catch (error) {
      if (!signal.aborted) this.#fail(error);
    }
  }

  /** The link that the reader has followed. One in the page's URL overrides one in the attribute `state`. */
  get #followedLink(): Link | undefined {
    return linkTo(this.#name) ?? this.#stateLink;
  }

  get #stateLink(): Link | undefined {
    return this.state ? parseLink(this.state) : undefined;
  }

  /** Opens the playground if the reader has saved work there, or if the attribute `mode` or the link asks for it. */
  #openLessonOrPlayground(request: LoadRequest): Promise<void> {
    const { link, saved, signal } = request;

    // Saved work is stored as a link too. A hidden lab ignores it, because code blocks run on that lab's cluster, and
    // the reader could not see what the saved work has put there.
    const linkToSavedWork = this.hidden ? undefined : saved.scenario.link;
    if (linkToSavedWork) return this.#openPlayground(saved, linkToSavedWork, signal);

    const asksForPlayground = this.mode === "playground" || link?.playground;
    return asksForPlayground ? this.#openPlayground(saved, link, signal) : this.#openLesson(request);
  }

  /** Opens the lesson's run, and shows it. What the link specifies overrides the attributes. */
  async #openLesson({ source, link, saved, text, signal }: LoadRequest): Promise<void> {
    const start = link?.destination ?? this.#startDestination();
    const view = link?.view ?? parseView(this.view, text);
    const seed = parseSeed(link?.seed || this.seed, text);
    const knobs = parseKnobs(link?.knobs || this.knobs, text);
    const changed = (): void => this.requestUpdate();

    const [lesson, { Player }] = await Promise.all([
      openLesson(
        { source, seed, knobs, link, start },
        { signal, changed, failed: this.#fail, whileLoading: (work) => this.#engineStatus.during(work) },
      ),
      importLessonModule(),
    ]);
    if (!lesson || signal.aborted) return;

    // Only the opened experiment tells that it is an exercise. An exercise needs the playground's Java editor.
    if (lesson.run.state.lesson.isExercise) return this.#openPlayground(saved, link, signal);

    this.#linkProblem = link && { truncated: link.truncated, unread: lesson.unread };
    const player: Player = new Player(lesson.run, changed, () => this.#animatedView(player));
    player.chosenView = view;
    player.holdsFirstStep = start === "first";
    await this.#prepareFirstRender(player, signal);
    if (signal.aborted) return;

    this.#startEngine = lesson.startEngine;
    this.player = player;
    const playsAtOnce = this.autoplay && !linkTo(source.name) && !prefersReducedMotion();
    if (playsAtOnce) await player.handle({ do: "play-or-pause" });
  }

  /**
   * Downloads the script of the first view, and renders the lesson once off the page. Most of a first render is
   * compiling the templates, and this trial does that in a task of its own.
   */
  async #prepareFirstRender(player: Player, signal: AbortSignal): Promise<void> {
    if (player.canDraw(player.view)) await loadView(player.view);
    await nextTask();
    if (signal.aborted) return;

    const trial = lessonModule.labTemplate(player, { language: this.#language, space: this.#layout.space });
    render(trial, new DocumentFragment());
    await nextTask();
  }

  /** The view whose animation plays. That is the cluster while the lab is split, or the chosen view cannot be drawn. */
  #animatedView(player: Player): Tab | undefined {
    if (prefersReducedMotion()) return undefined;
    return !this.#layout.split && player.canDraw(player.view) ? player.view : "cluster";
  }

  /** Resolves to whether the player has a session. If the engine does not load, the lesson goes on without it. */
  async #loadEngineFor(player: Player): Promise<boolean> {
    // The views' scripts arrive before the engine. A failure is reported when a view is drawn.
    this.#loadViews(player).catch(() => undefined);
    try {
      // The progress stays in view while the engine catches up.
      if (this.#startEngine) player.run = (await this.#engineStatus.during(this.#startEngine())) ?? player.run;
    } catch (error) {
      if (this.player === player) this.#engineStatus.failure = { error };
    }
    this.requestUpdate();
    return this.player === player && player.run.session !== undefined;
  }

  /** Downloads the script of the current view. A split lab can show any view beside it, so it downloads all. */
  async #loadViews({ tabs, view }: Player): Promise<void> {
    const views = this.#layout.split ? tabs : [view];
    await Promise.all(views.map(loadView));
  }

  /** Shows the playground with the run that `link` describes. `program` is a Java program to show in its editor. */
  async #openPlayground(
    saved: SavedWork,
    link: Link | undefined,
    signal: AbortSignal,
    program?: string,
  ): Promise<void> {
    const { seed, knobs, mode } = this;
    const source = sourceOf(this, labMessages[this.#language]);
    // The engine's download takes longest, so it starts first. The playground reports a failure.
    loadEngine().catch(() => undefined);
    await loadChunk(import("../playground/playground.js"));
    if (!signal.aborted)
      this.playground = { source, seed, knobs, link, saved, isLesson: mode !== "playground", program };
  }

  async #leavePlayground(): Promise<void> {
    this.playground = undefined;
    if (this.player) this.#emit("step-change", this.#status(this.player));
    else await this.#load({ forcesLesson: true });
  }

  #unload(): void {
    this.player?.playback.pause();
    this.#abortLoad.abort();
    this.#popover.close();
    this.player = undefined;
    this.playground = undefined;
    this.#lastRendered = undefined;
    this.#startEngine = undefined;
    this.#engineStatus.failure = undefined;
    this.failure = "";
  }

  readonly #fail = (error: unknown): void => {
    // Several renders may wait for the same script, and each reports its failure. Only the first is shown.
    if (this.failure) return;
    this.#unload();
    this.failure = messageOf(error, this.#language);
    this.#emit("step-error", { message: this.failure });
  };

  // ---- for the elements in the page's text ----

  /** Loads the lab also if it is off screen. */
  async loadNow(): Promise<void> {
    this.hasComeIntoView = true;
    await this.updateComplete;
    await this.#whenLoaded;
  }

  /** Returns from the playground, whose work stays saved. Resolves to undefined if the lab shows a failure. */
  async showLesson(): Promise<Player | undefined> {
    this.stage = undefined;
    await this.loadNow();
    if (this.playground) await this.#leavePlayground();
    return this.player;
  }

  /** The playground that the lab shows, or else its lesson's run. */
  async playgroundOrLessonRun(): Promise<StepPlayground | Player["run"]> {
    await this.loadNow();
    await this.updateComplete;

    const playground = this.renderRoot.querySelector<StepPlayground>("step-playground");
    if (playground) return playground;

    const run = this.player?.run;
    if (!run) throw new Error(this.failure);
    if (!run.replaying) return run;

    // A run cannot be read while it replays a branch.
    return nextTask().then(() => this.playgroundOrLessonRun());
  }

  /** Whether the lab is a playground on the screen, and opens with actions that the browser has saved. */
  get hasSavedActions(): boolean {
    if (this.hidden || this.mode !== "playground") return false;
    const { name } = sourceOf(this, labMessages[this.#language]);
    return Boolean(new SavedWork(name, linkTo(name) ?? this.#stateLink).scenario.link?.actions.length);
  }

  /** The current values of the lesson's knobs. Undefined until the lesson has loaded. */
  get chosenKnobs(): Knobs | undefined {
    return this.player && knobsOf(this.player.run.state.lesson);
  }

  sceneOf(player: Player): Scene {
    return player.fittedScene(this.#layout.space).scene;
  }

  // ---- commands ----

  /** Carries out a command from a button or a key. An error replaces the lab with its message. */
  #act(command: Command): void {
    this.#engineStatus.readerActed();
    this.handle(command).catch(this.#fail);
  }

  async handle(command: Command): Promise<void> {
    const { player } = this;
    this.#latestCommand = command;
    if (command.do === "leave-playground") {
      this.playground?.saved.scenario.save(undefined);
      return this.#leavePlayground();
    }
    if (!player) return;

    if (player.needsEngine(command)) {
      const hasEngine = await this.#loadEngineFor(player);
      // The reader may go on while the engine loads. A command that has waited for it is then out of date.
      if (!hasEngine || this.#latestCommand !== command) return;
    }

    switch (command.do) {
      case "open":
        await this.#openDetails(player, command.details, command.anchor);
        break;
      case "inspect-frame":
        await this.#openDetails(player, { show: "frame", frame: command.frame }, command.anchor);
        break;
      case "close":
        this.#popover.close();
        break;
      case "open-playground":
        await this.#continueInPlayground(player, command.program);
        break;
      case "toggle-full-screen":
        this.#layout.toggleFullScreen();
        break;
      case "apply":
        await this.#apply(player, command);
        break;
      default:
        if (command.do !== "seek-event") this.#popover.close();
        await player.handle(command);
        if (command.do === "predict") this.#emit("step-answer", { choice: command.choice });
    }
    this.requestUpdate();
  }

  /** Applies an action. If Kafka refuses a value from the settings popover, that popover shows the error. */
  async #apply(player: Player, command: Command): Promise<void> {
    const popover = this.#popover.content;
    try {
      await player.handle(command);
      this.#popover.close();
    } catch (error) {
      if (popover?.details.show !== "settings" || !(error instanceof Error)) throw error;
      popover.error = messageOf(error, this.#language);
    }
  }

  /** Stops the playback, and opens the popover with `details` beside `anchor`. */
  async #openDetails(player: Player, details: Details, anchor?: Element): Promise<void> {
    if (DETAILS_OF_AN_INSTANT.includes(details.show)) await player.showStepResult();
    else await player.playback.stop();

    const [{ DetailsView }] = await loadChunk(
      Promise.all([import("../lab/details.js"), import("../export/step-share.js")]),
    );

    // During the download, the lab may have loaded again, or begun to replay a branch.
    const { run } = player;
    if (this.player !== player || run.replaying) return;

    const link = this.#link(player);
    const source = sourceOf(this, labMessages[this.#language]);
    const shared = { source, link: parseLink(link), url: shareUrl(link), isScripted: run.state.lesson.scripted };
    await this.#popover.open(new DetailsView(details, run, shared), anchor);
  }

  async #continueInPlayground(player: Player, program?: string): Promise<void> {
    if (player.run.replaying) return;
    await player.playback.stop();
    this.#popover.close();
    if (this.#layout.fullScreen) this.#layout.toggleFullScreen();

    const link = parseLink(playgroundParameters(this.#name, player.run, {}));
    const saved = new SavedWork(this.#name, this.#followedLink);
    await this.#openPlayground(saved, link, this.#abortLoad.signal, program);
  }

  readonly #keydown = (event: KeyboardEvent): void => {
    if (!this.player || this.playground) return;
    if (event.ctrlKey || event.metaKey || event.altKey || event.key === "Tab") return;

    let command = this.#popover.hasFocus ? undefined : shortcut(event, this.player.traffic);
    if (event.key === "Escape") {
      // Escape closes the popover first, and then full screen. If there is nothing to close, the host gets the key.
      if (!this.#popover.content && !this.#layout.fullScreen) return;
      command = { do: this.#popover.content ? "close" : "toggle-full-screen" };
    }

    // A host such as mdBook turns pages and opens its search on plain keys, also those typed into our fields.
    event.stopPropagation();
    if (!command) return;
    event.preventDefault();
    this.#act(command);
  };

  // ---- rendering ----

  get #language(): Language {
    return languageOf(this);
  }

  override render(): TemplateResult {
    return html`${this.#ownContent()}${this.stage}`;
  }

  /** Draws the failure, the playground, the placeholder during a load, or the lesson. */
  #ownContent(): TemplateResult {
    const language = this.#language;
    const text = labMessages[language];
    const { player, playground } = this;

    if (this.failure)
      return html`<div class="failure" lang=${language} role="alert">
        <b>${text.failed}</b>
        <pre>${this.failure}</pre>
        <button @click=${() => void this.#load()}>${text.retry}</button>
      </div>`;
    if (playground) return html`<step-playground .opening=${playground} .language=${language}></step-playground>`;

    const engineStatus = this.#engineStatus.render(language, () => {
      if (player) void this.#loadEngineFor(player);
    });
    if (!player)
      return html`<div class="waiting" lang=${language} aria-busy="true">
        <slot>${text.loading}</slot>${engineStatus}
      </div>`;

    // A run that has only a storyboard's scenes cannot draw the views that have scripts of their own.
    const hasDataForViews = player.run.session || player.run.state.sequence;
    if (hasDataForViews) this.#loadViews(player).catch(this.#fail);
    return this.#lessonContent(player, engineStatus);
  }

  #lessonContent(player: Player, engineStatus: ReturnType<EngineStatus["render"]>): TemplateResult {
    const language = this.#language;
    const { space, fullScreen, split } = this.#layout;
    const openDetails = this.#popover.content?.details;

    return lessonModule.labTemplate(player, {
      language,
      space,
      fullScreen,
      split,
      engineStatus,
      notice: this.#notice(player.run),
      next: lessonModule.nextSlot(language),
      hasRecordOpen: openDetails?.show === "record",
      popover: this.#popover.render(labMessages[language], (view) => [
        view.details.show,
        view.render(this.sceneOf(player), language),
      ]),
      ...(openDetails?.show === "frame" && { frame: openDetails.frame.id }),
    });
  }

  /** What is wrong with the link or the lesson's file, if anything. */
  #notice({ unapplied, state }: Player["run"]): string {
    const text = labMessages[this.#language];
    const skipped = [...(this.#linkProblem?.unread ?? []), ...unapplied];
    if (this.#linkProblem?.truncated) return text.linkTruncated;
    if (skipped.length > 0) return text.linkUnapplied(skipped);

    const { problems } = state.timeline;
    const [warning] = state.lesson.warnings;
    if (warning) return text.warning(warning[this.#language]);
    return problems.length > 0 ? text.narrationProblems(problems.map((problem) => problem[this.#language])) : "";
  }

  protected override updated(): void {
    const { player } = this;
    if (!player || this.playground) return;

    const previous = this.#lastRendered;
    const current = { state: player.run.state, isAtStart: player.isAtStart };
    this.#fitPicture(player);
    this.#lastRendered = current;

    // A split lab, and a view that a storyboard cannot supply, need the engine.
    const lacksEngine = !player.run.session && (this.#layout.split || !player.canDraw(player.view));
    if (lacksEngine && this.#engineStatus.isIdle) void this.#loadEngineFor(player);

    // If fitting has asked for another render, the animation starts after that one.
    if (!this.isUpdatePending) this.#motion.update(this.renderRoot, player);

    const hasMoved = previous?.isAtStart !== current.isAtStart || !isSamePlace(previous.state, current.state);
    if (hasMoved) this.#emit(previous ? "step-change" : "step-ready", this.#status(player));
  }

  /** Measures the space for the picture. If that space has changed, this asks for another render. */
  #fitPicture(player: Player): void {
    const { state } = player.run;

    // At a lesson's step, samples of all its steps are measured, so that the picture keeps one size throughout.
    const samples = lessonModule.samplesOf(player, this.#layout.space, this.#language);
    if (samples) {
      const isAnimating = player.playback.shotInterval !== undefined;
      this.#layout.measureLesson(samples, { isPlaying: isAnimating });
      return;
    }

    // Elsewhere each new state is measured afresh, and the cards keep their heights until the lesson changes.
    this.#layout.measure(state, state.lesson);
  }

  #status(player: Player): LabStatus {
    const { lesson, position, step, branches } = player.run.state;
    return {
      experiment: this.#name,
      mode: "lesson",
      step: step === undefined ? undefined : step + 1,
      stepCount: lesson.stepCount,
      us: position.us,
      atEnd: position.atEnd,
      knobs: knobsOf(lesson),
      changed: branches.length > 1,
      link: this.#link(player),
    };
  }

  /** The parameters of a share link to the current position. Step 0 stands for the scene before the first step. */
  #link({ run, chosenView, isAtStart }: Player): string {
    return linkParameters(this.#name, run, { view: chosenView, ...(isAtStart && { step: "0" }) });
  }

  #emit(type: string, detail: object): void {
    this.dispatchEvent(new CustomEvent(type, { detail, bubbles: true, composed: true }));
  }
}
