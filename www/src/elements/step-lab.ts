// <step-lab>: loads an experiment when it comes into view, and connects it to attributes, events and the keyboard.
// docs/reference/elements.md describes its interface.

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
import { knobsOf, type Knobs } from "../lab/storyboards.js";
import { loadView } from "../lab/view-modules.js";
import { messageOf } from "../messages/error-message.js";
import { labMessages } from "../messages/lab.js";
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

/** Makes a property trigger an update even if it is set to the same value, since the reader may have moved the lab. */
const ALWAYS = { hasChanged: () => true };

/** The script that draws lessons. It has loaded before any lab has a player. */
let lessons: typeof import("../lab/lesson.js");

async function loadLessons(): Promise<typeof lessons> {
  lessons = await loadChunk(import("../lab/lesson.js"));
  return lessons;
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
  /** What the playground opens, while it is shown. A lesson that it was opened from stays loaded. */
  @state() private playground: Opening | undefined;
  /** The picture of a code block beside the lab, which covers its own. */
  @state() stage: HTMLElement | undefined;
  /** Whether the lab has come near the viewport. It does not load before that. */
  @state() private seen = false;
  readonly #room = new Room(this);
  readonly #popover = new Popover<DetailsView>(this);
  readonly #motion = new PictureMotion();
  readonly #engine = new EngineStatus(this);
  /** A lesson may open from stored pictures. This function then loads the engine when it is needed. */
  #startEngine: OpenLesson["startEngine"];
  #latestCommand: Command | undefined;
  /** The experiment's name, by which links refer to this lab. */
  #name = "";
  #linkProblem: { truncated: boolean; unread: string[] } | undefined;
  #loading = new AbortController();
  #loaded: Promise<void> | undefined;
  #connection = new AbortController();
  /** What the last render showed, to detect a change that the host page must be told of. */
  #shown: { state: RunState; isAtStart: boolean } | undefined;

  static override styles = labStyles;

  constructor() {
    super();
    new FocusKeeper(this, ".lab", ".next, [slot=next]");
    this.addEventListener(COMMAND, (event) => {
      event.stopPropagation();
      this.#act((event as CustomEvent<Command>).detail);
    });
    this.addEventListener("keydown", this.#keydown);
  }

  override connectedCallback(): void {
    super.connectedCallback();
    this.#connection = new AbortController();
    const { signal } = this.#connection;

    const visibility = new IntersectionObserver(
      (entries) => {
        // Entries that were queued before a removal may still be delivered.
        if (signal.aborted) return;
        if (entries.at(-1)?.isIntersecting) this.seen = true;
        else void this.player?.playback.stop();
        this.requestUpdate();
      },
      { rootMargin: PRELOAD_MARGIN },
    );
    visibility.observe(this);
    signal.addEventListener("abort", () => visibility.disconnect());

    // Nothing intersects in a page that is being prerendered.
    if (isPrerendering() && this.mode === "playground") this.seen ||= !this.hidden;
    addEventListener("hashchange", this.#hashChanged, { signal });
    this.#revealIfLinked();
  }

  readonly #hashChanged = (): void => {
    if (linkTo(this.#name)) this.#loaded = this.#load();
    this.#revealIfLinked();
  };

  #revealIfLinked(): void {
    // If this import fails, the page does not scroll, and the browser's console says why.
    if (linkTo()) void import("./reveal.js").then(({ revealIfLinked }) => revealIfLinked(this));
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#connection.abort();
    this.#unload();
    this.seen = false;
  }

  // ---- loading ----

  protected override shouldUpdate(changed: PropertyValues): boolean {
    // Removing an attribute sets null. Frameworks also set undefined and numbers.
    for (const name of TEXT_PROPERTIES) if (typeof this[name] !== "string") this[name] = String(this[name] ?? "");
    const reloads = ["seen", "experiment", "src", "seed", "knobs", "mode", "state"].some((name) => changed.has(name));
    if (reloads && this.seen) this.#loaded = this.#load();
    else if (this.player) this.#followAttributes(this.player, changed).catch(this.#fail);
    // The previous picture stays until the new branch can be drawn.
    return !this.player?.run.replaying;
  }

  async #followAttributes(player: Player, changed: PropertyValues): Promise<void> {
    if (changed.has("view")) player.chosenView = parseView(this.view, labMessages[this.#language]);
    if (!changed.has("step")) return;

    await player.playback.stop();
    const start = this.#startDestination();
    player.holdsFirstStep = start === "first";
    await player.run.go(start);
  }

  /** Where the `step` attribute opens the lesson. */
  #startDestination(): Destination {
    const step = parseStep(this.step, labMessages[this.#language]) ?? "first";
    return typeof step === "number" ? { step } : step;
  }

  /** Opens the lesson or the playground. `asLesson` forces the lesson, and ignores any link and saved work. */
  async #load({ asLesson = false } = {}): Promise<void> {
    this.#unload();
    this.#loading = new AbortController();
    const { signal } = this.#loading;
    const text = labMessages[this.#language];

    try {
      // With an async script, the parser may not have reached the end of an inline file.
      if (!this.experiment && !this.src) await documentParsed();
      if (signal.aborted) return;

      const source = sourceOf(this, text);
      this.#name = source.name;
      const link = asLesson ? undefined : this.#openingLink;
      const saved = new SavedWork(source.name, link);
      // A hidden lab ignores saved work. Code blocks run on its cluster, and the reader could not see what was in it.
      const restored = this.hidden ? undefined : saved.link;
      const opensPlayground = this.mode === "playground" || link?.playground || restored;
      if (opensPlayground && !asLesson) return await this.#openPlayground(saved, restored ?? link, signal);

      const start = link?.destination ?? this.#startDestination();
      const view = link?.view ?? parseView(this.view, text);
      const seed = parseSeed(link?.seed || this.seed, text);
      const knobs = parseKnobs(link?.knobs || this.knobs, text);
      const changed = (): void => this.requestUpdate();
      const opening = openLesson(
        { source, seed, knobs, link, start },
        { signal, changed, failed: this.#fail, whileLoading: (work) => this.#engine.during(work) },
      );
      const [opened, { Player, labTemplate }] = await Promise.all([opening, loadLessons()]);
      if (!opened || signal.aborted) return;
      if (opened.run.state.lesson.isExercise) return await this.#openPlayground(saved, link, signal);

      this.#linkProblem = link && { truncated: link.truncated, unread: opened.unread };
      const player: Player = new Player(opened.run, changed, () => this.#animatedView(player));
      player.chosenView = view;
      player.holdsFirstStep = start === "first";
      if (player.canDraw(player.view)) await loadView(player.view);

      // Most of a first render is compiling the templates. A trial render off the page does that in its own task.
      await nextTask();
      if (signal.aborted) return;
      render(labTemplate(player, { language: this.#language, space: this.#room.space }), new DocumentFragment());
      await nextTask();
      if (signal.aborted) return;

      this.#startEngine = opened.startEngine;
      this.player = player;
      if (this.autoplay && !linkTo(source.name) && !prefersReducedMotion())
        await player.handle({ do: "play-or-pause" });
    } catch (error) {
      if (!signal.aborted) this.#fail(error);
    }
  }

  /** The page's URL overrides the `state` attribute. */
  get #openingLink(): Link | undefined {
    return linkTo(this.#name) ?? (this.state ? parseLink(this.state) : undefined);
  }

  /** The view whose animation plays. That is the cluster while the lab is split, or the chosen view cannot be drawn. */
  #animatedView(player: Player): Tab | undefined {
    if (prefersReducedMotion()) return undefined;
    return !this.#room.split && player.canDraw(player.view) ? player.view : "cluster";
  }

  /** Resolves to whether the player has a session. If the engine does not load, the lesson goes on without it. */
  async #loadEngineFor(player: Player): Promise<boolean> {
    // The views' scripts arrive before the engine. A failure is reported when a view is drawn.
    this.#loadViews(player).catch(() => undefined);
    try {
      // The progress stays in view while the engine catches up.
      if (this.#startEngine) player.run = (await this.#engine.during(this.#startEngine())) ?? player.run;
    } catch (error) {
      if (this.player === player) this.#engine.failure = { error };
    }
    this.requestUpdate();
    return this.player === player && player.run.session !== undefined;
  }

  async #loadViews({ tabs, view }: Player): Promise<void> {
    await Promise.all((this.#room.split ? tabs : [view]).map(loadView));
  }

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
    else await this.#load({ asLesson: true });
  }

  #unload(): void {
    this.player?.playback.pause();
    this.#loading.abort();
    this.#popover.close();
    this.player = undefined;
    this.playground = undefined;
    this.#shown = undefined;
    this.#startEngine = undefined;
    this.#engine.failure = undefined;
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
    this.seen = true;
    await this.updateComplete;
    await this.#loaded;
  }

  /** Returns from the playground, whose work stays saved. Resolves to undefined if the lab shows a failure. */
  async showLesson(): Promise<Player | undefined> {
    this.stage = undefined;
    await this.loadNow();
    if (this.playground) await this.#leavePlayground();
    return this.player;
  }

  /** The playground that the lab shows, or else its lesson's run. */
  async loadShown(): Promise<StepPlayground | Player["run"]> {
    await this.loadNow();
    await this.updateComplete;

    const playground = this.renderRoot.querySelector<StepPlayground>("step-playground");
    if (playground) return playground;

    const run = this.player?.run;
    if (!run) throw new Error(this.failure);
    return run.replaying ? nextTask().then(() => this.loadShown()) : run;
  }

  /** The current values of the lesson's knobs. Undefined until the lesson has loaded. */
  get chosenKnobs(): Knobs | undefined {
    return this.player && knobsOf(this.player.run.state.lesson);
  }

  sceneOf(player: Player): Scene {
    return player.fittedScene(this.#room.space).scene;
  }

  // ---- commands ----

  #act(command: Command): void {
    this.#engine.readerActed();
    this.handle(command).catch(this.#fail);
  }

  async handle(command: Command): Promise<void> {
    const { player } = this;
    this.#latestCommand = command;
    if (command.do === "leave-playground") {
      this.playground?.saved.clearScenario();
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
        await this.#open(player, command.details, command.anchor);
        break;
      case "inspect-frame":
        await this.#open(player, { show: "frame", frame: command.frame }, command.anchor);
        break;
      case "close":
        this.#popover.close();
        break;
      case "open-playground":
        await this.#continueInPlayground(player, command.program);
        break;
      case "toggle-full-screen":
        this.#room.toggleFullScreen();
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

  async #apply(player: Player, command: Command): Promise<void> {
    const details = this.#popover.content;
    try {
      await player.handle(command);
      this.#popover.close();
    } catch (error) {
      if (details?.details.show !== "settings" || !(error instanceof Error)) throw error;
      details.error = messageOf(error, this.#language);
    }
  }

  async #open(player: Player, details: Details, anchor?: Element): Promise<void> {
    if (["record", "frame", "batch"].includes(details.show)) await player.showStepResult();
    else await player.playback.stop();

    const [{ DetailsView }] = await loadChunk(
      Promise.all([import("../lab/details.js"), import("../export/step-share.js")]),
    );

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
    if (this.#room.fullScreen) this.#room.toggleFullScreen();

    const link = parseLink(playgroundParameters(this.#name, player.run, {}));
    await this.#openPlayground(new SavedWork(this.#name, this.#openingLink), link, this.#loading.signal, program);
  }

  readonly #keydown = (event: KeyboardEvent): void => {
    if (!this.player || this.playground) return;
    if (event.ctrlKey || event.metaKey || event.altKey || event.key === "Tab") return;

    let command = this.#popover.hasFocus ? undefined : shortcut(event, this.player.fold);
    if (event.key === "Escape") {
      if (!this.#popover.content && !this.#room.fullScreen) return;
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

  #ownContent(): TemplateResult {
    const language = this.#language;
    const text = labMessages[language];
    const { player, playground } = this;
    const details = this.#popover.content;

    if (this.failure)
      return html`<div class="failure" lang=${language} role="alert">
        <b>${text.failed}</b>
        <pre>${this.failure}</pre>
        <button @click=${() => void this.#load()}>${text.retry}</button>
      </div>`;
    if (playground) return html`<step-playground .opening=${playground} .language=${language}></step-playground>`;

    const engineStatus = this.#engine.render(language, () => {
      if (player) void this.#loadEngineFor(player);
    });
    if (!player)
      return html`<div class="waiting" lang=${language} aria-busy="true">
        <slot>${text.loading}</slot>${engineStatus}
      </div>`;

    const { space, fullScreen, split } = this.#room;
    if (player.run.session || player.run.state.sequence) this.#loadViews(player).catch(this.#fail);
    return lessons.labTemplate(player, {
      language,
      space,
      fullScreen,
      split,
      engineStatus,
      notice: this.#notice(player.run),
      next: lessons.nextSlot(language),
      hasRecordOpen: details?.details.show === "record",
      popover: this.#popover.render(text, (view) => [view.details.show, view.render(this.sceneOf(player), language)]),
      ...(details?.details.show === "frame" && { frame: details.details.frame.id }),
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

    const before = this.#shown;
    const now = player.run.state;
    const { isAtStart } = player;
    const samples = lessons.samplesOf(player, this.#room.space, this.#language);
    if (samples) this.#room.measureLesson(samples, player.playback.shotInterval !== undefined);
    else this.#room.measure(now, now.lesson);
    this.#shown = { state: now, isAtStart };

    const lacksEngine = !player.run.session && (this.#room.split || !player.canDraw(player.view));
    if (lacksEngine && this.#engine.isIdle) void this.#loadEngineFor(player);

    // A measurement may have asked for another render.
    if (!this.isUpdatePending) this.#motion.update(this.renderRoot, player);

    const hasMoved = before?.isAtStart !== isAtStart || !isSamePlace(before.state, now);
    if (hasMoved) this.#emit(before ? "step-change" : "step-ready", this.#status(player));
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

  #link({ run, chosenView, isAtStart }: Player): string {
    return linkParameters(this.#name, run, { view: chosenView, ...(isAtStart && { step: "0" }) });
  }

  #emit(type: string, detail: object): void {
    this.dispatchEvent(new CustomEvent(type, { detail, bubbles: true, composed: true }));
  }
}
