// <step-stage>: the picture of the cluster on which a code block runs, with the menus of its cards, its timeline,
// Sequence and Files. A page has one at a time: below the block, or over the lab beside it.

import { css, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { seconds } from "../basics/format.js";
import { Memo } from "../basics/memo.js";
import { textOf } from "../chapter/blocks.js";
import type { Job } from "../chapter/job.js";
import { ProgramJob } from "../chapter/program-job.js";
import { customElement } from "../dom/custom-element.js";
import type { ClientView, Scene } from "../engine/index.js";
import { knobs, tabs } from "../lab/controls.js";
import { knobsOf, type Knobs } from "../lab/storyboards.js";
import { clientLabels } from "../messages/client-labels.js";
import { messageOf } from "../messages/error-message.js";
import { javaMessages } from "../messages/java.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { caption } from "../messages/mark-captions.js";
import { proseMessages } from "../messages/prose.js";
import { timeSlider } from "../playground/bars.js";
import { cardMenu } from "../playground/menus.js";
import { PANEL_MODULES, panelBody } from "../playground/panels.js";
import { Viewer, type Parts, type ShownPart } from "../playground/viewer.js";
import type { LiveRun, Watcher } from "../run/live-run.js";
import { isAlive } from "../run/processes.js";
import { application } from "../views/cluster/excerpt.js";
import { LIST_NAMES } from "../views/cluster/labels.js";
import type { Command } from "../views/commands.js";
import type { PlaygroundCommand } from "../views/playground-commands.js";
import type { PacedCluster } from "./paced-cluster.js";

/** How long time runs after an action in the picture: enough for a broker to be fenced, and for a failover. */
const AFTER_ACTION_US = 20e6;

/** How many records to read from each list on a client's card. They show which topics the client uses. */
const RECORDS_FOR_TOPICS = 8;
const SLIDER_STEPS = 200;
const VIEWS = ["cluster", "sequence", "files"] as const;

export interface StageListener {
  close(): void;
  /** Runs a lab's scenario again with other knobs. Undefined for any other block. */
  rerun: ((knobs: Knobs) => void) | undefined;
}

const belongsTo = ({ name }: ClientView, program: string): boolean =>
  name === program || name.startsWith(`${program}/`);

function topicsOf(client: ClientView): string[] {
  const items = LIST_NAMES.flatMap((name) => client[name]?.items ?? []);
  const partitions = items.filter((item) => "record" in item).flatMap(({ record }) => record.partition ?? []);
  return [...client.assignment, ...partitions].map(({ topic }) => topic);
}

@customElement("step-stage")
export class Stage extends Viewer<LiveRun> {
  @property({ attribute: false }) paced!: PacedCluster;
  @property({ attribute: false }) listener!: StageListener;
  @property({ attribute: false }) job!: Job;
  @state() private view: (typeof VIEWS)[number] = "cluster";
  /** The programs of other blocks that had ended when this one started. */
  #endedPrograms: string[] = [];
  protected override readonly ownsRun = false;
  readonly #part = new Memo<ShownPart>();
  /** After an action in the picture, time keeps running until this instant, even if the block has ended. */
  #runsUntilUs = -1;
  readonly #watcher: Watcher = {
    isRunning: () => (this.run?.state.position.us ?? 0) < this.#runsUntilUs,
    changed: () => {
      if (this.run) this.moved(true);
      else this.listener.close();
    },
  };
  protected override readonly rendersFromSession = true;

  static override styles = [
    Viewer.styles,
    css`
      :host {
        --_height-min: 300px;
        /* The height that the picture leaves for a host's header, and for the block's buttons and output. */
        --_around: 260px;
        --step-height: clamp(var(--_height-min), var(--_needed, 0px), min(100svh - var(--_around), 560px));
        margin-top: 6px;
      }
      /* A stepped block also needs room for its listing. */
      :host([stepped]) {
        --_around: 386px;
      }
      :host([covers]) {
        --step-height: min(max(400px, var(--_needed, 0px)), 100%);
        position: absolute;
        inset: 0;
        margin: 0;
      }
      :host(:not([covers])) :is(.heading, .legend),
      :host(:not([covers], [acted])) .activity,
      .card .quick-send,
      .knobs > .link {
        display: none;
      }
      .knobs {
        border-radius: 11px 11px 0 0;
      }
      .lab > .clock {
        flex-wrap: nowrap;
        padding-block: 0;
      }
      .clock .tabs {
        flex: none;
        order: 0;
        height: 30px;
        margin: 0;
      }
      .clock .slider {
        flex-basis: 0;
      }
      .clock .slider input {
        height: 30px;
      }
      time {
        color: var(--_soft);
        font: 12px var(--_mono);
        white-space: nowrap;
      }
      .view:not(:has(.cluster)) {
        overflow: auto;
      }
      /* The cards are stacked. */
      @media (max-width: 560px) {
        :host {
          --_height-min: 376px;
        }
      }
    `,
  ];

  protected override get run(): LiveRun | undefined {
    const { run } = this.paced.cluster;
    return run.isClosed ? undefined : run;
  }

  /** The name of the block's Java program. It is empty for shell commands. */
  get #program(): string {
    return this.job instanceof ProgramJob ? this.job.name : "";
  }

  /** A program that is being stepped stays at its line. */
  protected override get playsAfterAction(): boolean {
    return !this.paced.java.isHeld;
  }

  override connectedCallback(): void {
    super.connectedCallback();
    const journal = this.run?.journal ?? [];
    this.reportedErrors = journal.filter(({ error }) => error).length;

    const programs = journal.flatMap(({ action }) => (action.kind === "run-java" ? action.name : []));
    this.#endedPrograms = programs.filter((name) => name !== this.#program && !isAlive(this.paced.java.process(name)));
    this.paced.cluster.run.watchers.add(this.#watcher);
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.paced.cluster.run.watchers.delete(this.#watcher);
  }

  protected override async handle(command: Command | PlaygroundCommand, run: LiveRun): Promise<void> {
    if (command.do === "apply" && command.action.kind === "knob")
      return this.listener.rerun?.({ ...knobsOf(run.state.lesson), [command.action.name]: command.action.value });

    const { cluster, java } = this.paced;
    const isMove = command.do === "seek" || command.do === "seek-event";
    if (isMove) cluster.rememberPresent();
    if (command.do === "apply") {
      // An action in the past would discard the block's later commands.
      if (!this.#program) await cluster.returnToPresent();
      this.#runsUntilUs = run.state.position.us + AFTER_ACTION_US;
      // The caption says what the action has caused.
      this.toggleAttribute("acted", true);
    }

    await super.handle(command, run);
    if (isMove && !cluster.isRewound && !java.isHeld) java.resume();
    run.redraw();
  }

  async #showView(view: (typeof VIEWS)[number]): Promise<void> {
    if (view !== "cluster") await PANEL_MODULES[view]?.();
    this.view = view;
    this.style.removeProperty("--_needed");

    // A measurement may ask for another render.
    let isSettled = false;
    while (!isSettled) isSettled = await this.updateComplete;
    if (!this.hasAttribute("covers")) this.scrollIntoView({ block: "nearest" });
  }

  protected override shownPart(run: LiveRun): ShownPart {
    return this.#part.of([run.state, this.#endedPrograms], () => this.#selectPart(run));
  }

  /** The words of the block that may name topics and groups. A scenario gets none, so that all of it is drawn. */
  #blockWords(): string[] {
    if (this.listener.rerun) return [];

    // A listing's set-up or another class may name a topic too.
    const { job } = this;
    const calls = job instanceof ProgramJob ? job.check.calls : [];
    const constants = calls.flatMap((call) => call.arguments.flatMap(({ strings }) => strings));
    return [...(textOf(job.block).match(/[\w.-]+/g) ?? []), ...constants];
  }

  /**
   * Chooses what to draw, because a chapter's cluster fills up with the topics and clients of all its blocks. If this
   * block names topics, only those are drawn. Clients that use only other topics, or whose program has ended, are left
   * out.
   */
  #selectPart({ controls, session }: LiveRun): ShownPart {
    const words = this.#blockWords();
    const topics = controls.topics.map(({ name }) => name).filter((name) => words.includes(name));
    const scope = { topics, groups: words, toolsSinceUs: this.job.beginUs };
    const omitsTopics = topics.length > 0 && topics.length < controls.topics.length;
    if (this.#endedPrograms.length === 0 && !omitsTopics) return scope;

    const usesOnlyOtherTopics = (client: ClientView): boolean => {
      const isNamed = belongsTo(client, this.#program) || words.includes(client.group ?? "");
      if (!omitsTopics || isNamed) return false;

      const used = topicsOf(client);
      return used.length > 0 && !used.some((topic) => topics.includes(topic));
    };
    const hasEnded = (client: ClientView): boolean => this.#endedPrograms.some((program) => belongsTo(client, program));

    const { clients } = session.scene({ columns: 1, chips: RECORDS_FOR_TOPICS, ...scope });
    const drawn = clients.filter((client) => !usesOnlyOtherTopics(client) && !hasEnded(client));
    return drawn.length < clients.length ? { ...scope, cards: drawn.map(({ name }) => name) } : scope;
  }

  /** Why the block's program has failed. Its client's card cannot say, since it may have thrown before creating one. */
  #failure(): Parts["reason"] {
    const hasEndedByItself = this.#program && !this.job.isRunning && !this.job.stop;
    if (!hasEndedByItself || this.paced.cluster.isRewound) return undefined;

    const { program } = this.job.outcome;
    if (program?.state.kind !== "exited" || program.state.code === 0) return undefined;

    const { code } = program.state;
    const text = (language: Language): string =>
      [javaMessages[language].exited(code), ...program.exceptions.slice(-1)].join(" ");
    return { subject: this.#program, isTopic: false, why: { en: text("en"), zh: text("zh") }, bytes: [] };
  }

  override render(): TemplateResult | typeof nothing {
    return this.run ? this.renderRun(this.run) : nothing;
  }

  /**
   * The picture grows until no card is cut off, and no label is left out.
   * It does not shrink with the cards, which would move the output below it.
   */
  protected override updated(): void {
    this.toggleAttribute("stepped", this.paced.java.isStepped(this.#program));
    super.updated();

    // `--_needed` is the height that the picture asks for. Another view, or a compacted cluster, takes all it can get.
    const cluster = this.renderRoot.querySelector(".cluster");
    const isLarge = !cluster || cluster.matches(".compact, .dense");
    if (isLarge && !this.isUpdatePending) this.style.setProperty("--_needed", "100svh");

    // The picture has its final size once measuring it asks for no further update.
    if (!cluster || this.isUpdatePending) return;
    const overflowPx = cluster.scrollHeight - cluster.clientHeight;
    if (overflowPx > 0) this.style.setProperty("--_needed", `${this.offsetHeight + overflowPx}px`);
  }

  /** The view tabs and the time slider. The slider covers only the time since this block started. */
  #clock({ state, range, journal, playing, speed }: LiveRun): TemplateResult {
    const { language } = this;
    const { us } = state.position;
    const fromUs = Math.max(range.fromUs, this.job.beginUs);
    const isAtPresent = playing && !this.paced.cluster.isRewound;
    const presentUs = isAtPresent ? us : this.paced.cluster.presentUs;
    // The slider needs a range that is not empty.
    const toUs = Math.max(fromUs + 1, presentUs);

    const show = (view: (typeof VIEWS)[number]) => (): void =>
      void this.#showView(view).catch((error: unknown) => this.showError(messageOf(error, language)));
    return html`<div class="transport clock">
      ${tabs([...VIEWS], this.view, labMessages[language], show, "picture")}
      ${timeSlider({ fromUs, toUs, stepUs: Math.ceil((toUs - fromUs) / SLIDER_STEPS) }, us, journal, language)}
      <time>${playing && speed > 1 ? `${speed}× ` : nothing}${seconds(us)}</time>
    </div>`;
  }

  /** The line at which the program crashes. A stepped listing shows its own line instead. */
  #excerpt(scene: Scene): Parts["excerpt"] {
    const { java } = this.paced;
    const name = this.#program;
    if (application(scene)?.name !== name || java.isStepped(name)) return undefined;

    const process = java.process(name);
    const program = process?.files[0]?.text.split("\n");
    return program && process?.crashLine ? { program, crashLine: process.crashLine - 1 } : undefined;
  }

  protected override parts(run: LiveRun, scene: Scene): Parts {
    const { state, marks, controls } = run;
    const { view: panel, fold } = this;
    const { language, listener } = this;
    const { lesson, timeline } = state;
    const text = proseMessages[language];
    const isScenario = listener.rerun !== undefined;
    const offered = lesson.knobs.filter(({ name }) => !this.paced.offers?.fixedKnobs.includes(name));
    const hasPanels = false;

    return {
      heading: html`<h2 id="title">${isScenario ? lesson.title[language] : text.stageTitle}</h2>
        <button class="link" @click=${() => listener.close()}>${text.backToLab}</button>`,
      bars: html`${isScenario && offered.length > 0 ? knobs({ ...state, lesson: { ...lesson, knobs: offered } }, language) : nothing}`,
      counters: isScenario ? scene.counters : [],
      activity: caption(marks, timeline, language),
      picture: panel === "cluster" ? undefined : panelBody({ panel, fold, scope: undefined }, run, language),
      reason: this.#failure(),
      excerpt: this.#excerpt(scene),
      clock: this.#clock(run),
      popover: (shown) =>
        "menu" in shown && shown.menu === "card"
          ? cardMenu(shown.card, controls, clientLabels(lesson.clients, language), language, hasPanels)
          : undefined,
    };
  }
}
