// Runs a chapter's blocks: it opens their clusters, and runs what must come first. The page draws its state, and
// `steplog check` prints it.
//
// Blocks share a cluster if they have the same owner, which is their lab, or else their section of the text. Two things
// run before a block: the commands of the plan (plan/plan.ts), which create what the text assumes, and the hidden
// set-ups that the author has written. A block with a `client` is a listing that is the program of one of its lab's
// clients. It runs in the lab's scenario, on a new cluster each time.
//
// Each set-up runs once on a cluster. Of a set-up in Java, that is the part with effects on the cluster, which the
// compiler makes a program of its own. Its declarations stay in front of the listing.
//
// A block is identified by its `<pre>`, `tags[0]`, because reading the page again makes new objects for its blocks.

import type { JavaCheck, Session } from "../engine/index.js";
import { LocalizedError, textsOf } from "../messages/error-message.js";
import { SETUP_PROGRAM } from "../messages/client-labels.js";
import { javaMessages } from "../messages/java.js";
import type { Language } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { LiveRun } from "../run/live-run.js";
import { textOf, type Block, type Chapter, type Fence, type Tag } from "./blocks.js";
import { ChapterCluster } from "./cluster.js";
import { hasOwnSupply, missedStepOf } from "./departures.js";
import type { Job } from "./job.js";
import { blocksOn, type Lab } from "./labs.js";
import { SCENARIO_S } from "./limits.js";
import type { Listing } from "./listing-files.js";
import { clientListings, compileBlock, programName } from "./listings.js";
import type { Departures, Outcome } from "./outcome.js";
import { commandsOf, dueSteps } from "./plan/description.js";
import { planOf, type Assumed, type BlockPlan, type PlanHost } from "./plan/plan.js";
import type { Step } from "./plan/steps.js";
import { ProgramJob } from "./program-job.js";
import { verdictOf } from "./verdict.js";

/** Stands for the `<pre>` of the plan's commands, which are not in the text. */
const NO_TAG: Tag = { localName: "pre", getAttribute: () => null };

/** A lab that has been opened for a block. `ClusterKind` describes the four kinds. */
export type Opened =
  | { kind: "shown"; run: LiveRun }
  /** `us` is where a link opens it. */
  | { kind: "hidden"; session: Session; us?: number | undefined }
  | { kind: "scenario"; session: Session }
  /**
   * Its programs and faults stop at the lesson's current event, which is at `us`. With `until`, they stop at that time
   * instead, or once the programs have ended after it.
   */
  | { kind: "copy"; session: Session; us: number; event: number; until?: "time" | "programsEnd" };

/** Where a chapter's labs come from: a page, or files. */
export interface Host<L extends Lab> extends PlanHost {
  labOf(block: Block): L | undefined;
  /** Opens a block's cluster. Without a lab, the cluster has these brokers and no topics. */
  open(lab: L | undefined, brokers: number[]): Promise<Opened>;
  openScenario(lab: L, listings: Listing[], knobs: Record<string, string> | undefined): Promise<Opened>;
  /** Starts the run, in a host whose clusters do not run in virtual time. */
  startRun?(session: Session): Promise<LiveRun>;
}

/** The reader's choices for one Run. */
export interface Choices {
  /** The compiled listing, perhaps with arguments or a demonstration. Undefined for commands. */
  check?: JavaCheck;
  args?: string[];
  knobs?: Record<string, string> | undefined;
  /** The reader steps through the listing. The cluster is rewound to the start of its last Run, and is paused. */
  isStepped?: boolean;
}

/** A block's latest run. */
export interface BlockRun {
  cluster: ChapterCluster;
  job: Job;
  plan: BlockPlan & Departures;
  /** Those steps of the plan that have run for this block, since no earlier one had needed them. */
  steps: Step[];
  /** "kept" if the cluster had run just the blocks before it, in their order, and "repeated" if then this one too. */
  order: "kept" | "repeated" | "broken";
}

/** What `runAll` returns for one block. */
export interface Result {
  block: Block;
  job?: Job;
  /** What the plan has prepared for this block, without what it had already prepared for earlier blocks. */
  prepared?: Partial<Assumed>;
  /** Why there is no job, if there is none. */
  outcome?: Outcome;
  /** Whether it has no job because it is no code to run. */
  isProse?: boolean;
  /** The blocks that were running on its cluster when it started. */
  beside?: Fence[];
}

export const outcomeOf = ({ job, outcome = {} }: Result): Outcome => job?.outcome ?? outcome;

export class Runner<L extends Lab> {
  readonly #host: Host<L>;
  /** The clusters, each with its lab or else its section. The latest comes last. */
  readonly #clusters = new Map<ChapterCluster, Tag | undefined>();
  /** The latest run of each block, by the block's `<pre>`. */
  readonly #runs = new Map<Tag, BlockRun>();
  /** The plan's steps that have run on each cluster, each with its time in microseconds. */
  readonly #stepsRun = new WeakMap<ChapterCluster, Map<Step, number>>();
  /** The clusters whose brokers a result has named. */
  readonly #reportedClusters = new WeakSet<ChapterCluster>();
  /** Resolves when the latest call of `start` has finished. The next call waits for it. */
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

  /** The lab or section that the blocks of one cluster have in common. */
  ownerOf(block: Block): Tag | undefined {
    return this.#host.labOf(block) ?? block.section;
  }

  /** Starts a block, and resolves once it is running. Blocks start one at a time, in the order of the calls. */
  start(chapter: Chapter, block: Block, language: Language, choices: Choices = {}): Promise<BlockRun> {
    const started = this.#starting.then(() => this.#startNow(chapter, block, language, choices));
    this.#starting = started.catch(() => undefined).then(() => this.#closeUnused());
    return started;
  }

  async #startNow(chapter: Chapter, block: Block, language: Language, choices: Choices): Promise<BlockRun> {
    const { check, isStepped } = choices;
    if (isStepped) await this.#rewindBefore(block);
    const prepared = await this.#prepare(chapter, block, choices);
    const { cluster, plan } = prepared;
    const listing = check && (await this.#runJavaSetup(cluster, chapter, block, check));
    if (isStepped) cluster.run.pause();

    const planned = Object.assign(block, { plan });
    const job = listing
      ? await cluster.startProgram(planned, programName(chapter, block, javaMessages[language].listing), listing)
      : await cluster.startCommands(planned);

    const run = { ...prepared, job };
    this.#runs.set(block.tags[0], run);
    return run;
  }

  /** Carries out the effects of a listing's set-up, unless the cluster has had them. Resolves to the rest. */
  async #runJavaSetup(cluster: ChapterCluster, { java }: Chapter, block: Block, check: JavaCheck): Promise<JavaCheck> {
    const [setup] = java.find(({ fence }) => fence === block)?.setup ?? [];
    if (!setup || block.client) return check;

    const divided = (await this.#host.loadCompiler()).divideSetup(check.sources);
    if (!divided) return check;

    if (!cluster.history.includes(setup.tags[0])) await runSetup(cluster, setup, divided.setup);
    return { ...check, sources: divided.listing };
  }

  /** Takes a listing's cluster back to where the listing's last Run began, and forgets all that has run since. */
  async #rewindBefore({ tags: [pre], client }: Block): Promise<void> {
    const { cluster, job } = this.#runs.get(pre) ?? {};
    if (!cluster || !(job instanceof ProgramJob) || cluster.run.isClosed) return;
    // A scenario and a copy of a lesson are new for each Run.
    if (client || cluster.kind === "copy") return;

    const discarded = await cluster.rewindBefore(job);
    if (discarded.length === 0) return;
    // The first discarded job is the listing's own. Its entry is about to be replaced.
    for (const { block } of discarded.slice(1)) this.#runs.delete(block.tags[0]);

    removeFromHistory(cluster.history, pre, discarded);

    // The plan's steps that the rewind has undone must run again.
    const done = this.#stepsRun.get(cluster);
    for (const [step, us] of done ?? []) if (us > job.beginUs) done?.delete(step);
  }

  /** Runs blocks in order, without a reader and as fast as it can. Consumers are left running. */
  async runAll(chapter: Chapter, blocks: Block[], language: Language): Promise<Result[]> {
    const results: Result[] = [];
    for (const block of blocks) {
      try {
        results.push(await this.#runOne(chapter, block, language));
      } catch (error) {
        results.push({ block, outcome: { obstacle: textsOf(error) } });
      }
    }
    return results;
  }

  async #runOne(chapter: Chapter, block: Block, language: Language): Promise<Result> {
    const clusterPlan = planOf(this.#host, chapter, block);
    // The plan knows only the author's text, so its reason to skip a block does not apply to an edited one.
    const isEdited = textOf(block) !== block.text;
    const unsupported = isEdited ? undefined : await clusterPlan.limitOf(block);
    if (unsupported) return { block, outcome: { unsupported }, isProse: await clusterPlan.isProse(block) };

    const check = block.language === "java" ? compileBlock(await this.#host.loadCompiler(), chapter, block) : undefined;
    if (check && (check.errors.length > 0 || !check.canRun)) {
      // The listing does not start, but its lab and its set-up must still be right. The exception is a scenario's
      // client with errors, because the scenario is opened with that listing as one of its programs.
      const isBrokenClient = block.client !== "" && check.errors.length > 0;
      if (isBrokenClient) return { block, outcome: { check } };
      return { block, outcome: { check }, prepared: this.#news(await this.#prepare(chapter, block, {})) };
    }

    const run = await this.start(chapter, block, language, check && { check });
    const { cluster, job } = run;
    const beside = cluster.running.filter((other) => other !== job).map((other) => other.block);
    await cluster.settle(job);
    return { block, job, beside, prepared: this.#news(run) };
  }

  /** What was prepared for a block, and not for an earlier one. The brokers go with a cluster's first block. */
  #news({ cluster, plan, steps }: Omit<BlockRun, "job">): Partial<Assumed> {
    const isFirstOnCluster = !this.#reportedClusters.has(cluster);
    this.#reportedClusters.add(cluster);
    const { brokers, areBrokersListed } = plan;
    return { own: steps, ...(isFirstOnCluster && { brokers, areBrokersListed }) };
  }

  /** Ends the blocks that still run, as a reader who has come to the chapter's end. */
  async finish(): Promise<void> {
    for (const cluster of this.clusters) {
      // Save all outputs first, because once a consumer ends, the others of its group take over and may print more.
      for (const job of cluster.running) job.rememberOutput();
      for (const job of cluster.running) await cluster.finish(job);
    }
  }

  /** The blocks before this one on its cluster, from the last one that starts a scenario. */
  earlier(chapter: Chapter, block: Block): Block[] {
    const all = this.#blocksOnSameCluster(chapter, block);
    const before = all.slice(0, all.indexOf(block));
    const scenarioStart = before.findLastIndex(({ client }) => client !== "");
    return scenarioStart < 0 ? before : before.slice(scenarioStart);
  }

  /** The blocks before this one whose results it would have, if they had run. */
  async unrunBefore(chapter: Chapter, block: Block): Promise<Block[]> {
    const lab = this.#host.labOf(block);
    const earlier = this.earlier(chapter, block);
    const isOnLessonCopy = lab !== undefined && lab.mode !== "playground" && !earlier[0]?.client;
    if (block.client || isOnLessonCopy) return [];

    const clusterPlan = planOf(this.#host, chapter, block);
    const unrun: Block[] = [];
    for (const other of earlier)
      if (!this.#runs.has(other.tags[0]) && (await clusterPlan.starts(other))) unrun.push(other);
    return unrun;
  }

  /** Whether a block has run on this block's cluster. */
  hasClusterFor(block: Block): boolean {
    return [...this.#clusters.values()].includes(this.ownerOf(block));
  }

  /** All blocks that have the same cluster as this one. */
  #blocksOnSameCluster(chapter: Chapter, block: Block): Block[] {
    return blocksOn(this.ownerOf(block), chapter, (other) => this.ownerOf(other));
  }

  /**
   * Forgets the clusters that `isMeant` selects, and the runs of their blocks. A playground on the screen stays open.
   */
  discard(isMeant: (cluster: ChapterCluster, owner: Tag | undefined) => boolean = () => true): void {
    for (const [cluster, owner] of this.#clusters) {
      if (!isMeant(cluster, owner)) continue;

      this.#clusters.delete(cluster);
      for (const [pre, run] of this.#runs) if (run.cluster === cluster) this.#runs.delete(pre);
      if (cluster.kind !== "shown") cluster.run.close();
    }
  }

  /** Closes each scenario and each copy of a lesson on which no block has its latest run. */
  #closeUnused(): void {
    const used = new Set([...this.#runs.values()].map(({ cluster }) => cluster));
    this.discard((cluster) => !used.has(cluster) && (cluster.kind === "copy" || cluster.kind === "scenario"));
  }

  /**
   * Opens a block's cluster, and runs the plan's commands and the hidden set-ups that must precede the block. It also
   * adds the block to the cluster's history, and finds out whether the reader has kept to the order of the text.
   */
  async #prepare(chapter: Chapter, block: Block, choices: Choices): Promise<Omit<BlockRun, "job">> {
    const clusterPlan = planOf(this.#host, chapter, block);
    const plan = await clusterPlan.of(block);
    const cluster = await this.#clusterFor(chapter, block, plan.brokers, choices);
    await cluster.returnToPresent();
    for (const topic of plan.vacatedTopics) await cluster.vacateTopic(topic);
    const steps = await this.#runSteps(cluster, plan);
    for (const step of plan.undoneSteps) this.#stepsRun.get(cluster)?.delete(step);

    const dueBlocks = this.#blocksDueOn(cluster, chapter, block);

    // A retry of the block that has just failed is not recorded again, so that it does not count as out of order.
    const { history } = cluster;
    if (!this.#hasJustFailed(cluster, block)) history.push(block.tags[0]);
    // The history also has set-ups, which do not count for the order.
    const startedBlocks = history.filter((pre) => chapter.blocks.some(({ tags }) => tags[0] === pre));

    // A reader may have skipped earlier blocks, but their set-ups still run.
    for (const setup of dueBlocks.flatMap(({ shellSetup }) => shellSetup)) {
      if (!history.includes(setup.tags[0])) await runSetup(cluster, setup);
    }

    const order = await orderOf(startedBlocks, dueBlocks, (other) => clusterPlan.starts(other));
    const departures = await this.#departuresOf(cluster, chapter, block, dueBlocks);
    return { cluster, plan: { ...plan, ...departures }, steps, order };
  }

  /** How a cluster differs from the text's when a block starts. `dueBlocks` end with that block. */
  async #departuresOf(
    cluster: ChapterCluster,
    chapter: Chapter,
    block: Block,
    dueBlocks: Block[],
  ): Promise<Departures> {
    const earlierJobs = dueBlocks
      .slice(0, -1)
      .flatMap(({ tags }) => this.#runs.get(tags[0]) ?? [])
      .filter((run) => run.cluster === cluster)
      .map(({ job }) => job);

    const clusterPlan = planOf(this.#host, chapter, block);
    const isNew = cluster.kind === "copy" || cluster.kind === "scenario";
    const planned = (await clusterPlan.missedSteps()).find({ first: isNew ? dueBlocks[0] : undefined, last: block });
    const missedStep = planned ?? earlierJobs.map(({ outcome }) => missedStepOf(outcome)).find(Boolean);

    const stepsRun = [...(this.#stepsRun.get(cluster)?.keys() ?? [])];
    const hasRunSteps = stepsRun.some(({ isForSkippedBlock }) => !isForSkippedBlock);
    const followsSupply = earlierJobs.some((job) => hasOwnSupply(job.block, job.outcome));
    return { missedStep, isSupplied: hasRunSteps || followsSupply || (await clusterPlan.isGuessed(block)) };
  }

  /** The blocks that a reader who follows the text runs on this cluster, up to and including `block`. */
  #blocksDueOn(cluster: ChapterCluster, chapter: Chapter, block: Block): Block[] {
    const earlier = this.earlier(chapter, block);
    const followsScenario = Boolean(earlier[0]?.client);

    // A scenario and a copy of a lesson are new for each Run, so no earlier block belongs on them.
    const startsScenario = block.client !== "";
    const isOnLessonCopy = cluster.kind === "copy" && !followsScenario;
    return startsScenario || isOnLessonCopy ? [block] : [...earlier, block];
  }

  /** Whether this block is the latest that the cluster has run, and has failed. */
  #hasJustFailed(cluster: ChapterCluster, { tags: [pre] }: Block): boolean {
    const previous = this.#runs.get(pre);
    if (!previous || cluster.history.at(-1) !== pre) return false;
    return verdictOf({}, previous.job.outcome, "en").problems.length > 0;
  }

  /** Runs those steps of the plan that are still due on this cluster, and resolves to them. */
  async #runSteps(cluster: ChapterCluster, assumed: Assumed): Promise<Step[]> {
    const done = this.#stepsRun.get(cluster) ?? new Map<Step, number>();
    this.#stepsRun.set(cluster, done);

    const due = dueSteps(assumed, done);
    if (due.length > 0) await runSetup(cluster, { text: commandsOf(due).join("\n"), language: "sh", tags: [NO_TAG] });
    for (const step of due) done.set(step, cluster.run.nowUs);
    return due;
  }

  /** Opens a new scenario for a client's listing. Any other block gets its owner's latest cluster, or a new one. */
  async #clusterFor(
    chapter: Chapter,
    block: Block,
    brokers: number[],
    { args, knobs }: Choices,
  ): Promise<ChapterCluster> {
    const host = this.#host;
    const lab = host.labOf(block);
    const owner = lab ?? block.section;

    if (block.client) {
      if (!lab) throw new LocalizedError((language) => proseMessages[language].clientNeedsLab(block.client));

      const blocks = [block, ...this.#blocksOnSameCluster(chapter, block)];
      const listings = clientListings(await host.loadCompiler(), chapter, blocks, args);
      return this.#addCluster(await host.openScenario(lab, listings, knobs), owner);
    }

    const isReusable = ({ kind, run }: ChapterCluster): boolean => kind !== "copy" && !run.isClosed;
    const current = this.clusters.findLast((cluster) => this.#clusters.get(cluster) === owner && isReusable(cluster));
    return current ?? this.#addCluster(await host.open(lab, brokers), owner);
  }

  async #addCluster(opened: Opened, owner: Tag | undefined): Promise<ChapterCluster> {
    const run =
      opened.kind === "shown"
        ? opened.run
        : ((await this.#host.startRun?.(opened.session)) ?? new LiveRun(opened.session));
    const cluster = new ChapterCluster(run, opened.kind, () => this.#host.loadCompiler());
    this.#clusters.set(cluster, owner);

    await goToStart(cluster.run, opened).catch((error: unknown) => {
      this.discard((other) => other === cluster);
      throw error;
    });
    return cluster;
  }
}

/**
 * Removes a listing and the blocks that were discarded with it from a cluster's history. The listing's own set-ups
 * stay: they ran before it, although they are recorded after it.
 */
function removeFromHistory(history: Tag[], listing: Tag, discarded: Job[]): void {
  const afterListing = history.splice(history.lastIndexOf(listing)).slice(1);

  // The listing's set-ups are the entries between it and the next discarded job.
  const isDiscarded = (pre: Tag): boolean => discarded.some(({ block }) => block.tags[0] === pre);
  const nextDiscarded = afterListing.findIndex(isDiscarded);
  const ownSetups = nextDiscarded < 0 ? afterListing : afterListing.slice(0, nextDiscarded);
  history.push(...ownSetups);
}

/** Compares the `started` blocks with the `due` ones, which end with the same block. One that starts nothing may lack. */
async function orderOf(
  started: Tag[],
  due: Block[],
  starts: (block: Block) => Promise<boolean>,
): Promise<BlockRun["order"]> {
  const firstStart = started.findIndex((pre) => pre === started.at(-1));
  const isOnlyRepeated = started.slice(firstStart).every((pre) => pre === started.at(-1));

  const hasStarted = ({ tags }: Block): boolean => started.includes(tags[0]);
  const expectedOrder = due.filter(hasStarted);
  const isInOrder = started.slice(0, firstStart + 1).every((pre, index) => pre === expectedOrder[index]?.tags[0]);
  if (!isOnlyRepeated || !isInOrder) return "broken";

  for (const block of due) if (!hasStarted(block) && (await starts(block))) return "broken";
  return firstStart < started.length - 1 ? "repeated" : "kept";
}

/** Moves a new run to the moment at which its first block starts. */
async function goToStart(run: LiveRun, opened: Opened): Promise<void> {
  if (opened.kind === "scenario") await run.seek(0);
  else if (opened.kind === "copy") {
    await run.seek(opened.us);
    if (!opened.until) await run.seekEvent(opened.event);
    else if (opened.until === "programsEnd") await runPrograms(run);
    await run.apply({ kind: "stop-scenario" }, { advancesTime: false });
  } else if (opened.kind === "hidden") {
    const us = opened.us ?? run.session.lesson().opening?.us;
    // Without a start time from a link or from the lab's file, the block starts after the lab's programs have ended.
    await run.seek(us ?? 0);
    if (!us && run.controls.clients.length > 0) await runPrograms(run);
  }
}

/** Runs a lab's programs to their end, and then for another second, in which their last records arrive. */
async function runPrograms(run: LiveRun): Promise<void> {
  const fromUs = run.nowUs;
  for (let second = 1; second <= SCENARIO_S; second++) {
    const hadEnded = run.controls.programsEnded || run.problem !== undefined;
    await run.seek(fromUs + second * 1e6);
    if (hadEnded) return;
  }
}

/**
 * Runs a set-up to its end, and rejects if it fails. `program` is that of a set-up in Java.
 * Commands that the console had to repair are accepted here, because no reader copies a hidden set-up into bash.
 */
async function runSetup(cluster: ChapterCluster, setup: Fence, program?: JavaCheck): Promise<void> {
  const job = await (program ? cluster.startProgram(setup, SETUP_PROGRAM, program) : cluster.startCommands(setup));
  await cluster.settle(job);
  await cluster.finish(job);

  // A set-up provides an effect, so it has failed if the console has left that out.
  const missedStep = missedStepOf(job.outcome);
  const problems = (language: Language): string[] => {
    const texts = verdictOf({}, job.outcome, language).problems.map(({ text }) => text);
    return texts.length === 0 && missedStep ? [missedStep[language]] : texts;
  };
  if (problems("en").length > 0)
    throw new LocalizedError((language) => [proseMessages[language].setupFailed, ...problems(language)].join("\n"));

  cluster.history.push(setup.tags[0]);
}
