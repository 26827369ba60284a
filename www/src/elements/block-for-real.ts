// Collects what "Run for real" offers for a page's code block: the files and steps that repeat the block outside the
// browser. This module loads with the first click on that button.
//
// A block can belong to a lab (<step-lab>), whose experiment then provides its cluster. A "client listing" is a Java
// block that runs as one of that experiment's clients; `block.client` is its client's name, and is empty for any other
// block. Running a client listing starts the experiment, which is then called a "scenario".
//
// There are three cases:
//
// - A block without a lab is repeated from a chapter file: a Markdown file with the block and its dependencies.
// - A client listing is repeated by running the lab's experiment.
// - Any other block of a lab is repeated from a chapter file that also has the lab.

import type { Block, Chapter } from "../chapter/blocks.js";
import { chapterFile } from "../chapter/for-real/chapter-file.js";
import type { Attributes } from "../chapter/markup.js";
import { blockSteps, needsTopics, planOfLab } from "../chapter/for-real/kafka-steps.js";
import { plannedBlocks } from "../chapter/for-real/planned-blocks.js";
import { blocksOn } from "../chapter/labs.js";
import type { TextFile } from "../chapter/listing-files.js";
import { clientListings } from "../chapter/listings.js";
import { isRefused } from "../chapter/plan/description.js";
import { planOf } from "../chapter/plan/plan.js";
import { Runner, outcomeOf } from "../chapter/runner.js";
import { loadEngine, loadJava, type LessonInfo, type Session } from "../engine/index.js";
import type { Knobs } from "../lab/storyboards.js";
import type { Language } from "../messages/language.js";
import "../views/checks/real-steps.js";
import type { RealRun } from "../views/checks/real-steps.js";
import { PageLabs } from "./page-labs.js";
import type { StepLab } from "./step-lab.js";

/** What is known from the block's last Run in the page. */
interface LastRun {
  knobs: Knobs | undefined;
  args: string[];
  topics: string[];
}

/** What only a run of the blocks can tell. */
interface Findings {
  /** The topics that exist afterwards. */
  topics: string[];
  /** The commands that the console suggests in place of failed ones, by the failed command. */
  corrections?: Map<string, string>;
}

/** What all three cases need to know. */
interface Request {
  compiler: Awaited<ReturnType<typeof loadJava>>;
  labs: PageLabs;
  chapter: Chapter;
  /** The earlier blocks on which the reader's block depends, and then that block itself. */
  blocksToRun: Block[];
  lastRun: LastRun;
  language: Language;
}

/** The blocks to run as the chapter file has them, with what was found out about them. */
interface Preparation extends Findings {
  preparedBlocks: Awaited<ReturnType<typeof plannedBlocks>>;
}

const isClientListing = (block: Block | undefined): boolean => Boolean(block?.client);

/** Runs the blocks on a cluster of their own, which the reader does not see. */
async function simulate(chapter: Chapter, blocks: Block[], language: Language): Promise<Findings> {
  const runner = new Runner(new PageLabs());
  const results = await runner.runAll(chapter, blocks, language);

  const corrections = new Map<string, string>();
  for (const result of results) {
    if (result.block.mustFail) continue;
    for (const { text, correction } of outcomeOf(result).commands ?? []) {
      if (correction) corrections.set(text, correction);
    }
  }

  const topics = runner.clusters.flatMap(({ run }) => run.session.controls().topics.map(({ name }) => name));
  runner.discard();
  return { topics, corrections };
}

/** The attributes of the lab in the chapter file. `file` has its experiment, unless that is built in. */
function labAttributes(lab: Element, lesson: LessonInfo, file: TextFile | undefined): Attributes {
  const copied = ["mode", "step", "hidden"].map((name) => [name, lab.getAttribute(name) ?? undefined]);
  return {
    ...Object.fromEntries(copied),
    ...(file ? { src: file.name } : { experiment: lesson.name }),
    knobs: lesson.knobs.map(({ name, value }) => `${name}=${value}`).join() || undefined,
  };
}

/** The earlier blocks on which a block depends, followed by that block. */
function withDependencies(labs: PageLabs, chapter: Chapter, block: Block): Block[] {
  const lab = labs.labOf(block);
  const earlier = new Runner(labs).earlier(chapter, block);

  // If an earlier block has started a scenario, `earlier` begins with that client listing, and this block runs on the
  // scenario's cluster. Otherwise a block of a lesson runs on a copy of the lesson's cluster.
  const followsScenario = isClientListing(earlier[0]);
  const belongsToLesson = lab !== undefined && lab.mode !== "playground";
  const runsOnLessonCopy = belongsToLesson && !followsScenario;

  // In these two cases each Run gets a new cluster, so no earlier block matters.
  const getsNewCluster = isClientListing(block) || runsOnLessonCopy;
  return getsNewCluster ? [block] : [...earlier, block];
}

/** Simulates the blocks if their steps need the corrections of refused commands, or the cluster's topics. */
async function findingsFor(request: Request, lab: StepLab | undefined): Promise<Findings> {
  const { compiler, chapter, blocksToRun, lastRun, language } = request;
  const blockPlans = await Promise.all(blocksToRun.map((block) => blockPlanOf(request, block)));

  // The blocks of a visible lab are never simulated, because that would change what the reader sees.
  const maySimulate = !lab || lab.hidden;
  const needsSimulation = (): boolean =>
    blockPlans.some(isRefused) || blocksToRun.some((block) => needsTopics(compiler, chapter, block));
  if (maySimulate && needsSimulation()) return simulate(chapter, blocksToRun, language);
  return { topics: [...lastRun.topics] };
}

/** What the chapter's plan says about one block, such as the brokers that it assumes. */
function blockPlanOf({ labs, chapter }: Request, block: Block) {
  const planOfItsCluster = planOf(labs, chapter, block);
  return planOfItsCluster.of(block);
}

/** The files and steps that repeat `block`, after the earlier blocks on which it depends. */
export async function realRunOf(
  chapter: Chapter,
  block: Block,
  lastRun: LastRun,
  language: Language,
): Promise<RealRun> {
  const compiler = await loadJava();
  const labs = new PageLabs();
  const lab = labs.labOf(block);
  const blocksToRun = withDependencies(labs, chapter, block);
  const request = { compiler, labs, chapter, blocksToRun, lastRun, language };

  const findings = await findingsFor(request, lab);
  const preparedBlocks = await plannedBlocks(labs, chapter, blocksToRun, findings.corrections);
  const preparation = { ...findings, preparedBlocks };
  if (!lab) return realRunWithoutLab(request, preparation, block);

  const session = await openLabSession(request, lab);
  try {
    if (isClientListing(block)) return await realRunOfExperiment(labs, session);
    return await realRunWithLab(request, preparation, lab, session);
  } finally {
    session.free();
  }
}

async function realRunWithoutLab(request: Request, preparation: Preparation, block: Block): Promise<RealRun> {
  const { compiler, chapter, lastRun, language } = request;
  const { preparedBlocks, topics } = preparation;
  const { brokers } = await blockPlanOf(request, block);

  return {
    subject: { chapter: chapterFile(chapter, preparedBlocks, brokers), files: [] },
    plan: { brokers, commands: [] },
    blocks: blockSteps(compiler, chapter, preparedBlocks, { ...lastRun, topics }, language),
  };
}

/** Opens the lab's experiment with the page's client listings. The caller must free the session. */
async function openLabSession(request: Request, lab: StepLab): Promise<Session> {
  const { compiler, labs, chapter, blocksToRun, lastRun } = request;
  const listings = clientListings(compiler, chapter, [...blocksToRun, ...blocksOn(lab, chapter, labs.labOf)]);

  const opened = await labs.openScenario(lab, listings, lastRun.knobs);
  if (opened.kind === "shown") throw new Error("opening a scenario did not create a session");
  return opened.session;
}

/** The lab's experiment with its files, and the brokers and commands that it needs. */
async function realRunOfExperiment(labs: PageLabs, session: Session) {
  const lesson = session.lesson();
  const plan = await planOfLab(await loadEngine(), session);
  const files = (await labs.offers.get(session)?.files()) ?? [];
  return { subject: { lesson, files }, plan };
}

async function realRunWithLab(
  request: Request,
  { preparedBlocks, corrections, topics: topicsOfBlocks }: Preparation,
  lab: StepLab,
  session: Session,
): Promise<RealRun> {
  const { compiler, labs, chapter, lastRun, language } = request;
  const { subject, plan } = await realRunOfExperiment(labs, session);
  const { lesson, files } = subject;

  const experimentFile = files.find(({ name }) => name.endsWith(".toml"));
  const attributes = labAttributes(lab, lesson, experimentFile);
  const blocksInFile = await plannedBlocks(labs, chapter, withOtherClients(request, lab), corrections);
  const markdown = chapterFile(chapter, blocksInFile, plan.brokers, attributes);

  const topics = [...topicsOfBlocks, ...lesson.topics.map(({ name }) => name)];
  return {
    subject: { chapter: markdown, files: experimentFile ? [experimentFile] : [] },
    plan,
    blocks: blockSteps(compiler, chapter, preparedBlocks, { ...lastRun, topics }, language),
  };
}

/** The blocks to run and the listings of the lab's other clients, in the page's order. A chapter file needs both. */
function withOtherClients({ labs, chapter, blocksToRun }: Request, lab: StepLab): Block[] {
  // If the blocks follow a scenario, the first of them is a client listing. That client needs no second listing.
  const startingClient = blocksToRun[0]?.client;
  const otherClients = blocksOn(lab, chapter, labs.labOf).filter(
    (block) => isClientListing(block) && block.client !== startingClient,
  );
  return chapter.blocks.filter((block) => blocksToRun.includes(block) || otherClients.includes(block));
}
