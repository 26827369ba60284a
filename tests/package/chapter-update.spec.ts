// Marking the outputs of a chapter changes nothing else: `check --update` writes down what was prepared for it.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { BlockReport } from "../../www/src/bin/chapter/report.js";
import {
  CONSUME,
  CREATE,
  EXAMPLES,
  SEND,
  excluded,
  fence,
  java,
  marked,
  prints,
  produce,
  sh,
} from "../chapters/examples.ts";
import { tool } from "../support/chapters.ts";
import { expect, test } from "./fixtures.ts";
import { projectWithNative } from "./native-project.ts";
import { newDirectory, start } from "./project.ts";

const MARK = prints("");
const REPLICATED = sh(tool("topics", "--create --topic t --partitions 3 --replication-factor 3"));
const DESCRIBE = sh(tool("topics", "--describe --topic t"));
const TAIL = sh(tool("console-consumer", "--topic t"));
const POLL = java(`consumer.subscribe(List.of("t"));
for (var record : consumer.poll(Duration.ofSeconds(9))) System.out.println(record.value());`);
const MOVE = '{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[2]}]}';

/** Each is a list of blocks that passes without markup, with a different kind of preparation. */
const CHAPTERS: Record<string, string[]> = {
  brokers: [REPLICATED, DESCRIBE],
  "records before the run": [sh(`${CONSUME} --max-messages 2`)],
  "records during the run": [sh(tool("console-consumer", "--topic t --max-messages 3"))],
  "sample lines": [sh(tool("console-producer", "--topic t")), sh(`${CONSUME} --max-messages 3`)],
  "a group": [sh(tool("consumer-groups", "--describe --group billing"))],
  "separate groups": [java(SEND), POLL, POLL],
  "a deletion under a running consumer": [TAIL, CREATE],
  "a wait": [REPLICATED, sh("docker stop kafka-2"), sh(tool("topics", "--describe --under-replicated-partitions"))],
  "a file": [fence("json", MOVE) + sh(tool("reassign-partitions", "--execute --reassignment-json-file move.json"))],
  "a command that is not needed": [
    sh("tail server.log", "kafka-topics.sh --bootstrap-server <broker> --create --topic t"),
  ],
  "output in the block": [sh(`${CONSUME} --max-messages 1`, "sample-1 (the first)")],
  "a transcript that ends with Ctrl-C": [
    sh(`echo a | ${tool("console-producer", "--topic t")}`),
    sh(`${CONSUME} --group g`, "a", "^C"),
    sh(tool("consumer-groups", "--describe --group g --state")),
  ],
  "a stopped broker": [sh("kafka-server-start.sh config/server.properties"), CREATE],
};

/** A folder with chapters. One command checks them all, because each start of the engine takes a second. */
class Folder {
  readonly #directory = newDirectory();
  readonly #bin = join(projectWithNative(), "node_modules/steplog/dist/bin.js");
  readonly #names: string[];

  constructor(chapters: Record<string, string>) {
    this.#names = Object.keys(chapters);
    for (const [name, text] of Object.entries(chapters)) writeFileSync(join(this.#directory, `${name}.md`), text);
  }

  get texts(): string[] {
    return this.#names.map((name) => readFileSync(join(this.#directory, `${name}.md`), "utf8"));
  }

  run(...options: string[]) {
    return start(this.#directory, "node", this.#bin, "check", ".", ...options).ended;
  }

  async blocks(...options: string[]): Promise<BlockReport[]> {
    return (JSON.parse((await this.run("--json", ...options)).stdout) as { blocks: BlockReport[] }).blocks;
  }

  /** What each block that has run has shown. */
  async results(...options: string[]) {
    const ran = (await this.blocks(...options)).filter(({ status }) => status !== "skipped");
    return ran.map(({ file, status, caveats, output }) => ({ file, status, caveats, lines: output.length }));
  }
}

const folderWith = (text: string): Folder => new Folder({ chapter: text });

test("marking every output and updating keeps each kind of preparation, and a second update changes nothing", async () => {
  const withMarks = (mark: string): Folder =>
    new Folder(Object.fromEntries(Object.entries(CHAPTERS).map(([kind, blocks]) => [kind, blocks.join(mark) + mark])));
  const unmarked = await withMarks("").results();
  expect(unmarked.map(({ status }) => status)).toEqual(
    Object.values(CHAPTERS).flatMap((blocks) => blocks.map(() => "passed")),
  );

  const folder = withMarks(MARK);
  expect(await folder.results("--update")).toEqual(unmarked);

  const updated = folder.texts;
  await folder.run("--update");
  expect(folder.texts).toEqual(updated);
});

/** The chapter with an empty mark after each of these blocks that has passed, and has none. */
function withEveryMark(text: string, blocks: BlockReport[]): string {
  const lines = text.split("\n");
  for (const { line, status, expected } of blocks.toReversed()) {
    if (status !== "passed" || expected) continue;

    let end = lines.indexOf("```", line) + 1;
    while (lines[end + 1]?.startsWith("</")) end += 2;
    lines.splice(end, 0, "", MARK);
  }
  return lines.join("\n");
}

test("every green example stays green with all outputs marked, also for real", { tag: "@long" }, async () => {
  test.setTimeout(60 * 60_000);
  const texts = EXAMPLES.filter(([text, failure]) => !failure && !text.includes("<step-lab")).map(([text]) => text);
  const before = await new Folder(Object.fromEntries(texts.entries())).blocks();
  const marked = texts.map((text, index) =>
    withEveryMark(
      text,
      before.filter(({ file }) => file === `${index}.md`),
    ),
  );
  const failed = (blocks: BlockReport[]) => blocks.filter(({ status }) => status === "failed");

  const folder = new Folder(Object.fromEntries(marked.entries()));
  expect(failed(await folder.blocks("--update"))).toEqual([]);

  const updated = folder.texts;
  await folder.run("--update");
  expect(folder.texts).toEqual(updated);
  expect(failed(await folder.blocks("--real"))).toEqual([]);
});

test("an updated chapter passes on native processes, with `...` for its ids and leaders", async () => {
  const chapter = folderWith(REPLICATED + DESCRIBE + MARK + sh(`${CONSUME} --max-messages 9`) + MARK);
  await chapter.run("--update");

  expect(chapter.texts[0]).toContain("TopicId: ...\tPartitionCount: 3\tReplicationFactor: 3");
  expect(chapter.texts[0]).toContain("Partition: 2\tLeader: ...");
  expect(await chapter.results("--real")).toMatchObject([
    { status: "passed" },
    { status: "passed" },
    { status: "passed" },
  ]);
});

test("check says once that the preparation is off, and changes nothing", async () => {
  const text = REPLICATED + DESCRIBE + DESCRIBE + MARK;
  const chapter = folderWith(text);
  const { stdout } = await chapter.run();

  expect(stdout.match(/no longer prepares/g)).toHaveLength(1);
  expect(chapter.texts[0]).toBe(text);
});

test("a chapter that relies on having nothing prepared gets nothing", async () => {
  const missing = `<div data-step-fails>\n\n${DESCRIBE}</div>\n\n`;
  const chapter = folderWith(missing + sh(tool("topics", "--create --topic u")) + MARK);

  expect(await chapter.results("--update")).toMatchObject([{ status: "passed" }, { status: "passed" }]);
  expect(chapter.texts[0]).not.toContain("data-step-setup");
});

test("the markup keeps a block in its list item, and the file's line breaks", async () => {
  const item = (block: string) => `1. ${block.trimEnd().replaceAll("\n", "\n   ")}\n`;
  const chapter = folderWith(item(TAIL + MARK).replaceAll("\n", "\r\n"));

  expect(await chapter.results("--update")).toMatchObject([{ status: "passed", caveats: ["sampled"] }]);
  expect(chapter.texts[0]).toMatch(/^1\. <div data-step-brokers="1" data-step-supplied><\/div>\r\n/);
  expect(chapter.texts[0]).not.toMatch(/[^\r]\n|\n[^ \r]/);
});

test("an invalid list of brokers is named", async () => {
  const { stdout } = await folderWith(`<div data-step-brokers="1,1"></div>\n\n${CREATE}`).run();
  expect(stdout).toContain('FAILED: data-step-brokers="1,1" is invalid');
});

test("an exception may be quoted without its thread and its stack", async () => {
  const block = `<div data-step-fails>\n\n${java('producer.flush();\nthrow new IllegalStateException("no van");')}</div>\n\n`;
  const status = async (quoted: string) => (await folderWith(block + prints(quoted)).results())[0]?.status;

  expect(await status("java.lang.IllegalStateException: no van")).toBe("passed");
  expect(await status("java.lang.IllegalStateException: no bus")).toBe("failed");
});

test("an update keeps what is the same in every run, and says if nothing is", async () => {
  const literal = sh(
    `echo 'sent at 1700000000000' | ${tool("console-producer", "--topic u")}`,
    tool("console-consumer", "--topic u --from-beginning --max-messages 1"),
  );
  const unkeyed = sh(`seq 6 | ${tool("console-producer", "--topic t")}`, tool("get-offsets", "--topic t"));
  const member =
    sh(tool("console-consumer", "--topic u --group g")) + sh(tool("consumer-groups", "--describe --group g"));
  const folder = folderWith([REPLICATED + DESCRIBE, literal, unkeyed, member, ""].join(MARK));
  const { stdout, stderr } = await folder.run("--update");

  const [text = ""] = folder.texts;
  expect(text).toMatch(/Isr: \d,\d,\d/);
  expect(text).toContain("```text\nsent at 1700000000000\n");
  expect(text).toMatch(/console-consumer-\.\.\. +\.\.\. +console-consumer/);
  expect(stderr.match(/This mark checks nothing/g)).toHaveLength(1);
  expect(stdout).toContain("3 with their output compared");
});

test("an update writes `...` for directories, ages, measurements and checksums", async () => {
  const blocks = [
    CREATE + sh(tool("log-dirs", "--describe --topic-list t")),
    sh(tool("topics", "--list"), "docker ps"),
    sh(`seq 3 | ${tool("console-producer", "--topic t")}`, tool("consumer-perf-test", "--topic t --num-records 3")),
    sh(`echo a | ${tool("console-producer", "--topic u")}`, "kafka-dump-log.sh --files u-0/00000000000000000000.log"),
  ];
  const folder = folderWith(blocks.join(MARK) + MARK);
  await folder.run("--update");

  const [text = ""] = folder.texts;
  expect(text).toContain('"logDir":"..."');
  expect(text).toContain("Up ... seconds");
  expect(text).toMatch(/producerId: \.\.\. .* crc: \.\.\. /);
  expect(text).toMatch(/^start\.time, .*\n\.\.\.$/m);
});

test("a block that passes only with one seed is not updated", async () => {
  const drawn = (expected: string): string =>
    java(`String drawn = UUID.randomUUID().toString();
System.out.println(drawn);
if (!drawn.equals("${expected}")) throw new IllegalStateException();
producer.flush();`);
  const [first] = await folderWith(drawn("")).blocks();
  const text = drawn(first?.output[0] ?? "") + MARK;

  const folder = folderWith(text);
  expect((await folder.run("--update")).stderr).toContain("passed only by chance");
  expect(folder.texts).toEqual([text]);
});

test("an update says which leniency it writes down, and listed brokers are no longer called an assumption", async () => {
  const { stdout, stderr } = await folderWith(REPLICATED + sh("tail server.log", tool("topics", "--list")) + MARK).run(
    "--update",
  );
  expect(stderr).toContain("They now have data-step-optional");
  expect(stdout).toContain("Left out `tail");
  expect(stdout).not.toContain("the text assumes");
});

test("an update never replaces the author's output with samples, an assumed topic or group, or assumed brokers", async () => {
  const write = (topic: string): string => sh(`seq 3 | ${tool("console-producer", `--topic ${topic}`)}`);
  const chapters = {
    topic: write("parcels") + sh(CONSUME) + prints("1\n2\n3"),
    start: write("t") + TAIL + prints("1\n2\n3"),
    group: write("t") + sh(tool("consumer-groups", "--describe --group billing")) + prints("GROUP LAG\nbilling 0"),
    size: DESCRIBE + prints("Topic: t\tPartitionCount: 4\tReplicationFactor: 2\n..."),
    ids: REPLICATED + DESCRIBE + prints("...\nTopic: t\tPartition: 2\tIsr: 0,1,2"),
  };
  const folder = new Folder(chapters);
  const { status, stdout } = await folder.run("--update");

  expect([status, folder.texts]).toEqual([1, Object.values(chapters)]);
  expect(stdout.match(/result of steplog's guesses/g)).toHaveLength(5);
});

test("an update keeps the author's output where the text alone does not determine another", async () => {
  const offsets = sh(tool("get-offsets", "--topic u")) + prints("u:0:3");
  const create = sh(tool("topics", "--create --topic u"));
  const guessed = folderWith(sh(`${CONSUME} --max-messages 1`) + MARK);
  await guessed.run("--update");

  const chapters = {
    "earlier guesses": `${guessed.texts.join()}${DESCRIBE}${prints("Topic: t\tReplicationFactor: 3\n...")}`,
    "an unseen compose file": sh("docker compose up -d") + create + offsets,
    "a sample value": create + java('producer.send(new ProducerRecord<>("u", value));') + offsets,
    python: create + fence("python", 'for n in "abc": producer.produce("u", n)') + offsets,
    "a listing that cannot run":
      create + java('Orders.load().forEach(order -> kafkaTemplate.send("u", order));') + offsets,
    "a URL": create + fence("", "http://localhost:8080/send?count=3") + offsets,
    "a query": create + fence("sql", "INSERT INTO u SELECT * FROM orders;") + offsets,
    "a setting in a sentence": "Set `num.partitions=3` first.\n\n" + create + offsets,
    "a key in a sentence": "Set `num.partitions` to `3` first.\n\n" + create + offsets,
    "a build tool in a sentence": `${create}Now run \`make seed\`.\n\n${offsets}`,
    "a command in a sentence": `${create}Run \`${tool("topics", "--alter --topic u --partitions 2")}\`.\n\n${offsets}`,
    "an excluded step": create + excluded(sh("docker stop kafka-1")) + offsets,
    "a later program": CREATE + produce("a") + sh(CONSUME) + prints("a\nb") + sh("java -jar shop.jar"),
  };
  const folder = new Folder(chapters);
  const { status, stderr } = await folder.run("--update");

  expect([status, folder.texts]).toEqual([1, Object.values(chapters)]);
  expect(stderr.match(/not updated, because the (new )?output (may )?depends?/g)).toHaveLength(13);
});

test("inline code that changes nothing does not keep an update from correcting an output", async () => {
  const prose = "`kafka-topics.sh` has `--create`, and `kafka-topics.sh --list` shows `t`. Use `acks=all`.\n\n";
  const text = prose + CREATE + sh(tool("topics", "--list"));
  const folder = folderWith(text + prints("u"));
  const { stderr } = await folder.run("--update");
  expect(folder.texts).toEqual([text + prints("t")]);
  expect(stderr).toContain("updated\n  - u\n  + t");
});

test("an excluded step does not keep an update from correcting an output, once a set-up provides its effect", async () => {
  const text = excluded(sh("java -jar create.jar")) + marked("setup hidden", CREATE) + sh(tool("topics", "--list"));
  const folder = folderWith(text + prints("u"));
  await folder.run("--update");
  expect(folder.texts).toEqual([text + prints("t")]);
});

test("an update deletes no note of the author's", async () => {
  const chapter = (output: string) => CREATE + sh(tool("topics", "--list")) + prints(output);
  const chapters = { line: chapter("# our only topic\nt"), beside: chapter("t  ← 刚创建的") };
  const folder = new Folder(chapters);
  const { stderr } = await folder.run("--update");

  expect(stderr.match(/it has a note of yours/g)).toHaveLength(2);
  expect(folder.texts).toEqual(Object.values(chapters));
});

test("an update keeps the author's output if the text may have two clusters", async () => {
  const list = tool("topics", "--list").replace(/--bootstrap-server \S+/, "--bootstrap-server target:9092");
  const text = CREATE + sh(list) + prints("u");
  const folder = folderWith(text);
  const { stderr } = await folder.run("--update");

  expect(stderr).toContain("may belong to different clusters");
  expect(folder.texts).toEqual([text]);
});

test("an update writes nothing after a step that was left out, and never excludes that step", async () => {
  const describe = tool("topics", "--describe --topic t");
  const chapters = {
    stop: REPLICATED + sh("docker stop -t 1 kafka-1", "sleep 30", describe) + MARK,
    network: REPLICATED + sh("docker network disconnect net kafka-1", "sleep 30", describe) + MARK,
    settings: fence("yaml", "image: apache/kafka") + CREATE + DESCRIBE + prints("...min.insync.replicas=2\n..."),
    program: produce("a") + sh("java -jar copy.jar t u") + sh(tool("console-consumer", "--topic u")) + MARK,
    tool: CREATE + sh(tool("acls", "--list"), describe) + MARK,
  };
  const folder = new Folder(chapters);
  const failed = (await folder.blocks("--update")).filter(({ status, expected }) => expected && status === "failed");

  expect(folder.texts).toEqual(Object.values(chapters));
  expect(failed).toHaveLength(5);
  expect((await folderWith(chapters.stop).run()).stdout).toContain("once no marked output follows a step");
});

test("the samples of a later block do not keep an update from correcting a block that reads none", async () => {
  const anyTopic = java("for (var record : consumer.poll(Duration.ofSeconds(5))) System.out.println(record.value());");
  const folder = folderWith(java("System.out.println(ProducerConfig.ACKS_CONFIG);") + prints("old") + anyTopic);
  const { status } = await folder.run("--update");

  expect(status).toBe(0);
  expect(folder.texts[0]).toMatch(/^acks$/m);
});

test("an update keeps the fields of a row that the author has abridged", async () => {
  const abridged = "Topic: t PartitionCount: 1\nTopic: t Partition: 0 Leader: 7";
  const folder = folderWith(
    '<div data-step-brokers="1,2,3"></div>\n\n' +
      sh(tool("topics", "--create --topic t --replication-factor 3")) +
      DESCRIBE +
      prints(abridged),
  );
  await folder.run("--update");
  expect(folder.texts[0]).toMatch(/Partition: 0\sLeader: \.\.\.\n/);
});

test("no samples hide a producer's misspelt topic", async () => {
  const blocks = [
    tool("topics", "--create --topic orders"),
    `seq 3 | ${tool("console-producer", "--topic ordrs")}`,
    tool("console-consumer", "--topic orders --from-beginning"),
  ];
  expect((await folderWith(blocks.map((block) => sh(block)).join("")).blocks())[2]?.caveats).toEqual(["noData"]);
});

test("the written markup hides neither a changed topic nor an output that is never compared", async () => {
  const folder = folderWith(sh(CONSUME) + MARK);
  await folder.run("--update");

  const misspelt = folder.texts.join().replace("--topic t --from", "--topic other --from");
  const neverRun = `<div data-step-optional>\n\n${sh(tool("acls", "--list"))}</div>\n\n${prints("anything")}`;
  expect(await new Folder({ misspelt, neverRun }).results()).toMatchObject([
    { status: "failed" },
    { status: "failed" },
  ]);
});
