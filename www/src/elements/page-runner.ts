// Runs a page's code blocks. It wraps the runner in chapter/runner.ts with what only a page needs:
//
// - Pacing, which decides how fast a cluster's time passes (paced-cluster.ts).
// - The "stage", which is the picture of the cluster that ran last (stage-placement.ts).
// - "Rehearsals", which run a block on a throwaway cluster so that its first Run is faster (rehearsal.ts).
// - Reacting when a lesson moves. A lesson's blocks run on a copy of its cluster at the current step, so the copy is
//   discarded when the reader goes to another step.
//
// A cluster's "owner" is its lab, or else the section of the page that has its blocks.
// This module loads with the engine.

import { textOf, type Block, type Chapter, type Tag } from "../chapter/blocks.js";
import { JobClosing } from "../chapter/closing.js";
import type { ChapterCluster } from "../chapter/cluster.js";
import type { Job } from "../chapter/job.js";
import { isRefused } from "../chapter/plan/description.js";
import { planOf } from "../chapter/plan/plan.js";
import { Runner, outcomeOf, type BlockRun, type Choices } from "../chapter/runner.js";
import { verdictOf } from "../chapter/verdict.js";
import type { Language } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { labBeside } from "./find-lab.js";
import { PacedCluster } from "./paced-cluster.js";
import { PageLabs } from "./page-labs.js";
import { rehearse } from "./rehearsal.js";
import "./scenario-result.js";
import { StagePlacement } from "./stage-placement.js";
import { StepLab } from "./step-lab.js";

export interface ShownRun extends BlockRun {
  paced: PacedCluster;
  /** Undefined if the block has run only because the reader has asked for the blocks before a later one. */
  closing: JobClosing | undefined;
}

/** A block's cluster has actions from before its first block, or lacks the results of the blocks before this one. */
export type Surprise = "savedActions" | "unrunBlocks";

/** Keeps the link that the reader has clicked in its place, while the output above it is cleared. */
function keepLinkInPlace(lab: StepLab): void {
  const link = document.querySelector("step-link:is(:hover, :focus-within)");
  if (!link || labBeside(link) !== lab) return;
  const { top } = link.getBoundingClientRect();
  requestAnimationFrame(() => scrollBy({ top: link.getBoundingClientRect().top - top, behavior: "instant" }));
}

async function restartPlayground(lab: StepLab): Promise<void> {
  // A lab gives its <step-playground> element if it still shows one, and otherwise its lesson's run.
  const content = await lab.playgroundOrLessonRun();
  if (content instanceof HTMLElement) await content.startOver();
}

export class PageRunner {
  readonly stage = new StagePlacement();
  readonly #labs = new PageLabs();
  readonly #runner = new Runner(this.#labs);
  readonly #paced = new WeakMap<ChapterCluster, PacedCluster>();
  readonly #closings = new WeakMap<Job, JobClosing>();
  /** How often each lab's lesson has moved. `start` compares the counts to notice a move while it waits. */
  readonly #moves = new WeakMap<Tag, number>();
  readonly #draw: (cluster?: ChapterCluster) => void;
  /** The page's path when the last block ran. */
  #path = location.pathname;
  /** Resolves when the last queued preparation has ended. Preparations run one at a time. */
  #lastPreparation: Promise<void> = Promise.resolve();
  /** Aborting this cancels the preparations that are queued or running. */
  #preparations = new AbortController();

  /** `draw` updates the controls of one cluster's blocks, or of all blocks. */
  constructor(draw: (cluster?: ChapterCluster) => void) {
    this.#draw = draw;
  }

  /** The latest run of the block whose element is `pre`. */
  runOf(pre: Tag): ShownRun | undefined {
    const run = this.#runner.runOf(pre);
    return run && this.#shown(run);
  }

  #shown(run: BlockRun): ShownRun {
    return { ...run, paced: this.#pace(run.cluster), closing: this.#closings.get(run.job) };
  }

  /** Returns the cluster's pacing, and creates it on first use. */
  #pace(cluster: ChapterCluster): PacedCluster {
    const offers = this.#labs.offers.get(cluster.run.session);
    const paced = this.#paced.get(cluster) ?? new PacedCluster(cluster, offers, () => this.#draw(cluster));
    this.#paced.set(cluster, paced);
    return paced;
  }

  /** Queues a preparation, which makes a block's first Run faster. Starting any block cancels it. */
  prepare(chapter: Chapter, block: Block, language: Language): Promise<void> {
    const { signal } = this.#preparations;
    this.#lastPreparation = this.#lastPreparation
      .then(() => this.#prepareNow(chapter, block, language, signal))
      // An error is ignored here, because the reader's Run will show it.
      .catch(() => undefined);
    return this.#lastPreparation;
  }

  /** Starts a spare cluster for the block, and rehearses the block. It does nothing while time runs in any cluster. */
  async #prepareNow(chapter: Chapter, block: Block, language: Language, signal: AbortSignal): Promise<void> {
    const { brokers } = await planOf(this.#labs, chapter, block).of(block);
    const { clusters } = this.#runner;
    const [pre] = block.tags;

    const isNoLongerUseful = signal.aborted || this.runOf(pre) !== undefined;
    if (isNoLongerUseful || clusters.some(({ run }) => run.playing)) return;

    // A listing that is a client of a lab opens that lab's scenario, and would not use a cluster that is started now.
    const usesSpareCluster = clusters.length === 0 && !block.client;
    if (usesSpareCluster) await this.#labs.openAhead(this.#labs.labOf(block), brokers);
    await rehearse(chapter, block, language, signal);
  }

  #cancelPreparations(): void {
    this.#preparations.abort();
    this.#preparations = new AbortController();
  }

  /** Discards all clusters if the host's router has changed the page since the last block ran. */
  #discardClustersOfOtherPage(): void {
    if (this.#path !== location.pathname) this.#runner.discard();
    this.#path = location.pathname;
  }

  /** Starts a block. This does not start the clock; the caller does that. */
  async start(chapter: Chapter, block: Block, language: Language, choices?: Choices): Promise<ShownRun> {
    this.#cancelPreparations();
    this.#discardClustersOfOtherPage();

    const lab = this.#labs.labOf(block);
    lab?.addEventListener("step-change", this.#lessonMoved);
    const movesBefore = lab && this.#moves.get(lab);
    const hasMoved = (): boolean => lab !== undefined && this.#moves.get(lab) !== movesBefore;

    // If the lesson moves meanwhile, the block's copy of it is discarded, and the block must start again. An error of
    // that first start is dropped, which leaves `run` undefined.
    const run = await this.#runner.start(chapter, block, language, choices).catch((error: unknown) => {
      if (!hasMoved()) throw error;
    });
    if (!run || hasMoved()) return this.start(chapter, block, language, choices);

    // The pacing is created first, because its watcher updates the job that the closing's watcher reads.
    this.#pace(run.cluster);
    this.#closings.set(run.job, new JobClosing(run.cluster, run.job));
    this.#draw();
    return this.#shown(run);
  }

  /** Discards the copies of a lesson that has moved, since their results no longer match it. */
  readonly #lessonMoved = ({ currentTarget: lab, detail }: CustomEvent<{ mode: string }>): void => {
    if (!(lab instanceof StepLab) || detail.mode === "playground") return;
    this.#moves.set(lab, (this.#moves.get(lab) ?? 0) + 1);
    keepLinkInPlace(lab);
    this.#runner.discard((_, owner) => owner === lab);
    this.#draw();
  };

  /** What would surprise a reader who ran this block now, if anything. */
  async surpriseOf(chapter: Chapter, block: Block): Promise<Surprise | undefined> {
    const runner = this.#runner;
    const lab = this.#labs.labOf(block);
    if (!runner.hasClusterFor(block) && lab?.hasSavedActions) return "savedActions";
    return (await runner.unrunBefore(chapter, block)).length > 0 ? "unrunBlocks" : undefined;
  }

  /** Starts a block's cluster over, also if only saved work has used it so far. */
  async startClusterOver(block: Block): Promise<void> {
    const lab = this.#labs.labOf(block);
    if (lab?.hasSavedActions && !this.#runner.hasClusterFor(block)) await restartPlayground(lab);

    const blockOwner = this.#runner.ownerOf(block);
    await this.startOver((owner) => owner === blockOwner);
  }

  /** Runs those blocks before this one that have not run, with the reader's edits. Rejects if one of them fails. */
  async runEarlier(chapter: Chapter, block: Block, language: Language): Promise<void> {
    const runner = this.#runner;
    const unrun = runner.earlier(chapter, block).filter(({ tags: [pre] }) => !runner.runOf(pre));
    const results = await runner.runAll(chapter, unrun, language);
    this.#draw();

    // A block that is still running, or that is a lab's client, is not judged.
    const judged = results.filter((result) => !result.block.client && !result.job?.isRunning);
    for (const result of judged) {
      if (this.#isRefusedAsWritten(result.block)) continue;

      const { problems } = verdictOf(result.block, outcomeOf(result), language);
      if (problems.length === 0) continue;

      const [firstLine = ""] = textOf(result.block).trim().split("\n");
      const heading = proseMessages[language].earlierFailed(firstLine);
      throw new Error([heading, ...problems.map(({ text }) => text)].join("\n"));
    }
  }

  /**
   * Whether the console refuses the author's own text of a block. That is no failure, because the chapter's plan
   * prepares the block's effects for the later blocks.
   */
  #isRefusedAsWritten(block: Block): boolean {
    const [pre] = block.tags;
    const plan = this.#runner.runOf(pre)?.plan;
    return plan !== undefined && isRefused(plan) && block.edited === undefined;
  }

  /** Discards clusters, and restarts those that a playground shows. `isSelected` chooses them by their owner. */
  async startOver(isSelected: (owner: Tag | undefined) => boolean = () => true): Promise<void> {
    // The runner tells a cluster's owner only to this callback, so the callback also collects the playgrounds.
    const labsWithPlayground = new Set<StepLab>();
    this.#runner.discard(({ kind, run }, owner) => {
      if (!isSelected(owner)) return false;
      if (kind === "shown" && !run.isClosed && owner instanceof StepLab) labsWithPlayground.add(owner);
      return true;
    });

    for (const lab of labsWithPlayground) await restartPlayground(lab);
    this.#draw();
  }
}
