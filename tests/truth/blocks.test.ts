// The sentences and the picture below a block are true: after a plain Run, and after a crash at each line that polls, sends, commits or
// prints. `TRUTH=all` crashes every such line, and the default a sample.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import { test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import type { FileLabs } from "../../www/src/bin/chapter/file-labs.js";
import type { Block } from "../../www/src/chapter/blocks.js";
import { JobClosing } from "../../www/src/chapter/closing.js";
import { compileBlock } from "../../www/src/chapter/listings.js";
import { planOf } from "../../www/src/chapter/plan/plan.js";
import { ProgramJob } from "../../www/src/chapter/program-job.js";
import { Runner, type BlockRun } from "../../www/src/chapter/runner.js";
import { EXAMPLES, SEND, java } from "../chapters/examples.js";
import { Claims, type Evidence } from "./claims.js";
import { assertPicture, sceneOf } from "./picture.js";
import { witnessBefore, witnessOf } from "./witness.js";

// The command's sources look for the site beside their bundle.
const BUILT_SITE = `export const packagedSite = ${JSON.stringify(join(root, "www/dist"))}, readPackagedSite = null;`;
registerHooks({
  load: (url, context, next) =>
    url.includes("/report/packaged-site.ts")
      ? { format: "module", source: BUILT_SITE, shortCircuit: true }
      : next(url, context),
});
const { MarkdownFile, lineOf } = await import("../../www/src/bin/chapter/markdown.js");
const { readLabs } = await import("../../www/src/bin/chapter/run-blocks.js");

/** The sample has every so many of the lines at which a listing can crash. */
const SAMPLE_EVERY = process.env.TRUTH === "all" ? 1 : 6;
const CRASH_LINE = /\.(poll|send|commit\w*|print\w*)\(/;
/** How long a listing may take to reach its line, to be removed from its group after the crash, and to get back. */
const WAIT_US = { line: 15e6, session: 60e6, restart: 10e6 };

/** A poll whose arguments have parentheses at most two deep. */
const POLL = /\bconsumer\.poll\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)/g;
const PROBE = `
static <K, V> ConsumerRecords<K, V> probed(ConsumerRecords<K, V> records) {
    for (var it : records)
        System.err.println("polled " + it.topic() + "-" + it.partition() + "@" + it.offset() + " " + it.deliveryCount());
    return records;
}`;

const isProbed = ({ text, language }: Block): boolean => language === "java" && text.search(POLL) >= 0;

/** The records that the probe has printed. A share consumer's renewal returns one again, with the same delivery count. */
const deliveriesIn = (printed: string[]): string[] =>
  printed
    .filter((line, index) => line.endsWith("Optional.empty") || printed.indexOf(line) === index)
    .flatMap((line) => /^polled (\S+)/.exec(line)?.[1] ?? []);

const killedBy = ({ text }: Block): string[] =>
  [...text.matchAll(/docker kill kafka(?:-(\d))?/g)].map(([, id = 1]) => `Broker ${id}`);

/** Crashes a listing when it first comes to a line, and starts it again. Resolves to whether it has come there. */
async function crashAt({ cluster: { run }, job }: BlockRun, line: number): Promise<boolean> {
  assert.ok(job instanceof ProgramJob);
  const program = job.name;
  const { event } = run.session.position();
  await run.skipUnseen(WAIT_US.line);
  const stop = run.session.findStop({ program, event, isBackward: false, breakpoints: [{ source: 0, line }] });
  if (!stop) return false;

  await run.seekEvent(stop.event);
  await run.apply({ kind: "client", name: program, command: "crash" }, { advancesTime: false });
  await run.skip(WAIT_US.session);
  await run.apply({ kind: "client", name: program, command: "restart" }, { advancesTime: false });
  job.observe();
  await run.skip(WAIT_US.restart);
  return true;
}

/** Runs a block after the earlier ones of its cluster, and judges its sentences. */
async function judgeRun(labs: FileLabs, block: Block, claims: Claims, crashLine?: number): Promise<void> {
  const { chapter } = labs;
  const runner = new Runner(labs);
  await runner.runAll(chapter, runner.earlier(chapter, block), "en");

  if (isProbed(block)) block.edited = block.text.replaceAll(POLL, "probed($&)") + PROBE;
  const check = block.language === "java" ? compileBlock(await labs.loadCompiler(), chapter, block) : undefined;
  assert.deepEqual(check?.errors ?? [], []);
  const started = await runner.start(chapter, block, "en", check && { check });
  const { cluster, job } = started;
  const closing = new JobClosing(cluster, job);
  // The tools cannot tell a set-up's records from the listing's, if both run in one program.
  if (job instanceof ProgramJob)
    assert.doesNotMatch(job.check.sources[0]?.setup ?? "", /^(producer\.send|db\.insert)\(/m, `line ${lineOf(block)}`);

  if (crashLine === undefined || (await crashAt(started, crashLine))) {
    await cluster.settle(job);
    await cluster.finish(job);
    const sentences = closing.sentences("en").map(({ text }) => text);

    if (crashLine) assert.match(sentences.join(" "), / crashed\./, `line ${lineOf(block)}`);

    const printed = job.printed.map(({ text }) => text);
    const totals = printed.flatMap((line) => /^Processed a total of (\d+)/.exec(line)?.[1] ?? []);
    const where = `line ${lineOf(block)}${crashLine ? `, crashed at its line ${crashLine}` : ""}`;
    const isShared = cluster.running.length > 0 || job.supplies.length > 0;
    const after = await witnessOf(cluster.run);
    const scene = sceneOf(cluster.run);
    const isAtRest = cluster.running.length === 0 && scene.nodes.every(({ status }) => status === "running");
    if (after && isAtRest) assertPicture(scene, after, where);

    const evidence: Evidence = {
      polled: isProbed(block) ? deliveriesIn(printed) : undefined,
      handled: /\bhandle\(/.test(block.text) ? printed.flatMap((line) => /^\S+@\d+/.exec(line) ?? []) : undefined,
      hasThreads: /Executors|new Thread/.test(block.text),
      consumedByTools: totals.length === 1 ? Number(totals[0]) : undefined,
      crashed: crashLine !== undefined && job instanceof ProgramJob ? [job.name] : killedBy(block),
      isShared,
      after,
      before: await witnessBefore(cluster.run, job.beginUs),
    };
    claims.judge(sentences, evidence, where);
  }
  delete block.edited;
  runner.discard();
}

let crashLines = 0;
let confirmed = 0;

type ChapterFile = InstanceType<typeof MarkdownFile>;

const chapterOf = (markdown: string): ChapterFile =>
  new MarkdownFile("chapter.md", "en", undefined, undefined, markdown);

async function assertTrue(file: ChapterFile): Promise<void> {
  const labs = readLabs(file, { marked: false, language: "en" });
  const claims = new Claims();

  // A scenario's records and faults are those of its lab, whose own facts judge them.
  for (const block of labs.chapter.blocks.filter(({ client }) => !client)) {
    if (!(await planOf(labs, labs.chapter, block).starts(block))) continue;
    await judgeRun(labs, block, claims);

    const lines = block.language === "java" ? block.text.split("\n") : [];
    for (const [index, line] of lines.entries())
      if (CRASH_LINE.test(line) && crashLines++ % SAMPLE_EVERY === 0) await judgeRun(labs, block, claims, index + 1);
  }
  confirmed += claims.confirmed;
  assert.deepEqual(claims.false, []);
}

const directory = join(root, "book/en/src");
for (const name of readdirSync(directory))
  test(`the sentences below the blocks of ${name} are true`, () =>
    assertTrue(new MarkdownFile(join(directory, name), "en")));

for (const [index, [chapter, failure]] of EXAMPLES.entries()) {
  // A wrong chapter may not even start, and a flood takes minutes to count.
  if (failure || /step-lab|fails="compile"|while \(true\) producer/.test(chapter) || index % SAMPLE_EVERY > 0) continue;
  test(`the sentences below the blocks of test chapter ${index} are true`, () => assertTrue(chapterOf(chapter)));
}

test("the records of an aborted transaction are not just called written", () => {
  const aborts = `producer.initTransactions();\nproducer.beginTransaction();\n${SEND}\nproducer.flush();\nproducer.abortTransaction();`;
  return assertTrue(chapterOf(java(aborts)));
});

test("the tools and the programs' output have confirmed most claims", () => {
  assert.ok(confirmed >= 80, `only ${confirmed} claims`);
});
