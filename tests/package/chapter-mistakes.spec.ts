// `steplog check` fails what a real terminal or Kafka 4.3.0 would not run.
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { tool } from "../support/chapters.ts";
import { expect, test } from "./fixtures.ts";
import { newDirectory, steplog } from "./project.ts";

const SEGMENT = "/tmp/kafka-logs/fruit-0/00000000000000000000.log";
const LIST = tool("topics", "--list");

/** Checks one chapter of these blocks, after one that writes a record. Resolves to each block's report. */
async function check(language: string, blocks: string[]): Promise<{ status: string; reasons: string[] }[]> {
  const fence = (code: string, name: string): string => `\`\`\`${name}\n${code}\n\`\`\`\n\n`;
  const first = fence(`echo plum | ${tool("console-producer", "--topic fruit")}`, "sh");
  const directory = newDirectory();
  writeFileSync(join(directory, "a.md"), first + blocks.map((code) => fence(code, language)).join(""));

  const { stdout } = await steplog(directory, "check", "a.md", "--json");
  return (JSON.parse(stdout) as { blocks: { status: string; reasons: string[] }[] }).blocks.slice(1);
}

/** Each case is a block, and a part of the reason for which it fails. */
async function expectFailures(language: string, cases: [string, string][]): Promise<void> {
  const reports = await check(
    language,
    cases.map(([code]) => code),
  );
  expect(reports.map(({ status, reasons }) => [status, reasons.join("\n")])).toEqual(
    cases.map(([, reason]) => ["failed", expect.stringContaining(reason)]),
  );
}

test("a command fails for a class, a word, a path or a pattern that the real program refuses", async () => {
  await expectFailures("sh", [
    [`kafka-run-class.sh kafka.tools.DumpLogSegments --files ${SEGMENT}`, "Could not find or load main class"],
    ["kafka-run-class.sh org.apache.kafka.tools.ConsoleConsumer --help", "tools.consumer.ConsoleConsumer"],
    [`kafka-dump-log.sh --files ${SEGMENT} -- print-data-log`, "--print-data-log"],
    [`kafka-dump-log.sh ${SEGMENT}`, SEGMENT],
    [`mkdir conf; echo acks=1 > conf/mine.properties; ${LIST} --command-config cnof/mine.properties`, "cnof"],
    [`${LIST} | grep '[:alpha:]'`, "grep refuses the pattern"],
  ]);
});

test("a command fails for an address at which no broker can be", async () => {
  const perfTest = "kafka-producer-perf-test.sh --topic fruit --num-records 1 --record-size 1 --throughput -1";
  await expectFailures("sh", [
    [LIST.replace("9092", "2181"), "ZooKeeper's port"],
    [LIST.replace(":9092", ""), "valid host:port"],
    [LIST.replace("9092", "90920"), "the port must be"],
    [LIST.replace(":9092", ":9092，node2:9092"), "U+FF0C"],
    ["kcat -b localhost:2181 -L", "ZooKeeper's port"],
    ["kcat -b localhost:90920 -L", "the port must be"],
    [`${perfTest} --command-property bootstrap.servers=localhost:2181`, "ZooKeeper's port"],
    [`${perfTest} --bootstrap-server localhost`, "localhost"],
    [`${perfTest} --command-property acks=1`, 'Missing required configuration "bootstrap.servers"'],
  ]);
});

test("a Windows block fails if it continues a line as bash does", () =>
  expectFailures("bat", [["kafka-topics.bat --bootstrap-server localhost:9092 \\\n  --list", "cmd needs `^`"]]));

test("a listing fails for an address at which no broker can be", async () => {
  const listing = (address: string): string =>
    `Admin.create(Map.<String, Object>of("bootstrap.servers", "${address}")).close();`;
  const settings = (address: string): string => `props.put("bootstrap.servers", "${address}");`;
  await expectFailures("java", [
    [listing("localhost:2181"), "ZooKeeper's port"],
    [listing("localhost"), "Failed to create new KafkaAdminClient"],
    [listing("localhost:90920"), "Failed to create new KafkaAdminClient"],
    [settings("localhost:2181"), "ZooKeeper's port"],
    [settings("localhost"), "localhost"],
  ]);
});

test("each class that Kafka 4.3.0 has for a tool runs", async () => {
  const tools = `TopicCommand ConsoleProducer consumer.ConsoleConsumer consumer.ConsoleShareConsumer GetOffsetShell
    consumer.group.ConsumerGroupCommand consumer.group.ShareGroupCommand TransactionsCommand LeaderElectionCommand
    DeleteRecordsCommand MetadataQuorumCommand reassign.ReassignPartitionsCommand GroupsCommand LogDirsCommand
    FeatureCommand ClusterTool ProducerPerformance ConsumerPerformance DumpLogSegments`;
  const classes = tools.split(/\s+/).map((name) => `org.apache.kafka.tools.${name}`);
  classes.push("kafka.admin.ConfigCommand", "kafka.tools.StorageTool");

  const block = classes.map((name) => `kafka-run-class.sh ${name} --help`).join("\n");
  expect(await check("sh", [block])).toMatchObject([{ status: "passed" }]);
});
