// Follows the text where it tells the reader to change a block or repair a cluster, or promises something for other input.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { parse, stringify } from "smol-toml";

import { Session, compile } from "../../www/pkg/steplog.js";
import { root } from "../../www/scripts/root.mjs";
import type { BlockReport } from "../../www/src/bin/chapter/report.js";
import { loadEngine } from "../../www/src/engine/node.ts";
import { samples } from "../java/book/samples.ts";
import { temporaryDirectory } from "../support/processes.mjs";

const book = samples("en");

/** A chapter with one listing, in which `from` is replaced. That text can be in its hidden set-up. */
function changed(lab: string, from: string, to: string): string {
  const { setup, code } = book.find((sample) => sample.lab === lab && sample.kind === "java") ?? assert.fail(lab);
  const chapter = `<div data-step-setup hidden>\n\n\`\`\`java\n${setup}\`\`\`\n\n</div>\n\n\`\`\`java\n${code}\`\`\`\n`;
  assert.ok(chapter.includes(from), from);
  return chapter.replace(from, to);
}

const withOlderTools = book
  .filter(({ page, kind }) => page === "first-steps" && kind === "sh")
  .map(({ code }) => code.replaceAll(/--(reader|formatter)-property/g, "--property"))
  .join("");

const INTERNAL_TOPICS = `\`\`\`java
props.put("transactional.id", "billing");
producer.initTransactions();
consumer.committed(Set.of(new TopicPartition("orders", 0)));
\`\`\`

\`\`\`sh
kafka-topics.sh --bootstrap-server localhost:9092 --describe | grep Configs
\`\`\`
`;

/** Each has a chapter, and what its last block prints. */
const CASES: Record<string, [chapter: string, output: RegExp]> = {
  "a dead letter is written for a record at the size limit": [
    changed("dead-letters", '"30", "thirty", "12"', '"x".repeat(1_048_480)'),
    /^dead letter from payments-0@0$/,
  ],
  "the order id as the key spreads the orders": [
    changed("keys", "key = customer", 'key = "order-" + id'),
    /^orders by partition: \{0=(\d|1[0-5]), 1=(\d|1[0-5]), 2=(\d|1[0-5])\}$/,
  ],
  "the producer's limit refuses the photo": [
    changed("photos", "2_000_000", "1000000"),
    /RecordTooLargeException.*max\.request\.size/,
  ],
  "the topic's limit refuses the photo": [
    changed("photos", '"2000000"', '"1000000"'),
    /RecordTooLargeException: The request included a message larger than/,
  ],
  "the first chapter's commands run with --property": [
    `\`\`\`sh\n${withOlderTools}\`\`\`\n`,
    /Partition:2\tOffset:1\tkim\tmilk/,
  ],
  "the two internal topics are compacted": [
    INTERNAL_TOPICS,
    /__consumer_offsets.*cleanup\.policy=compact[^]*__transaction_state.*cleanup\.policy=compact/,
  ],
};

const directory = temporaryDirectory("advice");
for (const [index, [chapter]] of Object.values(CASES).entries()) writeFileSync(join(directory, `${index}.md`), chapter);

const args = ["dist/bin.js", "check", directory, "--json"];
const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
const { blocks } = JSON.parse(stdout || assert.fail(stderr)) as { blocks: BlockReport[] };

for (const [index, [name, [, expected]]] of Object.entries(CASES).entries())
  test(name, () => {
    const { output } = blocks.findLast(({ file }) => file.endsWith(`${index}.md`)) ?? assert.fail();
    assert.match(output.join("\n"), expected);
  });

/** Whether a new consumer gets the price that was withdrawn while broker 2 was down after `fault`. */
function isStalePriceRead(fault: string, missed: string): unknown {
  const source = readFileSync(join(root, "book/experiments/missed-tombstone/experiment.toml"), "utf8");
  const file = parse(source.replace('kind = "shutdown"\nnode = 2', `kind = "${fault}"\nnode = 2`));
  // The steps describe the lesson's own run.
  Reflect.deleteProperty(file, "step");
  file["fact"] = [{ name: "stale", is: 'count(matching(printed, "Search: jam=5")) > 0' }];

  const session = new Session(compile("lesson", "lesson", stringify(file)), undefined, { missed });
  session.work(Infinity);
  const { facts, failures } = session.checks();
  session.free();
  assert.deepEqual(failures, []);
  return facts[0]?.value;
}

loadEngine();

for (const missed of ["tombstone", "abort"])
  test(`a broker that has missed the ${missed} is complete again if it starts without its copy`, () => {
    assert.equal(isStalePriceRead("shutdown", missed), true);
    assert.equal(isStalePriceRead("disk-lost", missed), false);
  });
