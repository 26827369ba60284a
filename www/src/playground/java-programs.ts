// Starts, stops and steps the Java programs of a playground's run, for its panel and for a page's code blocks.

import { html, nothing, type TemplateResult } from "lit";

import type { Button } from "../dom/button.js";
import { icon } from "../dom/icons.js";
import type { Failure, JavaProcess, Location, Source, WaitingConsumer } from "../engine/index.js";
import { SAMPLES_PROGRAM } from "../messages/client-labels.js";
import { javaMessages } from "../messages/java.js";
import type { Language } from "../messages/language.js";
import type { LiveRun } from "../run/live-run.js";
import { hasConsumer, hasFiles, isAlive, startAction } from "../run/processes.js";
import type { RunState } from "../run/run-state.js";
import { samplesProgram, takesSamples, topicActions } from "../run/sample-records.js";
import type { Breakpoints } from "../views/java/process-view.js";

/** Longer than a group takes to remove a crashed member, by default. */
const SKIP_S = 60;
/** A pattern finds a new topic after `metadata.max.age.ms`, which is five minutes by default. */
const ASSIGNMENT_US_MAX = 320e6;
const ASSIGNMENT_STEP_US_MIN = 0.5e6;

export class JavaPrograms {
  readonly #run: LiveRun;
  readonly #changed: () => void;
  readonly #rerunsDeclared: boolean;
  readonly #read = new Map<string, { state: RunState; withThreads: boolean; process: JavaProcess | undefined }>();
  #isSendingSamples = false;

  constructor(run: LiveRun, changed: () => void, rerunsDeclared: boolean) {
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

  /** As it is drawn. Undefined before the program's first start. */
  process(name: string): JavaProcess | undefined {
    const { state, session, progress, playing, isClosed } = this.#run;
    const read = this.#read.get(name);
    const withThreads = this.isStepped(name) && !playing;
    if (isClosed || progress !== undefined || (read?.state === state && read.withThreads === withThreads))
      return read?.process;
    const process = session.javaProcess(name, withThreads);
    this.#read.set(name, { state, withThreads, process });
    return process;
  }

  /** In a lesson or an exercise, its own programs run from t = 0, so that they meet its records and faults. */
  reruns(name: string): boolean {
    return this.#isOfScenario(name) && !this.#isAddedBy("add-instance", name);
  }

  /** One of those, or another instance of it. */
  #isOfScenario(name: string): boolean {
    return this.#rerunsDeclared && this.names.includes(name) && !this.#isAddedBy("run-java", name);
  }

  #isAddedBy(kind: "run-java" | "add-instance", name: string): boolean {
    return this.#run.journal.some(({ action }) => action.kind === kind && action.name === name);
  }

  /** Pauses at the opening, or at `us`, of a run in which a declared program has this text and meets these faults. */
  load(name: string, text: string, faults: string[] = [], us = this.#run.state.lesson.opening?.us): Promise<void> {
    const run = this.#run;
    run.breakpoints.clear();
    return run.openLink([...run.session.programActions(name, text), ...faults], us);
  }

  /** Pauses right before the last fault of a run that a check has found. */
  async showFailure(name: string, text: string, { actions, program, us, event }: Failure): Promise<void> {
    await this.load(name, text, actions, us);
    if (event !== undefined) await this.#run.seekEvent(event);
    this.showSteps(program);
  }

  /** A declared program with this text, and with its settings, as files for a JVM. */
  jvmFiles(name: string, text: string): Source[] {
    return this.#run.session.jvmFiles(name, text);
  }

  /** Replaces a program of that name. With `steps`, it pauses before its first line. */
  async start(name: string, files: Source[], steps: boolean): Promise<void> {
    const run = this.#run;
    if (this.reruns(name)) {
      await this.load(name, files[0]?.text ?? "");
      return this.begin(name, steps);
    }
    const earlier = this.process(name);
    if (!hasFiles(earlier, files) || !steps) run.breakpoints.delete(name);
    const plays = !steps && !this.isHeld;
    if (steps) this.showSteps(name);
    run.pause();
    await run.apply(startAction(name, files, earlier), plays);
    if (steps || plays) await this.begin(name, steps);
  }

  /** For a program that has just been started, or that the run starts by itself. */
  async begin(name: string, steps: boolean): Promise<void> {
    if (!steps) return this.resume();
    this.showSteps(name);
    await this.#run.stepProgram(name, "first");
  }

  /** Until its group has removed the crashed member, a consumer would step through empty polls. */
  #restartButton(name: string, button: Button, language: Language): TemplateResult {
    const text = javaMessages[language];
    const run = this.#run;
    const waits = hasConsumer(this.#run.controls, name);
    const restart = async (): Promise<void> => {
      if (waits) await run.skip(SKIP_S * 1e6);
      await run.apply({ kind: "client", name, command: "restart" }, false);
      await this.begin(name, true);
    };
    return button(waits ? text.startLater(SKIP_S) : text.startAgain, restart, "primary");
  }

  /** Ctrl-C, or after that a kill. */
  async stop(name: string): Promise<void> {
    const plays = !this.isHeld;
    // It may have ended since it was drawn.
    this.#run.pause();
    const process = this.process(name);
    const command = process?.state.kind === "stopping" ? "crash" : "close";
    if (isAlive(process)) await this.#run.apply({ kind: "client", name, command }, plays);
    if (plays) this.resume();
  }

  /** In a group, the member that has the partitions. */
  #consumerForSamples(name: string): WaitingConsumer | undefined {
    const waiting = this.process(name)?.waitingConsumers.filter(takesSamples) ?? [];
    return waiting.find(({ subscription }) => subscription.hasPositions) ?? waiting[0];
  }

  /** Time is skipped until the consumer has its positions, or with `latest` it would start after the records. */
  async #sendSamples(name: string): Promise<void> {
    const run = this.#run;
    let consumer = this.#consumerForSamples(name);
    if (!consumer || this.#isSendingSamples) return;
    this.#isSendingSamples = true;
    try {
      for (const action of topicActions(consumer.subscription, run.controls.topics)) await run.apply(action);
      for (let us = 0; !consumer.subscription.hasPositions && us < ASSIGNMENT_US_MAX;) {
        const stepUs = Math.max(ASSIGNMENT_STEP_US_MIN, Math.round(us / 8));
        await run.skip(stepUs);
        us += stepUs;
        const waiting = this.#consumerForSamples(name);
        if (!waiting) break;
        consumer = waiting;
      }
      await this.start(SAMPLES_PROGRAM, [samplesProgram(consumer)], false);
      if (this.isStepped(name) && !run.playing) await run.stepProgram(name, "next");
    } finally {
      this.#isSendingSamples = false;
    }
  }

  /** Whether a program is paused at a line. Starting or stopping another leaves it there. */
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

  showSteps(name: string): void {
    if (!this.isStepped(name)) this.#run.breakpoints.set(name, []);
    this.#run.pause();
    this.#changed();
  }

  leaveSteps(name: string): void {
    if (!this.#run.breakpoints.delete(name)) return;
    if (this.#isOfScenario(name)) this.#changed();
    else this.resume();
  }

  breakpoints(name: string): Breakpoints {
    const all = this.#run.breakpoints.get(name) ?? [];
    const indexOf = (at: Location): number =>
      all.findIndex(({ source, line }) => source === at.source && line === at.line);
    return {
      has: (at) => indexOf(at) >= 0,
      toggle: (at) => void (indexOf(at) >= 0 ? all.splice(indexOf(at), 1) : all.push(at)),
    };
  }

  /** `start` compiles the program and starts it. */
  buttons(
    name: string,
    start: (steps: boolean) => unknown,
    button: Button,
    language: Language,
    hasEditor = true,
  ): TemplateResult {
    const text = javaMessages[language];
    const run = this.#run;
    const process = this.process(name);
    const stopLabel = process?.state.kind === "stopping" ? text.kill : text.stop;
    const samples =
      this.#consumerForSamples(name) && !this.reruns(name)
        ? button(text.sendSamples, () => this.#sendSamples(name))
        : nothing;
    // Once a block's consumer has read its records, stepping on would show only empty polls.
    const stepThrough = (): unknown =>
      !hasEditor && !process?.idle.length && hasConsumer(run.controls, name) ? start(true) : this.showSteps(name);
    if (!process || !this.isStepped(name))
      return isAlive(process) && !this.reruns(name)
        ? html`${button(stopLabel, () => this.stop(name), "primary")} ${samples}
          ${button(text.stepThrough, stepThrough)} ${run.playing ? nothing : button(text.resume, () => this.resume())}
          ${process?.idle.length ? button(text.skip(SKIP_S), () => run.skip(SKIP_S * 1e6)) : nothing}`
        : startButtons(start, button, language);
    const step = (direction: "next" | "previous") => () => run.stepProgram(name, direction);
    const play = (style?: string): TemplateResult =>
      button(run.playing ? text.pause : text.resume, () => (run.playing ? this.showSteps(name) : this.resume()), style);
    const hasSteps = isAlive(process) || process.willRestart;
    const isOfScenario = this.#isOfScenario(name);
    const canCrash = !run.state.lesson.isExercise && isAlive(process) && !run.playing;
    const crash = (): Promise<void> => run.apply({ kind: "client", name, command: "crash" }, false);
    // Starting a scenario's program again would replace the run, and with it the faults that the reader is following.
    const atEnd =
      process.state.kind === "killed" && !run.state.lesson.isExercise
        ? this.#restartButton(name, button, language)
        : isOfScenario
          ? play("primary")
          : button(text.stepThrough, () => start(true), "primary");
    return html`${hasSteps ? button(text.step, step("next"), "primary") : atEnd}
    ${button(text.stepBack, step("previous"))} ${hasSteps ? play() : nothing}
    ${canCrash ? button(text.crash, crash) : nothing}
    ${button(isOfScenario && hasEditor ? text.edit : text.leave, () => this.leaveSteps(name), "link")} ${samples}`;
  }
}

/** For a program that is not running. */
export function startButtons(start: (steps: boolean) => unknown, button: Button, language: Language): TemplateResult {
  const text = javaMessages[language];
  return html`${button(html`${icon("play")}${text.run}`, () => start(false), "primary")}
  ${button(text.stepThrough, () => start(true))}`;
}
