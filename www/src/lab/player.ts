// What a reader has chosen in an open lab, and what each command does. It touches no DOM, so it also runs at build time.

import type { StepKind, StepView, Tab, TimelineInfo } from "../engine/index.js";
import type { Space } from "../views/cluster/layout.js";
import type { Command } from "./commands.js";
import { Drawer, type Drawing } from "./drawer.js";
import { Playback } from "./playback.js";
import { START, type Run } from "./run.js";

export class Player {
  readonly run: Run;
  readonly playback: Playback;
  stepBy: StepKind = "moment";
  /** Whether background traffic is hidden. */
  fold = true;
  /** The reader's answer to the prediction question. */
  prediction: number | undefined;
  /** The tab that the reader or the host page chose; otherwise the lesson decides. */
  chosenView: Tab | undefined;
  readonly #drawer = new Drawer();
  #beats: { timeline: TimelineInfo; fold: boolean; instants: Float64Array } | undefined;

  constructor(run: Run, changed: () => void) {
    this.run = run;
    this.playback = new Playback(run, changed);
  }

  /** The narration step at the position. */
  get step(): StepView | undefined {
    const { timeline, step } = this.run.state;
    return step === undefined ? undefined : timeline.steps[step];
  }

  get tabs(): Tab[] {
    const { hasOutput, hasChart } = this.run.state.lesson;
    const optional: Tab[] = [...(hasOutput ? (["output"] as const) : []), ...(hasChart ? (["chart"] as const) : [])];
    return ["cluster", ...optional, "sequence", "files", "code"];
  }

  get view(): Tab {
    const wanted = this.chosenView ?? this.step?.view ?? this.run.state.lesson.view;
    return this.tabs.includes(wanted) ? wanted : "cluster";
  }

  /** The instants at which something is drawn. The scrubber and playback give each the same room. */
  get beats(): Float64Array {
    const { timeline } = this.run.state;
    if (this.#beats?.timeline !== timeline || this.#beats.fold !== this.fold) {
      const instants = this.run.session.beats(this.fold).filter((us) => us > 0 && us < timeline.endUs);
      this.#beats = { timeline, fold: this.fold, instants: Float64Array.of(0, ...instants, timeline.endUs) };
    }
    return this.#beats.instants;
  }

  /** The scene at the position, laid out for this much room. */
  drawing(space: Space): Drawing {
    const { timeline, position, step } = this.run.state;
    const reached = step === undefined ? timeline.steps.findLast(({ event }) => event <= position.event) : this.step;
    return this.#drawer.draw(this.run, space, reached?.topics ?? []);
  }

  /** Rejects if Kafka refuses a setting. */
  async handle(command: Command): Promise<void> {
    if (this.run.replaying && command.do !== "apply") return;
    switch (command.do) {
      case "play-or-pause":
        return this.#playOrPause();
      case "change-speed":
        return this.playback.changeSpeed();
      case "step-by":
        this.stepBy = command.kind;
        return;
      case "fold":
        this.fold = command.fold;
        return;
      case "view":
        this.chosenView = command.view;
        return;
      case "predict":
        this.prediction = command.choice;
        return this.playback.pause();
      case "open-gap":
        return this.#drawer.openGap(command);
      default:
        this.playback.pause();
        this.#drawer.closeGap();
        await this.#navigate(command);
    }
  }

  #playOrPause(): void {
    if (this.playback.playing) this.playback.pause();
    else if (this.step) this.playback.playSteps();
    else this.playback.playEvents(() => this.beats);
  }

  async #navigate(command: Command): Promise<unknown> {
    const { run } = this;
    const { step, lesson, timeline, position } = run.state;
    const inEvents = step === undefined && lesson.stepCount > 0;
    switch (command.do) {
      case "move":
        if (step === undefined) return run.stepBy(this.stepBy, command.direction, this.fold);
        return this.#goToStep(Math.max(0, step + command.direction));
      case "first":
        return run.go(inEvents ? START : "first");
      case "last":
        return run.go(inEvents ? { us: Infinity } : "last");
      case "step":
        return this.#goToStep(command.step);
      case "seek":
        return run.go({ us: command.us });
      case "seek-event":
        return run.go({ event: command.event });
      case "toggle-events": {
        if (step !== undefined) this.stepBy = "event";
        const latest = timeline.steps.findLastIndex(({ event }) => event <= position.event);
        return run.go(step === undefined ? { step: Math.max(0, latest) } : "here");
      }
      case "apply":
        this.prediction = undefined;
        return run.apply(command.action);
      case "switch":
        this.prediction = undefined;
        return run.switchTo(command.branch);
      default:
        return undefined;
    }
  }

  async #goToStep(step: number): Promise<void> {
    // A step that names a tab is about what that tab shows.
    if (this.run.state.timeline.steps[step]?.view) this.chosenView = undefined;
    await this.run.go({ step });
  }
}
