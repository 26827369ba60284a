// `steplog check` fails a damaged block exactly if bash with Kafka's own tools fails it, or prints something else.
// The exception is a template such as `--topic <name>`, which bash rejects and `check` skips.
// It takes a sample, with recorded results. CHAPTERS=all takes every block and runs Kafka, and CHAPTERS=record also
// writes the results.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { temporaryDirectory } from "../support/processes.mjs";
import { checkedBlocks } from "./check.ts";
import { ALL_BLOCKS, NEW_TOPIC, SETUP } from "./damage.ts";
import { marked, prints, sh } from "./examples.ts";
import { type Results, runInBash } from "./in-bash.ts";

const RECORDING = new URL("../fixtures/damaged-blocks.json", import.meta.url);
const SAMPLE_EVERY = 3;

const mode = process.env["CHAPTERS"];
const results = mode ? await runInBash() : (JSON.parse(readFileSync(RECORDING, "utf8")) as Results);
if (mode === "record") writeFileSync(RECORDING, `${JSON.stringify(results, undefined, 2)}\n`);
const inBash = (block: string): Results[string] => results[block] ?? assert.fail(`not recorded: ${block}`);

const chosen = ALL_BLOCKS.filter(({ right, block }, index) => mode || block === right || index % SAMPLE_EVERY === 0);
const directory = temporaryDirectory("damaged");
for (const [index, { right, block }] of chosen.entries()) {
  // What bash rejects must fail without the help of marked output.
  const output = inBash(block).status === 0 ? prints(inBash(right).stdout.trimEnd()) : "";
  writeFileSync(join(directory, `${index}.md`), marked("setup", sh(SETUP)) + sh(block) + output);
}
const reports = checkedBlocks(directory, ".");

for (const [index, { right, block }] of chosen.entries()) {
  const isBroken = inBash(block).status !== 0 || inBash(block).stdout !== inBash(right).stdout;
  const outcome = !isBroken ? "passed" : block.includes(`<${NEW_TOPIC}>`) ? "skipped" : "failed";
  test(`check says ${outcome} for ${JSON.stringify(block)}`, () => {
    assert.equal(inBash(right).status, 0);
    const report = reports.find(({ file }) => file === `${index}.md`);
    assert.equal(report?.status, outcome, report?.reasons.join("\n"));
  });
}
