// Makes a block's first Run faster, by running its start beforehand on a cluster that is thrown away.
// The browser compiles each function of the engine at its first call, and the engine caches a listing's compiled code.

import { adoptStyles, render } from "lit";

import type { Block, Chapter } from "../chapter/blocks.js";
import type { ChapterCluster } from "../chapter/cluster.js";
import type { Job } from "../chapter/job.js";
import { compileBlock } from "../chapter/listings.js";
import { Runner, type Opened } from "../chapter/runner.js";
import { loadJava } from "../engine/index.js";
import { nextTask } from "../engine/scheduler.js";
import type { Language } from "../messages/language.js";
import { PacedCluster } from "./paced-cluster.js";
import { PageLabs, isUnseen, openUnseen } from "./page-labs.js";
import { Stage } from "./stage.js";
import type { StepLab } from "./step-lab.js";

/** A rehearsal ends after this much real time. */
const WALL_MS_MAX = 2500;
/** A rehearsal advances simulated time in steps of this length, at most `STEPS_MAX` times. */
const STEP_US = 10_000;
const STEPS_MAX = 40;

/** Opens only hidden clusters. A visible lab must not change, so an empty cluster is used in its place. */
class UnseenLabs extends PageLabs {
  readonly #signal: AbortSignal;

  constructor(signal: AbortSignal) {
    super();
    this.#signal = signal;
  }

  override async open(lab: StepLab | undefined, brokers: number[]): Promise<Opened> {
    const opened = await openUnseen(isUnseen(lab) ? lab : undefined, brokers);
    if (this.#signal.aborted) opened.session.free();
    this.#signal.throwIfAborted();
    return opened;
  }
}

/** Renders the picture once, unseen, since most of a first render is parsing the styles and the templates. */
function drawOffPage(cluster: ChapterCluster, job: Job, language: Language): void {
  const ignore = (): void => undefined;
  const paced = new PacedCluster(cluster, undefined, ignore);
  paced.activity.update();
  const stage = Object.assign(new Stage(), { paced, job, language, listener: { close: ignore, rerun: undefined } });
  const root = document.createElement("div").attachShadow({ mode: "closed" });
  adoptStyles(root, Stage.elementStyles);
  render(stage.render(), root);
}

/** Runs a block up to its first output. The caller can ignore an error, because the reader's Run will show it. */
export async function rehearse(chapter: Chapter, block: Block, language: Language, cancel: AbortSignal): Promise<void> {
  const check = block.language === "java" ? compileBlock(await loadJava(), chapter, block) : undefined;
  await nextTask();
  const cannotRun = check !== undefined && (check.errors.length > 0 || !check.canRun);
  if (cancel.aborted || cannotRun) return;

  const ended = new AbortController();
  const runner = new Runner(new UnseenLabs(ended.signal));
  const end = (): void => {
    ended.abort();
    runner.discard();
  };
  const timer = setTimeout(end, WALL_MS_MAX);
  cancel.addEventListener("abort", end, { signal: ended.signal });

  try {
    const { cluster, job } = await runner.start(chapter, block, language, check && { check });
    const isAtWork = (): boolean => !ended.signal.aborted && job.isRunning && job.printed.length === 0;
    for (let step = 0; step < STEPS_MAX && isAtWork(); step++) {
      await cluster.run.skipUnseen(STEP_US);
      await cluster.proceed();
    }

    // `skipUnseen` does not update the run's state, so an empty move does that before the picture is drawn.
    await cluster.run.skip(0);
    await nextTask();
    if (!ended.signal.aborted) drawOffPage(cluster, job, language);
  } finally {
    clearTimeout(timer);
    end();
  }
}
