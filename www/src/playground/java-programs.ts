// Starts, stops and steps the Java programs of a live run, and draws the buttons that do so. The playground's Java
// panel and a page's code blocks both use it.
//
// A program has one of three origins:
//
// - It is "declared" by a lesson or an exercise. Starting it replaces the run with a new one from t = 0 (`reruns`).
// - It is a further instance of a declared program. These and the declared programs are the "scenario's" programs.
// - It is added by the reader. Starting it is an action at the current time.
//
// A program is "stepped" while its listing shows the current line. The keys of `run.breakpoints` are those programs.
// Time is "held" while it is paused at a line of a stepped program. "Samples" are made-up records for a consumer that
// has nothing to read.

import { html, nothing, type TemplateResult } from "lit";

import type { Button } from "../dom/button.js";
import { icon } from "../dom/icons.js";
import type { CheckFailure, JavaProcess, Location, Source, WaitingConsumer } from "../engine/index.js";
import { SAMPLES_PROGRAM } from "../messages/client-labels.js";
import { javaMessages } from "../messages/java.js";
import type { Language } from "../messages/language.js";
import type { LiveRun } from "../run/live-run.js";
import { hasConsumer, hasFiles, isAlive, startAction } from "../run/processes.js";
import type { RunState } from "../run/run-state.js";
import { samplesProgram, takesSamples, topicActions } from "../run/sample-records.js";
import type { Breakpoints } from "../views/java/process-view.js";

/** The time that Skip passes. It is longer than a group takes to remove a crashed member, by default. */
const SKIP_S = 60;
/**
 * The longest wait for a consumer's assignment. A subscription by pattern finds a new topic only after
 * `metadata.max.age.ms`, which is five minutes by default.
 */
const ASSIGNMENT_US_MAX = 320e6;
/** During that wait, time is skipped in steps of at least this length. */
const ASSIGNMENT_STEP_US_MIN = 0.5e6;

/** How a program starts: "run" lets it run freely, and "step" pauses it before its first line. */
export type StartMode = "run" | "step";

/** Compiles a program and starts it. */
type Start = (mode: StartMode) => unknown;

interface ButtonOptions {
  start: Start;
  button: Button;
  language: Language;
  /** Whether the buttons are in the playground's panel. A page's code block has no editor beside them. */
  hasEditor: boolean;
}

/** A program's process, as read from the session for one state of the run. */
interface CachedProcess {
  state: RunState;
  withThreads: boolean;
  process: JavaProcess | undefined;
}

export class JavaPrograms {
  readonly #run: LiveRun;
  readonly #changed: () => void;
  /** Whether the run is that of a lesson or an exercise, whose own programs are run from t = 0. See `reruns`. */
  readonly #rerunsDeclared: boolean;
  readonly #processes = new Map<string, CachedProcess>();
  #isSendingSamples = false;

  constructor(run: LiveRun, changed: () => void, { rerunsDeclared }: { rerunsDeclared: boolean }) {
    this.#run = run;
    this.#rerunsDeclared = rerunsDeclared;
    this.#changed = changed;
  }

  get isPlaying(): boolean {
    return this.#run.playing;
  }

  get names(): string[] {
    return this.#run.state.lesson.clients.flatMap(({ name, isJava }) => (isJava ? name : []));
  }

  get topics(): string[] {
    return this.#run.controls.topics.map(({ name }) => name);
  }

  /** A program's process as it is drawn, or undefined before its first start. */
  process(name: string): JavaProcess | undefined {
    const { state, session, progress, playing, isClosed } = this.#run;
    // The threads, with their stacks and variables, are drawn only for a stepped program that is paused.
    const withThreads = this.isStepped(name) && !playing;

    const cached = this.#processes.get(name);
    const isCurrent = cached?.state === state && cached.withThreads === withThreads;
    const canReadSession = !isClosed && progress === undefined;
    if (isCurrent || !canReadSession) return cached?.process;

    const process = withThreads ? session.javaProcessWithThreads(name) : session.javaProcess(name);
    this.#processes.set(name, { state, withThreads, process });
    return process;
  }

  /**
   * Whether starting this program replaces the run with a new one from t = 0. That holds for the programs that a lesson
   * or an exercise declares, because they must run from the start to meet its records and faults.
   */
  reruns(name: string): boolean {
    return this.#isOfScenario(name) && !this.#isAddedBy("add-instance", name);
  }

  /** Whether a program is declared, or is a further instance of a declared program. */
  #isOfScenario(name: string): boolean {
    return this.#rerunsDeclared && this.names.includes(name) && !this.#isAddedBy("run-java", name);
  }

  #isAddedBy(kind: "run-java" | "add-instance", name: string): boolean {
    return this.#run.journal.some(({ action }) => action.kind === kind && action.name === name);
  }

  /**
   * Opens a new branch in which the declared program `name` has this code. `faults` are further actions, in the
   * syntax of a link. The run pauses at `us`, which by default is the time at which the experiment opens.
   */
  load(name: string, code: string, faults: string[] = [], us = this.#run.state.lesson.opening?.us): Promise<void> {
    const run = this.#run;
    run.breakpoints.clear();
    return run.openLink([...run.session.programActions(name, code), ...faults], us);
  }

  /** Pauses right before the last fault of a run that a check has found. */
  async showFailure(name: string, code: string, { actions, program, us, event }: CheckFailure): Promise<void> {
    await this.load(name, code, actions, us);
    if (event !== undefined) await this.#run.seekEvent(event);
    this.showSteps(program);
  }

  /** The files with which a JVM can run the declared program `name`, given its code. They include its settings. */
  jvmFiles(name: string, code: string): Source[] {
    return this.#run.session.jvmFiles(name, code);
  }

  // ---- starting and stopping ----

  /** Starts a program, replacing any of that name. */
  async start(name: string, files: Source[], mode: StartMode): Promise<void> {
    const run = this.#run;
    if (this.reruns(name)) {
      await this.load(name, files[0]?.text ?? "");
      return this.proceed(name, mode);
    }

    // Breakpoints are line numbers, so they stay only while the same code is stepped again.
    const startsStepped = mode === "step";
    const previousProcess = this.process(name);
    const keepsBreakpoints = startsStepped && hasFiles(previousProcess, files);
    if (!keepsBreakpoints) run.breakpoints.delete(name);

    // While time is held at another program's line, this program is started but time does not move.
    const letsTimeRun = !startsStepped && !this.isHeld;
    if (startsStepped) this.showSteps(name);
    run.pause();
    await run.apply(startAction(name, files, previousProcess), { advancesTime: letsTimeRun });
    if (startsStepped || letsTimeRun) await this.proceed(name, mode);
  }

  /** Lets a program proceed that has just been started: to its first line, or with time running. */
  async proceed(name: string, mode: StartMode): Promise<void> {
    if (mode === "run") return this.resume();
    this.showSteps(name);
    await this.#run.stepProgram(name, "first");
  }

  /** Sends Ctrl-C to a program, or kills it if it has had one already. */
  async stop(name: string): Promise<void> {
    const letsTimeRun = !this.isHeld;
    // Pausing brings the state up to date, since the program may have ended after it was drawn.
    this.#run.pause();
    const process = this.process(name);
    const command = process?.state.kind === "stopping" ? "crash" : "close";
    if (isAlive(process)) await this.#run.apply({ kind: "client", name, command }, { advancesTime: letsTimeRun });
    if (letsTimeRun) this.resume();
  }

  // ---- sample records ----

  /** The consumer for which sample records can be sent. In a group, it is the member that has the partitions. */
  #consumerForSamples(name: string): WaitingConsumer | undefined {
    const waiting = this.process(name)?.waitingConsumers.filter(takesSamples) ?? [];
    return waiting.find(({ subscription }) => subscription.hasPositions) ?? waiting[0];
  }

  /** Skips time until the program's consumer has its positions. With `latest`, it would otherwise miss the records. */
  async #skipUntilPositioned(name: string, first: WaitingConsumer): Promise<WaitingConsumer> {
    let consumer = first;
    let skippedUs = 0;
    while (!consumer.subscription.hasPositions && skippedUs < ASSIGNMENT_US_MAX) {
      // The steps grow, so that a long wait takes few of them.
      const stepUs = Math.max(ASSIGNMENT_STEP_US_MIN, Math.round(skippedUs / 8));
      await this.#run.skip(stepUs);
      skippedUs += stepUs;

      const waiting = this.#consumerForSamples(name);
      if (!waiting) break;
      consumer = waiting;
    }
    return consumer;
  }

  /** Creates the topics that the program's consumer lacks, and starts a second program that sends samples to them. */
  async #sendSamples(name: string): Promise<void> {
    const run = this.#run;
    const waiting = this.#consumerForSamples(name);
    if (!waiting || this.#isSendingSamples) return;

    this.#isSendingSamples = true;
    try {
      for (const action of topicActions(waiting.subscription, run.controls.topics)) await run.apply(action);
      const consumer = await this.#skipUntilPositioned(name, waiting);
      await this.start(SAMPLES_PROGRAM, [samplesProgram(consumer)], "run");

      // If time is held at the consumer's line, one step lets it move on.
      if (this.isStepped(name) && !run.playing) await run.stepProgram(name, "next");
    } finally {
      this.#isSendingSamples = false;
    }
  }

  // ---- stepping ----

  /** Whether time is paused at a line of a stepped program. Starting or stopping another program must not resume it. */
  get isHeld(): boolean {
    return !this.isPlaying && [...this.#run.breakpoints.keys()].some((name) => isAlive(this.process(name)));
  }

  resume(): void {
    if (!this.#run.problem) this.#run.play();
    this.#changed();
  }

  isStepped(name: string): boolean {
    return this.#run.breakpoints.has(name);
  }

  /** Begins to step a program, and pauses time. */
  showSteps(name: string): void {
    if (!this.isStepped(name)) this.#run.breakpoints.set(name, []);
    this.#run.pause();
    this.#changed();
  }

  /** Stops stepping a program, and lets time run again. By default, time stays paused for a program of the scenario. */
  leaveSteps(name: string, staysPaused = this.#isOfScenario(name)): void {
    if (!this.#run.breakpoints.delete(name)) return;
    if (staysPaused) this.#changed();
    else this.resume();
  }

  breakpoints(name: string): Breakpoints {
    const all = this.#run.breakpoints.get(name) ?? [];
    const indexOf = (at: Location): number =>
      all.findIndex(({ source, line }) => source === at.source && line === at.line);
    return {
      has: (at) => indexOf(at) >= 0,
      toggle: (at) => {
        const index = indexOf(at);
        if (index >= 0) all.splice(index, 1);
        else all.push(at);
      },
    };
  }

  // ---- buttons ----

  /** The buttons for a program's current state: stepped, running, or neither. */
  buttons(name: string, start: Start, button: Button, language: Language, { hasEditor = true } = {}): TemplateResult {
    const process = this.process(name);
    const options = { start, button, language, hasEditor };
    if (process && this.isStepped(name)) return this.#steppingButtons(name, process, options);
    if (process && isAlive(process) && !this.reruns(name)) return this.#runningButtons(name, process, options);
    return startButtons(start, button, language);
  }

  #samplesButton(name: string, { button, language }: ButtonOptions): unknown {
    if (!this.#consumerForSamples(name) || this.reruns(name)) return nothing;
    return button(javaMessages[language].sendSamples, () => this.#sendSamples(name));
  }

  #runningButtons(name: string, process: JavaProcess, options: ButtonOptions): TemplateResult {
    const { start, button, language, hasEditor } = options;
    const text = javaMessages[language];
    const run = this.#run;
    const stopLabel = process.state.kind === "stopping" ? text.kill : text.stop;
    // `idle` lists the reasons why the program does not progress, such as a consumer that has nothing to read.
    const isIdle = process.idle.length > 0;

    const stepThrough = (): unknown => {
      // A code block's consumer may have read all its records, so stepping on would show only empty polls.
      // It is therefore started again.
      const startsAgain = !hasEditor && !isIdle && hasConsumer(run.controls, name);
      return startsAgain ? start("step") : this.showSteps(name);
    };

    return html`${button(stopLabel, () => this.stop(name), "primary")} ${this.#samplesButton(name, options)}
    ${button(text.stepThrough, stepThrough)} ${run.playing ? nothing : button(text.resume, () => this.resume())}
    ${isIdle ? button(text.skip(SKIP_S), () => run.skip(SKIP_S * 1e6)) : nothing}`;
  }

  #steppingButtons(name: string, process: JavaProcess, options: ButtonOptions): TemplateResult {
    const { button, language, hasEditor } = options;
    const text = javaMessages[language];
    const run = this.#run;

    const canCrash = !run.state.lesson.isExercise && isAlive(process) && !run.playing;
    const crash = (): Promise<void> => run.apply({ kind: "client", name, command: "crash" }, { advancesTime: false });
    // In the playground's panel, a scenario's program leads back to its editor, and time stays paused.
    const returnsToEditor = this.#isOfScenario(name) && hasEditor;
    const leave = (): void => this.leaveSteps(name, returnsToEditor);

    const mainButton = this.#mainSteppingButton(name, process, options);
    return html`${mainButton} ${button(text.stepBack, () => run.stepProgram(name, "previous"))}
    ${hasStepsLeft(process) ? this.#playButton(name, options) : nothing}
    ${canCrash ? button(text.crash, crash) : nothing} ${button(returnsToEditor ? text.edit : text.leave, leave, "link")}
    ${this.#samplesButton(name, options)}`;
  }

  /** Step, or after the program's end a button with which the reader can go on. */
  #mainSteppingButton(name: string, process: JavaProcess, options: ButtonOptions): TemplateResult {
    const { start, button, language } = options;
    const text = javaMessages[language];
    const run = this.#run;

    if (hasStepsLeft(process)) return button(text.step, () => run.stepProgram(name, "next"), "primary");
    if (process.state.kind === "killed" && !run.state.lesson.isExercise) return this.#restartButton(name, options);
    // Starting a scenario's program again would replace the run, and with it the faults that the reader is following.
    if (this.#isOfScenario(name)) return this.#playButton(name, options, "primary");
    return button(text.stepThrough, () => start("step"), "primary");
  }

  /** The button that pauses or resumes time while a program is stepped. */
  #playButton(name: string, { button, language }: ButtonOptions, style?: string): TemplateResult {
    const text = javaMessages[language];
    const togglePlay = (): void => (this.isPlaying ? this.showSteps(name) : this.resume());
    return button(this.isPlaying ? text.pause : text.resume, togglePlay, style);
  }

  /** The button that starts a killed program again, and steps to its first line. */
  #restartButton(name: string, { button, language }: ButtonOptions): TemplateResult {
    const text = javaMessages[language];
    const run = this.#run;

    // A restarted consumer polls nothing until its group has removed the crashed member, so that time is skipped.
    const skipsTime = hasConsumer(run.controls, name);
    const restart = async (): Promise<void> => {
      if (skipsTime) await run.skip(SKIP_S * 1e6);
      await run.apply({ kind: "client", name, command: "restart" }, { advancesTime: false });
      await this.proceed(name, "step");
    };
    return button(skipsTime ? text.startLater(SKIP_S) : text.startAgain, restart, "primary");
  }
}

function hasStepsLeft(process: JavaProcess): boolean {
  return isAlive(process) || process.willRestart;
}

/** The buttons of a program that is not running. */
export function startButtons(start: Start, button: Button, language: Language): TemplateResult {
  const text = javaMessages[language];
  return html`${button(html`${icon("play")}${text.run}`, () => start("run"), "primary")}
  ${button(text.stepThrough, () => start("step"))}`;
}
