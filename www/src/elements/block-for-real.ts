// Collects what "Run for real" offers for a page's code block: the files and steps that repeat the block outside the
// browser. This module loads with the first click on that button.

import type { Block, Chapter } from "../chapter/blocks.js";
import { chapterFile, type Attributes } from "../chapter/for-real/chapter-file.js";
import { blockSteps, needsTopics, planOfLab } from "../chapter/for-real/kafka-steps.js";
import { plannedBlocks } from "../chapter/for-real/planned-blocks.js";
import { blocksOn } from "../chapter/labs.js";
import type { TextFile } from "../chapter/listing-files.js";
import { clientListings } from "../chapter/listings.js";
import { isRefused } from "../chapter/plan/description.js";
import { planOf } from "../chapter/plan/plan.js";
import { Runner, outcomeOf } from "../chapter/runner.js";
import { loadJava, type LessonInfo } from "../engine/index.js";
import type { Knobs } from "../lab/storyboards.js";
import type { Language } from "../messages/language.js";
import "../views/checks/real-steps.js";
import type { RealRun } from "../views/checks/real-steps.js";
import { PageLabs } from "./page-labs.js";

/** What is known from the block's last Run in the page. */
interface LastRun {
  knobs: Knobs | undefined;
  args: string[];
  topics: string[];
}

/** What a simulated run of the blocks has shown. */
interface Simulated {
  /** The topics that exist afterwards. */
  topics: string[];
  /** The console's corrections, by the command that has failed. */
  corrections?: Map<string, string>;
}

/** Runs the blocks on a cluster of their own, which the reader does not see. */
async function simulate(chapter: Chapter, blocks: Block[], language: Language): Promise<Simulated> {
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

/** The attributes of the lab in the chapter's file. `file` has its experiment, unless that is built in. */
function labAttributes(lab: Element, lesson: LessonInfo, file: TextFile | undefined): Attributes {
  const copied = ["mode", "step", "hidden"].map((name) => [name, lab.getAttribute(name) ?? undefined]);
  return {
    ...Object.fromEntries(copied),
    ...(file ? { src: file.name } : { experiment: lesson.name }),
    knobs: lesson.knobs.map(({ name, value }) => `${name}=${value}`).join() || undefined,
  };
}

/** The block, after the earlier blocks on which it depends. */
function withDependencies(labs: PageLabs, chapter: Chapter, block: Block): Block[] {
  const lab = labs.labOf(block);
  const earlier = new Runner(labs).earlier(chapter, block);

  // A block needs no earlier blocks if each Run gets a new cluster. That holds for a listing that is a client of a
  // lab's scenario, and for a block that runs on a copy of a lesson.
  const isScenarioClient = block.client !== "";
  const runsOnLessonCopy = lab && lab.mode !== "playground" && !earlier[0]?.client;
  return isScenarioClient || runsOnLessonCopy ? [block] : [...earlier, block];
}

/** The files and steps that repeat `block`, after the earlier blocks on which it depends. */
export async function realRunOf(chapter: Chapter, block: Block, last: LastRun, language: Language): Promise<RealRun> {
  const compiler = await loadJava();
  const labs = new PageLabs();
  const lab = labs.labOf(block);
  const due = withDependencies(labs, chapter, block);

  // The corrections of refused commands, and the cluster's topics, are known only after a simulated run.
  // There is no such run for a visible lab, because it would change what the reader sees.
  const plans = await Promise.all(due.map((other) => planOf(labs, chapter, other).of(other)));
  const maySimulate = !lab || lab.hidden;
  const mustSimulate =
    maySimulate && (plans.some(isRefused) || due.some((other) => needsTopics(compiler, chapter, other)));
  const { topics, corrections }: Simulated = mustSimulate
    ? await simulate(chapter, due, language)
    : { topics: [...last.topics] };
  const planned = await plannedBlocks(labs, chapter, due, corrections);

  if (!lab) {
    const { brokers } = await planOf(labs, chapter, block).of(block);
    return {
      subject: { chapter: chapterFile(chapter, planned, brokers), files: [] },
      plan: { brokers, commands: [] },
      blocks: blockSteps(compiler, chapter, planned, { ...last, topics }, language),
    };
  }

  const listings = clientListings(compiler, chapter, [...due, ...blocksOn(lab, chapter, labs.labOf)]);
  const opened = await labs.openScenario(lab, listings, last.knobs);
  if (opened.kind === "shown") throw new Error("a scenario has a session of its own");

  const { session } = opened;
  try {
    const lesson = session.lesson();
    const plan = await planOfLab(session);
    const files = (await labs.offers.get(session)?.files()) ?? [];
    if (block.client) return { subject: { lesson, files }, plan };

    // The chapter's file also needs the listings of the lab's other clients.
    const clients = blocksOn(lab, chapter, labs.labOf).filter(({ client }) => client && client !== due[0]?.client);
    const includedBlocks = chapter.blocks.filter((other) => due.includes(other) || clients.includes(other));
    const experiment = files.find(({ name }) => name.endsWith(".toml"));
    const attributes = labAttributes(lab, lesson, experiment);
    const file = chapterFile(
      chapter,
      await plannedBlocks(labs, chapter, includedBlocks, corrections),
      plan.brokers,
      attributes,
    );

    topics.push(...lesson.topics.map(({ name }) => name));
    return {
      subject: { chapter: file, files: experiment ? [experiment] : [] },
      plan,
      blocks: blockSteps(compiler, chapter, planned, { ...last, topics }, language),
    };
  } finally {
    session.free();
  }
}
