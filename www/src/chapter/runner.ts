// Runs a chapter's blocks: it opens their clusters, and runs what must come first. The page draws its state, and
// `steplog check` prints it.

import type { JavaCheck, Session } from "../engine/index.js";
import { LocalizedError, textsOf } from "../messages/error-message.js";
import { javaMessages } from "../messages/java.js";
import type { Language } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { LiveRun } from "../run/live-run.js";
import { textOf, type Block, type Chapter, type Fence, type Tag } from "./blocks.js";
import { ChapterCluster } from "./cluster.js";
import type { Job } from "./job.js";
import { blocksOn, type Lab } from "./labs.js";
import { SCENARIO_S } from "./limits.js";
import type { Listing } from "./listing-files.js";
import { clientListings, compileBlock, programName } from "./listings.js";
import type { Outcome } from "./outcome.js";
import { commandsOf } from "./plan/description.js";
import { planOf, type Assumed, type BlockPlan, type PlanHost } from "./plan/plan.js";
import { ProgramJob } from "./program-job.js";
import { verdictOf } from "./verdict.js";

/** Of commands that are not in the text. */
const NO_TAG: Tag = { localName: "pre", getAttribute: () => null };

/** A lab as a block finds it. */
export type Opened =
  | { kind: "shown"; run: LiveRun }
  /** `us` is where a link opens it. */
  | { kind: "hidden"; session: Session; us?: number | undefined }
  | { kind: "scenario"; session: Session }
  /** Its programs and faults stop at the lesson's current event. */
  | { kind: "copy"; session: Session; us: number; event: number };

/** Where a chapter's labs come from: a page, or files. */
export interface Host<L extends Lab> extends PlanHost {
  labOf(block: Block): L | undefined;
  /** Without a lab, it has these brokers and no topics. */
  open(lab: L | undefined, brokers: number[]): Promise<Opened>;
  openScenario(lab: L, listings: Listing[], knobs: Record<string, string> | undefined): Promise<Opened>;
  /** For a host whose clusters do not run in virtual time. */
  startRun?(session: Session): Promise<LiveRun>;
}

/** The reader's choices for one Run. */
export interface Choices {
  /** For a listing that has been compiled, perhaps with arguments or a demonstration. */
  check?: JavaCheck;
  args?: string[];
  knobs?: Record<string, string> | undefined;
  /** Time stops before it starts. It gets the cluster as its last Run has found it. */
  isStepped?: boolean;
}

/** A block's latest run. */
export interface BlockRun {
  cluster: ChapterCluster;
  job: Job;
  plan: BlockPlan;
  /** Whether the cluster had run just the blocks before it, in their order. */
  wasInOrder: boolean;
}

export interface Result {
  block: Block;
  job?: Job;
  /** What has been prepared for it, besides that for earlier blocks. */
  prepared?: Partial<Assumed>;
  /** What it assumes, if markup has kept that from being prepared. */
  unprepared?: Assumed | undefined;
  /** Without a job, why there is none. */
  outcome?: Outcome;
  /** The blocks that were running on its cluster when it started. */
  beside?: Fence[];
}

export const outcomeOf = ({ job, outcome = {} }: Result): Outcome => job?.outcome ?? outcome;

export class Runner<L extends Lab> {
  readonly #host: Host<L>;
  /** Each with its lab, or else its section. The latest comes last. */
  readonly #clusters = new Map<ChapterCluster, Tag | undefined>();
  /** By the block's `<pre>`. */
  readonly #runs = new Map<Tag, BlockRun>();
  /** The plan's commands that have run, each with its time. */
  readonly #prepared = new WeakMap<ChapterCluster, Map<string, number>>();
  #starting: Promise<unknown> = Promise.resolve();

  constructor(host: Host<L>) {
    this.#host = host;
  }

  get clusters(): ChapterCluster[] {
    return [...this.#clusters.keys()];
  }

  runOf(pre: Tag): BlockRun | undefined {
    return this.#runs.get(pre);
  }

  /** What the blocks of one cluster have in common. */
  ownerOf(block: Block): Tag | undefined {
    return this.#host.labOf(block) ?? block.section;
  }

  /** Resolves once it is running. Blocks start one at a time, in the order of the calls. */
  start(chapter: Chapter, block: Block, language: Language, choices: Choices = {}): Promise<BlockRun> {
    const started = this.#starting.then(async () => {
      const { check, isStepped } = choices;
      if (isStepped) await this.#rewindBefore(block);
      const { cluster, plan, wasInOrder } = await this.#prepare(chapter, block, choices);
      if (isStepped) cluster.run.pause();
      const job = await (check
        ? cluster.startProgram(block, programName(chapter, block, javaMessages[language].listing), check)
        : cluster.startCommands(Object.assign(block, { plan })));
      const run = { cluster, job, plan, wasInOrder };
      this.#runs.set(block.tags[0], run);
      return run;
    });
    this.#starting = started.catch(() => undefined).then(() => this.#closeUnused());
    return started;
  }

  async #rewindBefore({ tags: [pre], client }: Block): Promise<void> {
    const { cluster, job } = this.#runs.get(pre) ?? {};
    // A scenario and a copy of a lesson are new for each Run.
    if (!cluster || !(job instanceof ProgramJob) || client || cluster.kind === "copy" || cluster.run.isClosed) return;
    const discarded = await cluster.rewindBefore(job);
    if (discarded.length === 0) return;
    for (const { block } of discarded.slice(1)) this.#runs.delete(block.tags[0]);
    // Its own set-ups follow it in the history, and have run before it.
    const [, ...since] = cluster.history.splice(cluster.history.lastIndexOf(pre));
    const next = since.findIndex((tag) => discarded.some(({ block }) => block.tags[0] === tag));
    cluster.history.push(...(next < 0 ? since : since.slice(0, next)));
    const done = this.#prepared.get(cluster);
    for (const [command, us] of done ?? []) if (us > job.beginUs) done?.delete(command);
  }

  /** Runs blocks in order, without a reader and as fast as it can. Consumers are left running. */
  async runAll(chapter: Chapter, blocks: Block[], language: Language): Promise<Result[]> {
    const results: Result[] = [];
    for (const block of blocks)
      results.push(
        await this.#runOne(chapter, block, language).catch((error) => ({
          block,
          outcome: { obstacle: textsOf(error) },
        })),
      );
    return results;
  }

  async #runOne(chapter: Chapter, block: Block, language: Language): Promise<Result> {
    const ofCluster = planOf(this.#host, chapter, block);
    const unsupported = textOf(block) === block.text ? await ofCluster.limitOf(block) : undefined;
    if (unsupported) return { block, outcome: { unsupported } };
    const check = block.language === "java" ? compileBlock(await this.#host.loadCompiler(), chapter, block) : undefined;
    if (check && (check.errors.length > 0 || !check.canRun)) {
      // Its lab and its set-up must still be right.
      if (!block.client || check.errors.length === 0) await this.#prepare(chapter, block, {});
      return { block, outcome: { check } };
    }
    const { cluster, job, plan } = await this.start(chapter, block, language, check && { check });
    const beside = cluster.running.flatMap((other) => (other === job ? [] : other.block));
    await cluster.settle(job);
    const isBare = !ofCluster.isPrepared && !this.#host.labOf(block);
    const isFirst = [...this.#runs.values()].every((run) => run.cluster !== cluster || run.job === job);
    const prepared = isFirst ? plan : { own: plan.own };
    return { block, job, beside, prepared, unprepared: isBare ? await ofCluster.assumedBy(block) : undefined };
  }

  /** Ends the blocks that still run, as a reader who has come to the chapter's end. */
  async finish(): Promise<void> {
    for (const cluster of this.clusters) {
      // The others of a group take over when one of its consumers ends.
      for (const job of cluster.running) job.rememberOutput();
      for (const job of cluster.running) await cluster.finish(job);
    }
  }

  /** The blocks before it on its cluster, from the last start of a scenario. */
  earlier(chapter: Chapter, block: Block): Block[] {
    const all = this.#blocksBeside(chapter, block);
    const before = all.slice(0, all.indexOf(block));
    return before.slice(
      Math.max(
        0,
        before.findLastIndex(({ client }) => client),
      ),
    );
  }

  #blocksBeside(chapter: Chapter, block: Block): Block[] {
    return blocksOn(this.ownerOf(block), chapter, (other) => this.ownerOf(other));
  }

  /** Forgets these clusters and the runs of their blocks. A playground on the screen stays as it is. */
  discard(isMeant: (cluster: ChapterCluster, owner: Tag | undefined) => boolean = () => true): void {
    for (const [cluster, owner] of this.#clusters) {
      if (!isMeant(cluster, owner)) continue;
      this.#clusters.delete(cluster);
      for (const [pre, run] of this.#runs) if (run.cluster === cluster) this.#runs.delete(pre);
      if (cluster.kind !== "shown") cluster.run.close();
    }
  }

  #closeUnused(): void {
    const used = new Set([...this.#runs.values()].map(({ cluster }) => cluster));
    this.discard((cluster) => !used.has(cluster) && (cluster.kind === "copy" || cluster.kind === "scenario"));
  }

  async #prepare(chapter: Chapter, block: Block, choices: Choices): Promise<Omit<BlockRun, "job">> {
    const ofCluster = planOf(this.#host, chapter, block);
    const plan = await ofCluster.of(block);
    const cluster = await this.#clusterFor(chapter, block, plan.brokers, choices);
    await cluster.returnToPresent();
    await this.#runSteps(cluster, plan);
    const earlier = this.earlier(chapter, block);
    // A scenario and a copy of a lesson are new for each Run.
    const isAlone = block.client !== "" || (cluster.kind === "copy" && !earlier[0]?.client);
    const due = isAlone ? [block] : [...earlier, block];
    const { history } = cluster;
    // Another try at the block that has just failed keeps the order.
    const previous = history.at(-1) === block.tags[0] ? this.#runs.get(block.tags[0]) : undefined;
    if (!previous || verdictOf({}, previous.job.outcome, "en").problems.length === 0) history.push(block.tags[0]);
    const started = history.filter((pre) => chapter.blocks.some(({ tags }) => tags[0] === pre));
    for (const setup of due.flatMap(({ shellSetup }) => shellSetup))
      if (!history.includes(setup.tags[0])) await runSetup(cluster, setup);
    const hasStarted = ({ tags }: Block): boolean => started.includes(tags[0]);
    let wasInOrder = started.every((pre, index) => pre === due.filter(hasStarted)[index]?.tags[0]);
    for (const one of due) wasInOrder &&= hasStarted(one) || !(await ofCluster.starts(one));
    return { cluster, plan, wasInOrder };
  }

  async #runSteps(cluster: ChapterCluster, assumed: Assumed): Promise<void> {
    const done = this.#prepared.get(cluster) ?? new Map<string, number>();
    this.#prepared.set(cluster, done);
    const due = commandsOf(assumed, done);
    if (due.length > 0) await runSetup(cluster, { text: due.join("\n"), language: "sh", tags: [NO_TAG] });
    for (const command of due) done.set(command, cluster.run.nowUs);
  }

  async #clusterFor(
    chapter: Chapter,
    block: Block,
    brokers: number[],
    { args, knobs }: Choices,
  ): Promise<ChapterCluster> {
    const host = this.#host;
    const lab = host.labOf(block);
    const owner = lab ?? block.section;
    let opened: Opened;
    if (block.client) {
      if (!lab) throw new LocalizedError((language) => proseMessages[language].clientNeedsLab(block.client));
      const blocks = [block, ...this.#blocksBeside(chapter, block)];
      opened = await host.openScenario(lab, clientListings(await host.loadCompiler(), chapter, blocks, args), knobs);
    } else {
      const isCurrent = ({ kind, run }: ChapterCluster): boolean => kind !== "copy" && !run.isClosed;
      const current = this.clusters.findLast((cluster) => this.#clusters.get(cluster) === owner && isCurrent(cluster));
      if (current) return current;
      opened = await host.open(lab, brokers);
    }
    const run =
      opened.kind === "shown" ? opened.run : ((await host.startRun?.(opened.session)) ?? new LiveRun(opened.session));
    const cluster = new ChapterCluster(run, opened.kind);
    this.#clusters.set(cluster, owner);
    await goToStart(cluster.run, opened).catch((error: unknown) => {
      this.discard((other) => other === cluster);
      throw error;
    });
    return cluster;
  }
}

async function goToStart(run: LiveRun, opened: Opened): Promise<void> {
  if (opened.kind === "scenario") await run.seek(0);
  else if (opened.kind === "copy") {
    await run.seek(opened.us);
    await run.seekEvent(opened.event);
    await run.apply({ kind: "stop-scenario" }, false);
  } else if (opened.kind === "hidden") {
    const us = opened.us ?? run.session.lesson().opening?.us;
    await run.seek(us ?? 0);
    if (!us && run.controls.clients.length > 0) await runPrograms(run);
  }
}

/** And a second further, in which their last records arrive. */
async function runPrograms(run: LiveRun): Promise<void> {
  for (let second = 1, hasEnded = false; !hasEnded && second <= SCENARIO_S; second++) {
    hasEnded = run.controls.programsEnded || run.problem !== undefined;
    await run.seek(second * 1e6);
  }
}

/** Rejects if it fails. No reader copies it, so it may rely on the console's repairs. */
async function runSetup(cluster: ChapterCluster, setup: Fence): Promise<void> {
  const job = await cluster.startCommands(setup);
  await cluster.settle(job);
  await cluster.finish(job);
  const problems = (language: Language): string[] =>
    verdictOf({}, job.outcome, language).problems.map(({ text }) => text);
  if (problems("en").length > 0)
    throw new LocalizedError((language) => [proseMessages[language].setupFailed, ...problems(language)].join("\n"));
  cluster.history.push(setup.tags[0]);
}
