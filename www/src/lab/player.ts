// What a reader has chosen in an open lesson, and what each command does. It touches no DOM, so it also runs at build
// time. playback.ts plays the animations, and the run (run.ts or stored-run.ts) moves between positions.
//
// - A lesson is normally at one of its steps, and Next and Back move by steps. In "event mode" it is at no step:
//   `state.step` is undefined, and Next and Back move by events. An experiment without steps is always like that.
// - A step's animation is a list of shots, of which the last is the step's own scene. The earlier ones are its
//   "lead-in". A lesson opens "at the start": on the first shot of its first step, which has not been played yet.
// - A "replay" plays a range of steps: one after Next, or several after a knob has changed.
// - A "gap" is a cell that stands for several records of a log. The reader can open it to see those records.
// - A "stored run" has only storyboards, and no session of the engine.

import { Memo } from "../basics/memo.js";
import type { Scene, Shot, StepKind, StepView, Tab, ShownTraffic } from "../engine/index.js";
import { tabsOf } from "../run/attributes.js";
import { START } from "../run/run-state.js";
import { application } from "../views/cluster/excerpt.js";
import type { Space } from "../views/cluster/layout.js";
import { shotIntervalsOf, shotsFor, type ShotInterval } from "../views/cluster/step-animation.js";
import type { Command } from "../views/commands.js";
import { Playback } from "./playback.js";
import type { Run } from "./run.js";
import { SceneFitter, type FittedScene } from "./scene-fitter.js";
import type { StoredRun } from "./stored-run.js";

/** These tabs are drawn from a scene alone. The other tabs read from the engine's session. */
const SCENE_VIEWS: readonly Tab[] = ["cluster", "output", "chart"];

/** When two branches are compared, a step counts as unchanged if its time differs by no more than this. */
const SAME_STEP_US = 50_000;

/** The commands that a stored run, which has only storyboards, cannot carry out. */
const ENGINE_COMMANDS: readonly Command["do"][] = [
  "seek",
  "seek-event",
  "toggle-events",
  "open-gap",
  "open-playground",
  "traffic",
  "inspect-frame",
];

export const isSceneView = (view: Tab): boolean => SCENE_VIEWS.includes(view);

export class Player {
  /** A stored run is replaced once the engine has caught up with it. */
  run: Run | StoredRun;
  readonly playback: Playback;
  /** How far Next and Back move in event mode. */
  stepBy: StepKind = "moment";
  traffic: ShownTraffic = "foreground";
  /** The reader's answer to the prediction question. */
  prediction: number | undefined;
  /**
   * The branch that was shown before a <step-link> changed the knobs. Each knob that it changes starts a branch, so the
   * comparison uses this branch instead of the previous one.
   */
  branchBeforeLink: number | undefined;
  /** The tab that the reader or the host page chose; otherwise the lesson decides. */
  chosenView: Tab | undefined;
  /** The program that the Code tab shows, after the reader has followed a link to one of its lines. */
  shownProgram: string | undefined;
  /** The topics that are drawn where no step names any. Empty means all. */
  topics: string[] = [];
  /** Whether the first step waits at its first shot, until the reader plays it. */
  holdsFirstStep = false;
  #hasExplored = false;
  readonly #sceneFitter = new SceneFitter();
  readonly #animatedView: () => Tab | undefined;
  readonly #program = new Memo<string[]>();
  readonly #beats = new Memo<Float64Array>();

  /** `animatedView` returns the view in which a step's animation is shown now, if there is one. */
  constructor(run: Run | StoredRun, changed: () => void, animatedView = (): Tab | undefined => undefined) {
    this.run = run;
    this.#animatedView = animatedView;
    this.playback = new Playback(this, changed);
  }

  /** The narration step at the position. */
  get step(): StepView | undefined {
    const { timeline, step } = this.run.state;
    return step === undefined ? undefined : timeline.steps[step];
  }

  /** Whether the current step has an animation in the current view, and thus a scene before its own. */
  get hasLeadIn(): boolean {
    return shotsFor(this.view, this.run.state.shots ?? []).length > 1;
  }

  /** Whether the scene before the first step is shown. */
  get isAtStart(): boolean {
    return this.holdsFirstStep && this.run.state.step === 0 && this.hasLeadIn;
  }

  /** The shot that is shown on the way to the step, or undefined once the step's own scene is shown. */
  get earlierShot(): Shot | undefined {
    if (this.playback.shotInterval) return this.playback.shotInterval.shot;
    return this.isAtStart ? this.run.state.shots?.[0] : undefined;
  }

  /** The step that the main button plays. */
  get nextStep(): StepView | undefined {
    const { timeline, step } = this.run.state;
    if (step === undefined || this.playback.shotInterval) return undefined;
    return timeline.steps[this.isAtStart ? 0 : step + 1];
  }

  get isAtEnd(): boolean {
    const { step, lesson, position } = this.run.state;
    if (step === undefined) return position.atEnd;

    // The last step is reached only when its animation has ended.
    return step === lesson.stepCount - 1 && !this.earlierShot;
  }

  /** Whether the reader has reached the end, or has changed the view or the run. */
  get hasExplored(): boolean {
    this.#hasExplored ||= this.isAtEnd || this.chosenView !== undefined || this.run.state.branches.length > 1;
    return this.#hasExplored;
  }

  get tabs(): Tab[] {
    return tabsOf(this.run.state.lesson);
  }

  get view(): Tab {
    const wanted = this.chosenView ?? this.step?.view ?? this.run.state.lesson.view;
    return this.tabs.includes(wanted) ? wanted : "cluster";
  }

  /** False while the view waits for the engine. */
  canDraw(view: Tab): boolean {
    const { session, state } = this.run;
    return session !== undefined || isSceneView(view) || (view === "sequence" && state.sequence !== undefined);
  }

  /** The instants at which something is drawn. The slider gives each the same width, and playback the same time. */
  get beats(): Float64Array {
    const { timeline } = this.run.state;
    return this.#beats.of([timeline, this.traffic], () => {
      const instants = this.run.session?.beats(this.traffic).filter((us) => us > 0 && us < timeline.endUs) ?? [];
      return Float64Array.of(0, ...instants, timeline.endUs);
    });
  }

  /** The scene that is shown now, or that of another shot of the lesson, fitted into `space`. */
  fittedScene(space: Space, shot?: Shot): FittedScene & { program: string[] } {
    const fitted = this.#fit(space, shot);
    return { ...fitted, program: this.#programOf(fitted.scene) };
  }

  #fit(space: Space, otherShot: Shot | undefined): FittedScene {
    const { run } = this;
    const { lesson, timeline, position, shots, storyboard } = run.state;

    // A shot does not have the records inside a gap, so an open gap needs the session's scene.
    const currentShot = this.#sceneFitter.hasOpenGap ? undefined : (this.earlierShot ?? shots?.at(-1));
    const shot = otherShot ?? currentShot;
    if (shot && storyboard) return this.#sceneFitter.fitShot(shot, storyboard, lesson, space);

    if (!run.session) throw new Error("a stored run is always at a step");
    const latestStep = this.step ?? timeline.steps.findLast(({ event }) => event <= position.event);
    return this.#sceneFitter.fit(run, space, { topics: latestStep?.topics ?? this.topics });
  }

  /** The lines of the program that the cluster view quotes in this scene, if it quotes one. */
  #programOf(scene: Scene): string[] {
    const client = application(scene)?.name;
    const { lesson } = this.run.state;
    return client === undefined ? [] : this.#program.of([lesson, client], () => this.run.program(client));
  }

  /** The animation that leads to the current step. */
  shotIntervals(): ShotInterval[] {
    const { shots = [] } = this.run.state;
    const view = this.#animatedView();
    return view ? shotIntervalsOf(shotsFor(view, shots)) : [];
  }

  /** Whether the engine must be loaded before the command is handled. */
  needsEngine(command: Command): boolean {
    if (this.run.session) return false;
    if (command.do === "apply") return !this.run.canApply(command.action);
    if (command.do === "open") return !["history", "share"].includes(command.details.show);
    return ENGINE_COMMANDS.includes(command.do);
  }

  /** Carries out a command. Rejects if Kafka refuses a setting. */
  async handle(command: Command): Promise<void> {
    // While the engine replays a branch, its session cannot be read. Only a further change is accepted.
    if (this.run.replaying && command.do !== "apply") return;

    switch (command.do) {
      case "play-or-pause":
        return this.#playOrPause();
      case "change-speed":
        return this.playback.changeSpeed();
      case "step-by":
        this.stepBy = command.kind;
        return;
      case "traffic":
        this.traffic = command.traffic;
        return;
      case "view":
        this.chosenView = command.view;
        if (this.playback.isReplaying) await this.playback.stop();
        return;
      case "predict":
        this.prediction = command.choice;
        // Pausing first ends a replay at this step. `stop` alone would jump to the replay's last step.
        this.playback.pause();
        return this.playback.stop();
      case "open-gap":
        await this.showStepResult();
        return this.#sceneFitter.openGap(command);
      default:
        return this.#stopAndNavigate(command);
    }
  }

  /** Stops any playback, and then carries out a command that changes the position or the branch. */
  async #stopAndNavigate(command: Command): Promise<void> {
    // Next and Back count from the step that is shown, not from the end of a replay.
    if (command.do === "move") this.playback.pause();

    // Stopping a replay moves the run to the replay's last step, and the command must wait for that move.
    // Otherwise nothing is awaited, so the command takes effect before the next render.
    const { shotInterval, isReplaying } = this.playback;
    const stopped = this.playback.stop();
    this.#sceneFitter.closeGap();
    if (isReplaying) await stopped;

    // During an animation, Next only skips to the end of that animation.
    const skipsAnimation = command.do === "move" && command.direction > 0 && shotInterval !== undefined;
    if (!skipsAnimation) await this.#navigate(command);
  }

  /** Skips any animation, so that the picture shows the same instant that the session describes. */
  showStepResult(): Promise<void> {
    this.holdsFirstStep = false;
    return this.playback.stop();
  }

  #playOrPause(): void {
    this.#sceneFitter.closeGap();
    this.holdsFirstStep = false;
    if (this.playback.playing) this.playback.pause();
    else if (this.step) this.playback.playSteps();
    else this.playback.playEvents(() => this.beats);
  }

  async #navigate(command: Command): Promise<unknown> {
    const { run } = this;
    const { step, lesson, timeline } = run.state;
    const isInEventMode = step === undefined && lesson.stepCount > 0;
    // `isAtStart` depends on `holdsFirstStep`, so it is read first.
    const wasAtStart = this.isAtStart;
    // Restart returns to the scene before the first step, and other moves leave it. A change of branch keeps the
    // position.
    const changesBranch = command.do === "apply" || command.do === "switch";
    if (!changesBranch) this.holdsFirstStep = command.do === "first";

    switch (command.do) {
      case "move":
        return this.#move(command.direction, wasAtStart);
      case "first":
        return run.go(isInEventMode ? START : "first");
      case "last":
        return run.go(isInEventMode ? { us: Infinity } : "last");
      case "step":
        return this.#goToStep(command.step);
      case "seek":
        return run.go({ us: command.us });
      case "show-line":
        this.chosenView = "code";
        this.shownProgram = command.program;
        return run.go({ event: command.event });
      case "seek-event":
        return run.go({ event: command.event });
      case "toggle-events":
        return this.#toggleEventMode(wasAtStart);
      case "apply":
        this.#forgetBranchState();
        await run.apply(command.action);
        if (command.action.kind === "knob") this.#replayDifference(timeline.steps, command.stepsThrough);
        return undefined;
      case "switch":
        this.#forgetBranchState();
        return run.switchTo(command.branch);
      default:
        return undefined;
    }
  }

  /** Carries out Next (1) or Back (-1). Only a move to a later step is animated. */
  #move(direction: 1 | -1, wasAtStart: boolean): Promise<void> | undefined {
    const { run } = this;
    const { step, lesson } = run.state;
    if (step === undefined) return run.session ? run.stepBy(this.stepBy, direction, this.traffic) : undefined;

    // From the scene before the first step, Next plays step 0. Back from step 0 returns to that scene.
    const next = wasAtStart && direction > 0 ? 0 : step + direction;
    this.holdsFirstStep = next < 0;
    if (direction < 0 || next >= lesson.stepCount) return this.#goToStep(Math.max(0, next));

    this.#followViewOf(next);
    this.playback.replay(next, next);
    return undefined;
  }

  /** Switches from event mode to the latest step before the position, or from a step to event mode. */
  #toggleEventMode(wasAtStart: boolean): Promise<boolean> {
    const { step, timeline, position } = this.run.state;
    if (step === undefined) {
      const latestStep = timeline.steps.findLastIndex(({ event }) => event <= position.event);
      return this.run.go({ step: Math.max(0, latestStep) });
    }

    this.stepBy = "event";
    return this.run.go(wasAtStart ? START : "here");
  }

  #forgetBranchState(): void {
    this.prediction = undefined;
    this.branchBeforeLink = undefined;
  }

  /**
   * After a knob has changed, plays the steps again from the first that differs up to the current one. `previous` holds
   * the steps before the change. With `stepsThrough`, only the first differing step is played, and the reader continues
   * from there.
   */
  #replayDifference(previous: StepView[], stepsThrough = false): void {
    const { step, timeline } = this.run.state;
    const hasStepsToReplay = step !== undefined && !this.run.replaying && !this.isAtStart;
    if (!hasStepsToReplay) return;
    // Without an animation, a replay would show nothing but its last step, which is the current one.
    if (!stepsThrough && !this.#animatedView()) return;

    const hasNewText = (index: number): boolean => timeline.steps[index]?.text.en !== previous[index]?.text.en;
    const differs = ({ us }: StepView, index: number): boolean =>
      hasNewText(index) || Math.abs(us - (previous[index]?.us ?? 0)) > SAME_STEP_US;
    const firstDifferent = timeline.steps.findIndex(differs);
    const first = firstDifferent < 0 ? step : Math.min(firstDifferent, step);
    const last = stepsThrough ? first : step;

    if (stepsThrough) this.#followViewOf(first);
    this.playback.replay(first, last, hasNewText);
  }

  async #goToStep(step: number): Promise<void> {
    this.#followViewOf(step);
    await this.run.go({ step });
  }

  /** A step that names a tab is about what that tab shows, so it overrides the reader's choice. */
  #followViewOf(step: number): void {
    if (this.run.state.timeline.steps[step]?.view) this.chosenView = undefined;
  }
}
