// The base class of the elements that show a live run: the playground, the live view of real clients, and the picture
// below a page's code block. It draws the run, and carries out the commands that they share. A subclass opens the run,
// and supplies its own controls through `parts`. From top to bottom, `renderRun` draws:
//
// - The heading, and the subclass's "bars", such as a toolbar.
// - The picture, in which each node and client is a "card". Below it are the "reasons", which say why a client is
//   waiting, the counters, and one sentence about the latest "activity".
// - Beside the picture, the "panel" with tabs such as Console. It can be "folded" to its tabs.
// - A "notice" with an error, and the clock.
// - The popover (`dialog`), with a menu, a form or the details of a record.
//
// While `run.progress` is set, the run is computing a long move, and its session cannot be read. Nothing is rendered
// then, and only the progress bar changes.

import { LitElement, html, nothing, type CSSResultGroup, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { shared } from "../dom/theme.js";
import type { WaitReason, Scene, Scope, ShownTraffic, UserAction } from "../engine/index.js";
import { counters, countersOf } from "../lab/counters.js";
import { DetailsView } from "../lab/details.js";
import { labFrame } from "../lab/lab-frame.js";
import { frameStyles } from "../lab/lab.css.js";
import { Popover } from "../lab/popover.js";
import { Room } from "../lab/room.js";
import { SceneFitter, type FittedScene, type SceneFilter } from "../lab/scene-fitter.js";
import { clientLabels } from "../messages/client-labels.js";
import { messageOf } from "../messages/error-message.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun, Transition } from "../run/live-run.js";
import type { Picture } from "../views/cluster/cluster-view.js";
import { clusterStyles } from "../views/cluster/cluster.css.js";
import { Motion } from "../views/cluster/motion.js";
import { shape, shapesIn } from "../views/cluster/shapes.js";
import { COMMAND, type Command, type Details } from "../views/commands.js";
import { PLAYGROUND_COMMAND, requests, type Panel, type PlaygroundCommand } from "../views/playground-commands.js";
import { sentenceStyles } from "../views/sentences.js";
import type { StepConsole } from "./console.js";
import { noQuorumSentence } from "./controller-wait.js";
import { actionText } from "./history.js";
import { liveCluster, type ClientBody } from "./live-cluster.js";
import { PanelSize } from "./panel-size.js";
import { PANEL_MODULES, panelPane, type Panels } from "./panels.js";
import { playgroundStyles } from "./playground.css.js";
import { popoverContent, type Content, type OwnContent } from "./popovers.js";
import { LastingReasons, fitReasons, reasonStyles, reasonsView } from "./reasons.js";
import { RecordRate } from "./record-rate.js";
import { stageStyles } from "./stage.css.js";

/** What a subclass draws. */
export interface Parts {
  /** The heading, which has an element whose id is `title`. */
  heading: TemplateResult;
  /** The rows between the heading and the picture. */
  bars: TemplateResult;
  /** The row above the picture. The picture's id is `picture`. */
  pictureHeading?: unknown;
  /** A picture that replaces the cluster view. */
  picture?: TemplateResult | undefined;
  /** Counters that replace the totals, if there are any. */
  counters?: Scene["counters"];
  /** Whether the only totals to show are those that indicate a problem. */
  showsOnlyAlarms?: boolean;
  /** The text below the picture, unless the cluster's state needs one. */
  activity: string | TemplateResult;
  /** A reason for waiting that replaces those of the scene. */
  reason?: WaitReason | undefined;
  panels?: Panels;
  clock: TemplateResult;
  popover: OwnContent;
  clientBody?: ClientBody;
  /** The code below the logs. */
  excerpt?: Pick<Picture, "program" | "crashLine"> | undefined;
}

/** What the cluster view and the sequence diagram are limited to. */
export interface ShownPart extends SceneFilter {
  /** What the sequence diagram is limited to. The other fields limit the cluster view. */
  scope?: Scope;
}

export abstract class Viewer<Run extends LiveRun> extends LitElement {
  @property() language: Language = "en";
  @state() protected notice = "";
  @state() protected panel: Panel = "console";
  /** The topic to which the reader has limited the picture. Empty means all. */
  @state() protected shownTopic = "";
  /** What the sequence diagram shows. */
  @state() protected traffic: ShownTraffic = "foreground";
  protected readonly panelSize = new PanelSize(this);
  protected readonly dialog = new Popover<Content>(this);
  protected sceneFitter = new SceneFitter({ isLive: true });
  /** How many of the journal's errors the reader has seen. */
  protected reportedErrors = 0;
  /**
   * Whether a render reads the session, and not only the scene. Such a render cannot wait for the next frame, by which
   * the session has moved on.
   */
  protected readonly rendersFromSession: boolean = false;
  /** Whether the run is this element's own, and is closed with it. A code block's picture only borrows its run. */
  protected readonly ownsRun: boolean = true;
  /** Measures the space for the picture, and switches to full screen. */
  readonly #layout = new Room(this);
  readonly #motion = new Motion();
  /** Tells whether records arrive too fast for animations, and for redrawing the panel each time. */
  readonly #recordRate = new RecordRate();
  readonly #reasons = new LastingReasons();
  /** Whether the panel was unfolded only for the details of a record. */
  #foldsAfterDetails = false;
  /** Whether the last move was time passing, and not a jump. */
  #continuous = false;
  /** The card that was added last. It is kept in view until the reader's next input, since the cards above it grow. */
  #addedCard: string | number | undefined;
  /** The part of the cluster that the last render showed. */
  #renderedPart: ShownPart | undefined;

  static override styles: CSSResultGroup = [
    shared,
    frameStyles,
    clusterStyles,
    playgroundStyles,
    stageStyles,
    reasonStyles,
    sentenceStyles,
  ];

  protected abstract get run(): Run | undefined;

  protected abstract parts(run: Run, scene: Scene, shown: ShownPart): Parts;

  constructor() {
    super();
    for (const type of [COMMAND, PLAYGROUND_COMMAND]) this.addEventListener(type, this.#commanded);
    this.addEventListener("keydown", this.#keydown);

    const releaseCard = (): void => {
      this.#addedCard = undefined;
    };
    for (const type of ["pointerdown", "wheel", "keydown"]) {
      this.addEventListener(type, releaseCard, { capture: true, passive: true });
    }
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.dialog.close();
    if (this.ownsRun) this.run?.close();
  }

  protected get console(): StepConsole | null {
    return this.renderRoot.querySelector("step-console");
  }

  protected showPanel(panel: Panel): void {
    this.panel = panel;
    this.#foldsAfterDetails = false;
    this.panelSize.unfold();
  }

  /** Shows the progress of a long move, or hides the bar. It changes the DOM directly, as no render occurs then. */
  protected showProgress(fraction: number | undefined): void {
    const bar = this.renderRoot.querySelector<HTMLProgressElement>(":is(.lab, .waiting) > progress");
    if (!bar) return;
    bar.hidden = !fraction;
    bar.value = fraction ?? 0;
  }

  /** Renders after the run has moved. */
  protected moved(transition: Transition): void {
    const { run } = this;
    const continuous = transition === "continuous";
    this.#continuous = continuous;
    if (run) this.#reportFailedAction(run);

    const canRenderLater = !this.rendersFromSession && continuous && run?.playing;
    if (!canRenderLater) return this.requestUpdate();

    // Reading a large scene and laying it out each take most of a frame. So the scene is read now, which caches it, and
    // is rendered in the next frame.
    this.#fittedScene(run, this.shownPart(run));
    requestAnimationFrame(() => this.requestUpdate());
  }

  /** Shows a new error of the journal. The action may be a minute old, so the notice names it. */
  #reportFailedAction({ journal, state }: Run): void {
    const { language } = this;
    const failed = journal.filter(({ error }) => error);
    const last = failed.at(-1);

    if (last && failed.length > this.reportedErrors) {
      const action = actionText(last.action, clientLabels(state.lesson.clients, language), language);
      this.notice = playgroundMessages[language].actionFailed(action, messageOf(last.error, language));
    }
    this.reportedErrors = failed.length;
  }

  /** Limits the picture to the chosen topic, if the run has that topic at this position. */
  protected shownPart(run: Run): ShownPart {
    const exists = run.controls.topics.some(({ name }) => name === this.shownTopic);
    return { topics: exists ? [this.shownTopic] : [] };
  }

  #fittedScene(run: Run, { topics, cards, toolsSinceUs, groups }: ShownPart): FittedScene {
    return this.sceneFitter.fit(run, this.#layout.space, { topics, cards, toolsSinceUs, groups });
  }

  // ---- commands ----

  readonly #commanded = (event: Event): void => {
    const { detail } = event as CustomEvent<Command | PlaygroundCommand>;
    // <step-lab> handles this command.
    if (detail.do === "leave-playground") return;

    event.stopPropagation();
    this.#execute(detail);
  };

  #execute(command: Command | PlaygroundCommand): void {
    if (!this.run) return;
    this.handle(command, this.run).then(
      () => this.requestUpdate(),
      (error: unknown) => this.showError(messageOf(error, this.language)),
    );
  }

  /** Shows an error in the open popover, or else as a notice. Console lines that are still queued are dropped. */
  protected showError(message: string): void {
    const { content } = this.dialog;
    if (content) content.error = message;
    else this.notice = message;
    this.console?.discardWaiting();
    this.requestUpdate();
  }

  protected async handle(command: Command | PlaygroundCommand, run: Run): Promise<void> {
    switch (command.do) {
      case "apply":
        return this.#apply(run, command.action);
      case "open":
        return this.#openDetails(run, command.details, command.anchor);
      case "inspect-frame":
        return this.#openDetails(run, { show: "frame", frame: command.frame }, command.anchor);
      case "menu":
        return this.dialog.open({ shown: command.menu, error: "" }, command.anchor);
      case "close":
        return this.dialog.close();
      case "panel":
        await PANEL_MODULES[command.panel]?.();
        return this.showPanel(command.panel);
      case "reassign":
        return this.#runInConsole(command.commands);
      case "traffic":
        this.traffic = command.traffic;
        return;
      case "show-topic":
        this.shownTopic = command.topic;
        return;
      case "dismiss":
        this.notice = "";
        run.problem = undefined;
        return;
      case "toggle-full-screen":
        return this.#layout.toggleFullScreen();
      case "open-gap":
        run.pause();
        return this.sceneFitter.openGap(command);
      default:
        this.sceneFitter.closeGap();
        return this.moveInTime(command, run);
    }
  }

  #runInConsole(commands: string): void {
    const hasStarted = this.console?.runInFreeTerminal(commands);
    if (!hasStarted) throw new Error(playgroundMessages[this.language].console.noTerminal);
    this.showPanel("console");
  }

  /** Carries out the commands that change the position or the speed. */
  protected async moveInTime(command: Command | PlaygroundCommand, run: Run): Promise<void> {
    switch (command.do) {
      case "play-or-pause":
        return run.playing ? run.pause() : run.play();
      case "skip":
        return run.skip(command.us);
      case "speed":
        run.speed = command.speed;
        return;
      case "seek":
        run.pause();
        await run.seek(command.us);
        return;
      case "seek-event":
        run.pause();
        await run.seekEvent(command.event);
    }
  }

  /** Whether time runs after an action. Most actions need some time to show their effect. */
  protected get playsAfterAction(): boolean {
    return true;
  }

  async #apply(run: Run, action: UserAction): Promise<void> {
    this.sceneFitter.closeGap();
    this.notice = "";

    const cardsBefore = cardsOf(run);
    const { playsAfterAction } = this;
    await run.apply(action, { advancesTime: playsAfterAction });

    this.dialog.close();
    if (playsAfterAction && !run.problem) run.play();
    this.#addedCard = cardsOf(run).find((card) => !cardsBefore.includes(card));
  }

  /** Scrolls a card into view. Only the picture scrolls, never the page. */
  protected revealCard(name: string | number): void {
    const [card] = shapesIn(this.renderRoot, shape.card(name));
    const picture = card?.closest(".cluster");
    if (!card || !picture || picture.scrollHeight === picture.clientHeight) return;

    // Scrolls down until the card's bottom is visible, but never so far that its top is hidden.
    const cardBounds = card.getBoundingClientRect();
    const pictureBounds = picture.getBoundingClientRect();
    const hiddenBelowPx = Math.max(0, cardBounds.bottom - pictureBounds.bottom);
    picture.scrollTop += Math.min(cardBounds.top - pictureBounds.top, hiddenBelowPx);
  }

  async #openDetails(run: Run, details: Details, anchor: Element | undefined): Promise<void> {
    if (run.progress !== undefined) return;
    // Details describe one instant, so time stops. Settings can be changed while it runs.
    if (details.show !== "settings") run.pause();

    // A record's details are shown over the panel, so a folded panel is unfolded until they are closed.
    const unfolds = details.show === "record" && this.panelSize.mode === "folded";
    if (unfolds) this.panelSize.unfold();

    await this.dialog.open({ shown: new DetailsView(details, run), error: "" }, anchor);
    this.#foldsAfterDetails ||= unfolds;
  }

  readonly #keydown = (event: KeyboardEvent): void => {
    if (event.key === "Tab") return;
    // A host such as mdBook turns pages and opens its search on plain keys, also those typed into our fields.
    if (!event.ctrlKey && !event.metaKey) event.stopPropagation();

    const command = this.#shortcut(event);
    if (!command) return;
    event.preventDefault();
    this.#execute(command);
  };

  #shortcut(event: KeyboardEvent): Command | PlaygroundCommand | undefined {
    const [target] = event.composedPath();
    const isTyping = target instanceof Element && target.matches("input, select, textarea, [contenteditable]");
    const isOnControl = isTyping || (target instanceof Element && target.matches("button, a"));

    if (event.key === "Escape" && this.dialog.content) return { do: "close" };
    if (event.key === "Escape" && this.#layout.fullScreen && !isTyping) return { do: "toggle-full-screen" };
    if (event.key === " " && !isOnControl) return { do: "play-or-pause" };
    if (event.key === "z" && (event.ctrlKey || event.metaKey) && !isTyping) return { do: "undo" };
    return undefined;
  }

  // ---- rendering ----

  protected override shouldUpdate(changed: PropertyValues): boolean {
    return super.shouldUpdate(changed) && this.run?.progress === undefined;
  }

  /** Draws the placeholder until the run has opened. `overlay` lies over it. */
  protected renderWaiting(label: string, overlay: unknown = nothing): TemplateResult {
    return html`<div class="waiting" lang=${this.language} aria-busy="true">
      ${label} <progress aria-label=${playgroundMessages[this.language].computing} hidden></progress> ${overlay}
    </div>`;
  }

  protected renderRun(run: Run): TemplateResult {
    const { language, panel, panelSize: size, traffic } = this;
    const shownPart = this.shownPart(run);
    this.#renderedPart = shownPart;
    const fitted = this.#fittedScene(run, shownPart);
    const { scene, layout } = fitted;

    if (run.playing) this.#recordRate.sample(scene.totals);
    else this.#recordRate.reset();
    const isBusy = this.#recordRate.isHigh;

    const parts = this.parts(run, scene, shownPart);
    const picture = parts.picture ?? this.#clusterView(run, fitted, parts);
    const reasons = this.#reasonsView(run, fitted, parts);
    // Where the picture is at its smallest, the reasons share the counters' row, so that they take none of its height.
    const isCrowded = layout.followerTiles && layout.density === "dense";
    const activity = noQuorumSentence(scene, language) ?? reassignmentSentence(scene, language) ?? parts.activity;

    const panelState = { panel, size, traffic, isBusy, scope: shownPart.scope, scene };
    const popover = this.dialog.render(labMessages[language], (content) =>
      popoverContent(content, parts.popover, { run, scene, language }),
    );

    const body = html`
      ${parts.bars}
      <div class="stage ${size.mode}">
        <div class="pane picture">
          ${parts.pictureHeading}
          <div id="picture" class="view ${run.canAct ? "" : "read-only"} ${isBusy ? "busy" : ""}">${picture}</div>
          ${isCrowded ? nothing : reasons}
          <div class="readout">
            ${this.#counters(run, scene, shownPart, parts)}
            <p class="activity">${activity}</p>
            ${isCrowded ? reasons : nothing}
          </div>
        </div>
        ${parts.panels && panelPane(panelState, parts.panels, run, language)}
      </div>
      ${this.#noticeView(run)}
      <progress aria-label=${playgroundMessages[language].computing} hidden></progress>
      ${parts.clock} ${popover}
    `;
    return labFrame(parts.heading, body, language, { fullScreen: this.#layout.fullScreen });
  }

  #clusterView(run: Run, fitted: FittedScene, { excerpt, clientBody }: Parts): ReturnType<typeof liveCluster> {
    // The cards get controls only if those describe the instant to which an action would apply.
    const controls = run.hasCurrentControls ? run.controls : undefined;
    return liveCluster({ ...fitted, ...excerpt }, run.state.lesson, controls, this.language, clientBody);
  }

  #reasonsView(run: Run, { scene, us }: FittedScene, parts: Parts): unknown {
    // A reader who has done nothing yet is not waiting for anything. A borrowed run is that of a code block, which the
    // reader has started.
    const hasReaderActed = run.journal.length > 0 || !this.ownsRun;
    const showsCluster = !parts.picture;
    const lasting = showsCluster && hasReaderActed ? this.#reasons.lasting(scene, us, run.playing) : [];
    const labelOf = clientLabels(run.state.lesson.clients, this.language, scene.clients);
    return reasonsView(parts.reason ? [parts.reason] : lasting, labelOf, this.language);
  }

  #counters(run: Run, { totals }: Scene, { scope, topics }: ShownPart, parts: Parts): unknown {
    // The totals cover the whole cluster, so they are left out while the views are limited to a scope.
    if (scope) return nothing;

    const hasRealClients = run.state.timeline.lanes.some(({ real }) => real);
    const outcome = { counters: parts.counters ?? [], totals, hasRealClients, showsOnlyAlarms: parts.showsOnlyAlarms };

    // If only the picture's topics are limited, the totals stay, with a note that they count all topics.
    const omitsTopics = topics.length > 0 && topics.length < run.controls.topics.length;
    const showsTotals = outcome.counters.length === 0 && countersOf(outcome, this.language).length > 0;
    const countsHiddenTopics = omitsTopics && showsTotals;
    const note = countsHiddenTopics ? html`<p><span>${labMessages[this.language].inAllTopics}</span></p>` : undefined;
    return counters(outcome, this.language, note);
  }

  #noticeView(run: Run): unknown {
    const notice = messageOf(run.problem ?? this.notice, this.language);
    if (!notice) return nothing;

    const { close } = labMessages[this.language];
    return html`<p class="notice" role="alert">
      <span>${notice}</span> <button class="link" @click=${requests({ do: "dismiss" })}>${close}</button>
    </p>`;
  }

  protected override updated(): void {
    const { run } = this;
    if (!run) return;

    if (this.#foldsAfterDetails && !this.dialog.content) {
      this.#foldsAfterDetails = false;
      this.panelSize.fold();
    }

    // The cards keep their heights until another part is shown, or until a new run brings a new scene fitter.
    const partKey = JSON.stringify(this.#renderedPart);
    const heightKeys = [this.sceneFitter, partKey];
    this.#layout.measure(this.#layoutKey(run, partKey), ...heightKeys);
    fitReasons(this.renderRoot);
    if (this.#addedCard !== undefined) this.revealCard(this.#addedCard);

    const animates = this.#continuous && run.speed <= 1 && !this.#recordRate.isHigh;
    this.#motion.follow(this.renderRoot, { animates });
  }

  /**
   * A key that changes whenever the space must be measured again. The cards' content changes with every refresh, so the
   * key has only their number, the shown part of the cluster, and the panel's size.
   */
  #layoutKey(run: Run, partKey: string): string {
    const { nodes, clients, topics } = run.controls;
    const realClients = run.state.timeline.lanes.filter(({ real }) => real);
    const drawn = this.renderRoot.querySelectorAll(".card, .reason");
    const counts = [nodes, clients, realClients, drawn].map(({ length }) => length);
    const partitions = topics.map((topic) => topic.partitions);

    const { mode, share } = this.panelSize;
    return [...counts, partKey, mode, share, ...partitions].join();
  }
}

/** The names of the cards in the picture: a node's id, or a client's name. */
function cardsOf({ controls: { nodes, clients } }: LiveRun): (string | number)[] {
  return [...nodes.map(({ id }) => id), ...clients.map(({ name }) => name)];
}

function reassignmentSentence({ partitions }: Scene, language: Language): string | undefined {
  const text = playgroundMessages[language];
  const moving = partitions.find(({ reassignment }) => reassignment?.adding.length);
  return moving?.reassignment && text.moving(`${moving.topic}-${moving.partition}`, moving.reassignment);
}
