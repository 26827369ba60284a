// <step-stage>: the picture of the cluster on which a page's code block runs, with the menus of its cards, a time
// slider, and the tabs Sequence and Files. A page has one stage at a time (see stage-placement.ts).
//
// The base class, `Viewer`, draws the run and carries out commands. This class limits the picture to the block's own
// topics and clients, and makes it as tall as its cards need. It uses these terms:
//
// - The "job" is the current run of the block. It is either a Java program or a list of shell commands.
// - A "scenario" block is a listing that runs as a client of a lab's experiment. It shows that experiment's knobs.
// - The "present" is the latest instant of the cluster. The reader can rewind the picture to an earlier one.
// - Time is "held" while it is paused at a line of a program that the reader steps through.
//
// The styles depend on three attributes: `covers` (the stage lies over the lab beside the block), `stepped` (the
// reader steps through the program), and `acted` (the reader has applied an action in the picture).

import { css, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { seconds } from "../basics/format.js";
import { Memo } from "../basics/memo.js";
import type { Job } from "../chapter/job.js";
import { ProgramJob } from "../chapter/program-job.js";
import { BlockSubject } from "../chapter/subject.js";
import { customElement } from "../dom/custom-element.js";
import type { ClientView, Scene } from "../engine/index.js";
import { knobs, tabs } from "../lab/controls.js";
import { blankHeight, growthOf } from "../lab/room.js";
import { knobsOf, type Knobs } from "../lab/storyboards.js";
import { SAMPLES_PROGRAM, belongsTo, clientLabels } from "../messages/client-labels.js";
import { messageOf } from "../messages/error-message.js";
import { javaMessages } from "../messages/java.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { timeSlider } from "../playground/bars.js";
import { Caption } from "../playground/caption.js";
import { cardMenu } from "../playground/menus.js";
import { PANEL_MODULES, panelBody } from "../playground/panels.js";
import { Viewer, type Parts, type ShownPart } from "../playground/viewer.js";
import type { LiveRun, Watcher } from "../run/live-run.js";
import { isAlive } from "../run/processes.js";
import { application } from "../views/cluster/excerpt.js";
import type { Command } from "../views/commands.js";
import type { PlaygroundCommand } from "../views/playground-commands.js";
import { withoutIdleTime } from "./idle-time.js";
import type { PacedCluster } from "./paced-cluster.js";

/** How long time runs after an action in the picture: enough for a broker to be fenced, and for a failover. */
const AFTER_ACTION_US = 20e6;

/** How many records to read from each list on a client's card. They show which topics the client uses. */
const RECORDS_FOR_TOPICS = 8;
const SLIDER_STEPS = 200;
/** The space between the lowest card and the counters. */
const BLANK_PX = 10;
const VIEWS = ["cluster", "sequence", "files"] as const;

type View = (typeof VIEWS)[number];

export interface StageListener {
  close(): void;
  /** Runs a lab's scenario again with other knobs. Undefined for any other block. */
  rerun: ((knobs: Knobs) => void) | undefined;
}

@customElement("step-stage")
export class Stage extends Viewer<LiveRun> {
  /** The block's cluster, with its Java programs and the control of its speed. */
  @property({ attribute: false }) paced!: PacedCluster;
  @property({ attribute: false }) listener!: StageListener;
  @property({ attribute: false }) job!: Job;
  @state() private view: View = "cluster";
  /** The programs of other blocks that had ended when this one started. */
  #endedPrograms: string[] = [];
  protected override readonly ownsRun = false;
  readonly #cachedPart = new Memo<ShownPart>();
  /** Describes the reader's actions in the picture. The block's own run has its sentences below its output. */
  #caption: Caption | undefined;
  /** After an action in the picture, time keeps running until this instant, even if the block has ended. */
  #runsUntilUs = -1;
  /** The stage's width when its height was last fitted. */
  #fittedWidthPx = 0;
  /** Keeps time running until `#runsUntilUs`, redraws after each move, and closes the stage when its run is closed. */
  readonly #watcher: Watcher = {
    isRunning: () => (this.run?.state.position.us ?? 0) < this.#runsUntilUs,
    changed: () => {
      if (this.run) this.moved("continuous");
      else this.listener.close();
    },
  };
  protected override readonly rendersFromSession = true;

  static override styles = [
    Viewer.styles,
    css`
      /* The cards are laid out for the height \`--_limit\`. \`#fitHeight\` then cuts off the blank rest. */
      :host {
        --_limit-min: 300px;
        /* The height that the picture leaves for a host's header, and for the block's buttons and output. */
        --_around: var(--_beside-around, 260px);
        --_limit: clamp(var(--_limit-min), var(--_needed, 0px), min(100svh - var(--_around), 560px));
        --step-height: var(--_limit);
      }
      /* A stepped block also needs room for its listing. */
      :host([stepped]) {
        --_around: var(--_beside-around, 386px);
      }
      :host([covers]) {
        --_limit: min(max(400px, var(--_needed, 0px)), 100cqh);
        position: absolute;
        inset: 0;
      }
      /* The room reads the limit in pixels, which the browser does not compute for a percentage. */
      :host([covers]:not([full-screen])) {
        container-type: size;
      }
      .lab:not(.full-screen) {
        max-height: var(--_limit);
      }
      .lab.full-screen {
        height: auto !important;
      }
      /* The cards are not centred, so the spacer with their estimated height would only cause a scrollbar. */
      .cluster {
        --top: 0px;
      }
      .cluster .space {
        display: none;
      }
      :host(:not([covers])) :is(.heading, .legend),
      :host(:not([acted])) .activity,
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
          --_limit-min: 376px;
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

  get #isShellBlock(): boolean {
    return this.#program === "";
  }

  get #isScenario(): boolean {
    return this.listener.rerun !== undefined;
  }

  /** A program that is being stepped stays at its line. */
  protected override get playsAfterAction(): boolean {
    return !this.paced.java.isHeld;
  }

  override connectedCallback(): void {
    super.connectedCallback();
    const journal = this.run?.journal ?? [];
    // The errors of earlier blocks are not shown again.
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
    // A knob is not applied to this run. The block starts its scenario again, with the new value.
    if (command.do === "apply" && command.action.kind === "knob")
      return this.listener.rerun?.({ ...knobsOf(run.state.lesson), [command.action.name]: command.action.value });

    const { cluster, java } = this.paced;
    const isSeek = command.do === "seek" || command.do === "seek-event";
    if (isSeek) cluster.rememberPresent();
    if (command.do === "apply") {
      // An action in the past would discard the later commands of a shell block.
      if (this.#isShellBlock) await cluster.returnToPresent();
      this.#showEffectsOfAction(run);
    }

    await super.handle(command, run);

    // A seek pauses the run. Time resumes once the reader is back at the present, unless it is held.
    const isBackAtPresent = isSeek && !cluster.isRewound;
    if (isBackAtPresent && !java.isHeld) java.resume();
    run.redraw();
  }

  /** Keeps time running for a while, and reveals the caption, which says what the action has caused. */
  #showEffectsOfAction(run: LiveRun): void {
    this.#runsUntilUs = run.state.position.us + AFTER_ACTION_US;
    this.toggleAttribute("acted", true);
  }

  async #showView(view: View): Promise<void> {
    if (view !== "cluster") await PANEL_MODULES[view]?.();
    this.view = view;
    // The heights that `#fitHeight` has found apply only to the previous view.
    this.style.removeProperty("--_needed");
    this.renderRoot.querySelector<HTMLElement>(".lab")?.style.removeProperty("height");
    this.#fittedWidthPx = 0;

    // After a render, the stage measures itself and may render again. `updateComplete` is false in that case.
    let isSettled = false;
    while (!isSettled) isSettled = await this.updateComplete;
    if (!this.hasAttribute("covers")) this.scrollIntoView({ block: "nearest" });
  }

  protected override shownPart(run: LiveRun): ShownPart {
    return this.#cachedPart.of([run.state, this.#endedPrograms], () => this.#selectPart(run));
  }

  /** Chooses what to draw: the block's subject, without the clients of the programs that had ended before it. */
  #selectPart({ session }: LiveRun): ShownPart {
    // This scene is read only for its clients, so its logs get a single column. A console tool that has ended is drawn
    // only if it began in this job.
    const toolsSinceUs = this.job.beginUs;
    const { clients } = session.scene({ columns: 1, chips: RECORDS_FOR_TOPICS, withoutCells: true, toolsSinceUs });
    const subject = new BlockSubject(this.job, clients);

    // The sample producer may have run for an earlier block too.
    const ended = this.#endedPrograms.filter((name) => name !== SAMPLES_PROGRAM || this.job.supplies.length === 0);
    const hasEnded = ({ name }: ClientView): boolean => ended.some((program) => belongsTo(name, program));
    const drawn = subject.clients.filter((client) => !hasEnded(client));

    // Any word of the block may be a group's id.
    const filter = { topics: subject.topics, groups: subject.words, toolsSinceUs };
    return drawn.length < clients.length ? { ...filter, cards: drawn.map(({ name }) => name) } : filter;
  }

  /**
   * Says why the block's program has failed, in the row below the picture. A client's card cannot say that, because the
   * program may have thrown before it created a client.
   */
  #failure(): Parts["reason"] {
    const hasEndedByItself = !this.#isShellBlock && !this.job.isRunning && !this.job.stop;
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

  protected override updated(): void {
    this.toggleAttribute("stepped", this.paced.java.isStepped(this.#program));
    super.updated();

    // `super.updated` measures the picture. The picture has its final size once that asks for no further update.
    if (!this.isUpdatePending) this.#fitHeight();
  }

  /** Raises the limit until no card is cut off and no label is left out, and makes the stage as tall as its cards. */
  #fitHeight(): void {
    const lab = this.renderRoot.querySelector<HTMLElement>(".lab:not(.full-screen)");
    if (!lab?.offsetWidth) return;

    // Another view than the cluster, or a cluster that had to be compacted, may take all the height that it can get.
    const cluster = lab.querySelector(".cluster");
    const needsFullHeight = !cluster || cluster.matches(".compact, .dense");
    if (needsFullHeight) this.#raiseLimit(innerHeight);
    if (!cluster) return;

    const contentPx = lab.offsetHeight - blankHeight(cluster) + BLANK_PX;
    if (contentPx > lab.offsetHeight + growthOf(lab)) this.#raiseLimit(contentPx);

    // The slider is below the cards. It must not jump up and down while they change, or while the reader drags it.
    const isChanging = this.job.isRunning || this.paced.cluster.isRewound || lab.matches(":has(.clock:hover)");
    const keepsHeight = isChanging && lab.offsetWidth === this.#fittedWidthPx && contentPx < lab.offsetHeight;
    // A custom property would make the browser compute the styles of the whole picture again.
    if (!keepsHeight) lab.style.height = `${contentPx}px`;
    this.#fittedWidthPx = lab.offsetWidth;
  }

  #raiseLimit(heightPx: number): void {
    const neededPx = parseFloat(this.style.getPropertyValue("--_needed")) || 0;
    if (heightPx > neededPx) this.style.setProperty("--_needed", `${heightPx}px`);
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
    const scale = withoutIdleTime(this.paced.activity.instantsUs, fromUs, toUs);
    const stepUs = Math.ceil(scale.positionOf(toUs) / SLIDER_STEPS);

    const show = (view: View) => (): void =>
      void this.#showView(view).catch((error: unknown) => this.showError(messageOf(error, language)));
    return html`<div class="transport clock">
      ${tabs([...VIEWS], this.view, labMessages[language], show, "picture")}
      ${timeSlider({ fromUs, toUs, stepUs }, us, journal, language, scale)}
      <time>${playing && speed > 1 ? `${speed}× ` : nothing}${seconds(us)}</time>
    </div>`;
  }

  /**
   * The program's code for the excerpt below the logs, with the line at which it has crashed. There is none without a
   * crash, nor while the program is stepped, because its listing then shows the current line.
   */
  #excerpt(scene: Scene): Parts["excerpt"] {
    const { java } = this.paced;
    const name = this.#program;
    const isDrawnWithCode = application(scene)?.name === name;
    if (!isDrawnWithCode || java.isStepped(name)) return undefined;

    const process = java.process(name);
    const lines = process?.files[0]?.text.split("\n");
    // The process counts lines from 1, and the excerpt from 0.
    return lines && process?.crashLine ? { program: lines, crashLine: process.crashLine - 1 } : undefined;
  }

  #activity(run: LiveRun): Parts["activity"] {
    if (!this.hasAttribute("acted")) return "";

    this.#caption ??= new Caption(this, run);
    return this.#caption.render(this.language) ?? "";
  }

  protected override parts(run: LiveRun, scene: Scene): Parts {
    const { state, controls } = run;
    const { view: panel, traffic } = this;
    const { language, listener } = this;
    const { lesson } = state;
    const text = proseMessages[language];
    const isScenario = this.#isScenario;
    // A knob is not offered if it changes a program that a listing has replaced.
    const offered = lesson.knobs.filter(({ name }) => !this.paced.offers?.fixedKnobs.includes(name));

    return {
      heading: html`<h2 id="title">${isScenario ? lesson.title[language] : text.stageTitle}</h2>
        <button class="link" @click=${() => listener.close()}>${text.backToLab}</button>`,
      bars: html`${isScenario && offered.length > 0 ? knobs({ ...state, lesson: { ...lesson, knobs: offered } }, language) : nothing}`,
      counters: isScenario ? scene.counters : [],
      // The totals count the records of all blocks, including those of topics that were deleted since.
      showsOnlyAlarms: !isScenario,
      activity: this.#activity(run),
      picture:
        panel === "cluster"
          ? undefined
          : panelBody({ panel, traffic, scope: undefined, scene, sinceUs: this.job.beginUs }, run, language),
      reason: this.#failure(),
      excerpt: this.#excerpt(scene),
      clock: this.#clock(run),
      popover: (shown) =>
        "menu" in shown && shown.menu === "card"
          ? cardMenu(shown.card, controls, clientLabels(lesson.clients, language), language, { hasPanels: false })
          : undefined,
    };
  }
}
