// What `steplog check --fix` writes into a chapter, and what it leaves alone.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "./fixtures.ts";
import { newDirectory, steplog } from "./project.ts";

const OLD = "--zookeeper zk:2181";
const NEW = "--bootstrap-server localhost:9092";

const fence = (code: string, language = "sh"): string => `\`\`\`${language}\n${code}\n\`\`\`\n\n`;
const marked = (attribute: string, content: string): string => `<div ${attribute}>\n\n${content}</div>\n\n`;
const create = (address: string): string => `kafka-topics.sh ${address} --create --topic orders`;

/** A block that tells where the chapter's broker is. */
const LIST = fence(`kafka-topics.sh ${NEW} --list`);

/** Runs `check --fix` on a new a.md, and resolves to its result and the new text. */
async function fix(chapter: string, ...options: string[]) {
  const directory = newDirectory();
  const path = join(directory, "a.md");
  writeFileSync(path, chapter);

  const result = await steplog(directory, "check", "a.md", "--fix", ...options);
  return { ...result, text: readFileSync(path, "utf8") };
}

/** Each pair is a block before and after. All of them are in one chapter, which must then pass. */
async function expectFixes(...pairs: [string, string][]): Promise<void> {
  const { status, stdout, text } = await fix(pairs.map(([before]) => fence(before)).join("") + LIST);
  expect(text).toBe(pairs.map(([, after]) => fence(after)).join("") + LIST);
  expect(status, stdout).toBe(0);
}

test("removed flags, classes and scripts become those of Kafka 4", async () => {
  const consumer = `kafka-console-consumer.sh ${NEW} --from-beginning --max-messages 1`;
  await expectFixes(
    [create(OLD), create(NEW)],
    [
      "echo a | kafka-console-producer.sh --broker-list=localhost:9092 --topic orders",
      "echo a | kafka-console-producer.sh --bootstrap-server=localhost:9092 --topic orders",
    ],
    [
      `${consumer} ${OLD} --new-consumer --whitelist 'ord.*' --formatter kafka.tools.DefaultMessageFormatter`,
      `${consumer} --include 'ord.*' --formatter org.apache.kafka.tools.consumer.DefaultMessageFormatter`,
    ],
    [
      `bin/kafka-topics.sh ${OLD} --alter --topic orders --config retention.ms=9000000`,
      `bin/kafka-configs.sh ${NEW} --alter --entity-type topics --entity-name orders --add-config retention.ms=9000000`,
    ],
    [
      `kafka-topics.sh ${NEW} --alter --topic orders --config cleanup.policy=compact,delete --config flush.ms=9`,
      `kafka-configs.sh ${NEW} --alter --entity-type topics --entity-name orders --add-config 'cleanup.policy=[compact,delete]',flush.ms=9`,
    ],
    [
      `bin/kafka-preferred-replica-election.sh ${OLD}`,
      `bin/kafka-leader-election.sh ${NEW} --election-type preferred --all-topic-partitions`,
    ],
    [
      "kafka-run-class.sh kafka.tools.GetOffsetShell --broker-list localhost:9092 --topic orders",
      "kafka-run-class.sh org.apache.kafka.tools.GetOffsetShell --bootstrap-server localhost:9092 --topic orders",
    ],
    [
      `kafka-run-class.sh kafka.admin.TopicCommand ${OLD} --list`,
      `kafka-run-class.sh org.apache.kafka.tools.TopicCommand ${NEW} --list`,
    ],
    [
      `kafka-topics.sh ${NEW} --alter --topic orders --delete-config retention.ms`,
      `kafka-configs.sh ${NEW} --alter --entity-type topics --entity-name orders --delete-config retention.ms`,
    ],
  );
});

test("a correction that appears only after another one is made too", async () => {
  await expectFixes(
    [
      "kafka-topics.sh –zookeeper zk:2181 --create\n  --topic orders",
      `kafka-topics.sh ${NEW} --create \\\n  --topic orders`,
    ],
    [
      `kafka-topics.sh ${OLD} --list && kafka-topics.sh ${OLD} --describe`,
      `kafka-topics.sh ${NEW} --list && kafka-topics.sh ${NEW} --describe`,
    ],
  );
});

test("prompts, comments, indentation and line endings stay, and a second run changes nothing", async () => {
  const chapter = (address: string, flag: string, removed: string): string =>
    [
      "\uFEFF1. Create it:  ",
      "",
      "   ```console",
      `     [根@host ~]$ echo 主题; sudo kafka-topics.sh   --create \\`,
      `     \t${address} \\`,
      "         --topic orders # 订单",
      "     Created topic orders.",
      "   ```",
      "",
      "> ```sh",
      `> # kafka-get-offsets.sh ${flag} localhost:9092 \\`,
      `>     ${removed}--topic orders`,
      "> ```",
    ].join("\r\n");
  const fixed = chapter(NEW, "--bootstrap-server", "");

  const first = await fix(chapter(OLD, "--broker-list", "--max-wait-ms 10 "));
  expect(first.text).toBe(fixed);
  expect(await fix(fixed)).toMatchObject({ status: 0, stderr: "", text: fixed });
});

test("a placeholder for the address stays", async () => {
  const chapter = (flag: string): string => fence(`kafka-get-offsets.sh ${flag} <broker:port> --topic orders`);
  expect((await fix(chapter("--broker-list"))).text).toBe(chapter("--bootstrap-server"));
});

test("a listing gets the successor of a removed method and its import, and the diffs have the new line numbers", async () => {
  const listing = (imports: string, timeout: string): string =>
    fence(
      `import java.util.*;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;${imports}

class Shop {
    public static void main(String[] args) {
        Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:9092");
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()).close(${timeout});
    }
}`,
      "java",
    );

  const { stdout, stderr, text } = await fix(listing("", "1, TimeUnit.SECONDS") + fence(create(OLD)) + LIST, "--json");
  const fixed = listing("\nimport java.time.Duration;", "Duration.ofMillis(TimeUnit.SECONDS.toMillis(1))");
  expect(text).toBe(fixed + fence(create(NEW)) + LIST);
  expect(stderr).toContain(`a.md:16: fixed\n  - ${create(OLD)}\n  + ${create(NEW)}\n`);
  expect(JSON.parse(stdout)).toMatchObject({ passed: 3, failed: 0 });
});

test("nothing is guessed, and a block that would still fail stays as it is", async () => {
  const chapter = [
    fence(create(NEW)) + LIST,
    fence(`${create(OLD)}\n${create(OLD)}`),
    fence(`kafka-topics.sh ${NEW} --lsit`),
    fence(`kafka-topics.sh ${OLD} --alter --topic orders --partitions 2 --config retention.ms=9000000`),
    fence(`kafka-topics.sh ${OLD} --alter --topic orders --partitions 2 --delete-config retention.ms`),
    fence(`kafka-topics.sh ${NEW} # the broker\n  --list`),
    marked("data-step-fails", fence(`kafka-topics.sh ${OLD} --list`)),
  ].join("");

  const { status, stderr, text } = await fix(chapter);
  expect(text).toBe(chapter);
  expect(stderr).toBe("a.md:9: not fixed, because the block would still fail\n");
  expect(status).toBe(1);

  const joined = LIST + fence("kafka-topics.sh --list --zookeeper zk:2181--exclude-internal");
  expect(await fix(joined)).toMatchObject({ status: 1, stderr: "", text: joined });
});

test("no correction is written that would change what a block means", async () => {
  const seeks =
    'consumer.subscribe(List.of("orders"));\nconsumer.poll(0);\nconsumer.seekToBeginning(consumer.assignment());';
  const joins = 'consumer.subscribe(List.of("refunds"));\nconsumer.poll(1);';
  const waits = 'consumer.subscribe(List.of("payments"));\nconsumer.poll(0L);';
  const list = `kafka-console-consumer.sh ${NEW} --whitelist 'orders,refunds'`;
  const chapter = fence(seeks, "java") + fence(joins, "java") + fence(waits, "java") + fence(list);

  const { stdout, stderr, text } = await fix(chapter);
  expect(text).toBe(chapter);
  expect(stderr).toContain("could not be checked");
  expect(stdout).toContain("--include 'orders|refunds'");
  expect(stdout.match(/no longer waits for the partitions/g)).toHaveLength(2);
});

test("ZooKeeper's address becomes the one address that the chapter has for its brokers", async () => {
  const blocks = [
    fence("kcat -b depot7:9092 -L") + fence('props.put("acks", "1");', "java"),
    fence('props.put("bootstrap.servers", "depot7:9092");', "java"),
  ];
  for (const block of blocks)
    expect((await fix(fence(create(OLD)) + block)).text).toBe(fence(create("--bootstrap-server depot7:9092")) + block);
});

test("ZooKeeper's address stays if the chapter has no address of a broker, or several", async () => {
  const cases = [
    ["", "does not say where a broker is"],
    [fence("B=depot7:9092; kcat -b $B -L"), "does not say where a broker is"],
    [LIST + fence("kcat -b depot7:9092 -L"), "several addresses"],
    [LIST + fence("kafka-topics.sh --zookeeper zk:2181/staging --list"), "several addresses"],
    [fence(`docker exec kafka kafka-topics.sh ${NEW} --list`), "different containers"],
  ] as const;
  for (const [others, reason] of cases) {
    const text = fence(create(OLD)) + others;
    expect(await fix(text)).toMatchObject({ status: 1, stderr: expect.stringContaining(reason), text });
  }
});

test("an old command stays if its block shows its error, or its successor", async () => {
  const old = `kafka-topics.sh ${OLD} --list`;
  const error =
    'Exception in thread "main" joptsimple.UnrecognizedOptionException: zookeeper is not a recognized option';
  for (const block of [`$ ${old}\n${error}`, `# Before\n${old}\n# Now\nkafka-topics.sh ${NEW} --list`]) {
    const text = LIST + fence(block);
    expect(await fix(text)).toMatchObject({ stderr: expect.stringContaining("on purpose"), text });
  }
});

test("the curly quotes and ideographic spaces of a record stay, as they do in bash", async () => {
  const records = ["他说“你好”", "“茶”", "it’s", "你好\u3000世界"];
  const sends = records.map((record) => `echo ${record} | kafka-console-producer.sh ${NEW} --topic orders`);
  const consumer = `kafka-console-consumer.sh ${NEW} --topic orders --from-beginning --max-messages 4`;
  const text =
    fence(sends.join("\n")) + fence(consumer) + marked("data-step-output", fence(records.join("\n"), "text"));
  expect(await fix(text)).toMatchObject({ status: 0, text });
});

test("a block is not rewritten if it would then not be checked", async () => {
  const text = LIST + fence(`kafka-configs.sh ${OLD} --describe --entity-type users`);
  expect(await fix(text)).toMatchObject({ stderr: expect.stringContaining("could not be checked"), text });
});

test("a poll that waits for its partitions stays, whichever blocks subscribe and seek", async () => {
  const records = fence(`seq 3 | kafka-console-producer.sh ${NEW} --topic orders`);
  const subscribe = 'consumer.subscribe(List.of("orders"));';
  const seek = "consumer.seekToBeginning(consumer.assignment());";
  const print = "for (var record : consumer.poll(1000)) System.out.println(record.value());";
  const chapters = [
    [subscribe, `consumer.poll(100);\n${seek}\n${print}`],
    [`${subscribe}\nconsumer.poll(5000);`, seek],
    [`${subscribe}\n${print}`],
    [`${subscribe}\nlong none = 0;\nconsumer.poll(none);\nwhile (true) ${print}`],
  ];
  for (const listings of chapters) {
    const text = records + listings.map((listing) => fence(listing, "java")).join("");
    expect(await fix(text)).toMatchObject({ status: 1, text });
  }
});

test("a group's id does not become the constructor that Kafka is about to remove", async () => {
  const text = fence('producer.sendOffsetsToTransaction(Map.of(), "billing");', "java");
  expect(await fix(text)).toMatchObject({ stdout: expect.stringContaining("consumer.groupMetadata()"), text });
});

test("PowerShell keeps its line continuation", async () => {
  const chapter = (address: string): string => fence(`kafka-topics –list \`\n  ${address}`, "powershell") + LIST;
  expect((await fix(chapter(OLD))).text).toBe(chapter(NEW).replace("–", "--"));
});

test("a block whose marked output would differ is fixed only with --update", async () => {
  const chapter = (address: string, output: string): string =>
    fence(create(address)) + marked("data-step-output", fence(output, "text")) + LIST;
  const old = chapter(OLD, 'Created topic "orders".');

  expect(await fix(old)).toMatchObject({ status: 1, stderr: expect.stringContaining("Add --update"), text: old });
  expect(await fix(old, "--update")).toMatchObject({ status: 0, text: chapter(NEW, "Created topic orders.") });
});

test("included code is not rewritten, nor is a block that would work only if it were", async () => {
  const directory = newDirectory();
  const files = {
    "a.md": [
      marked("data-step-setup", fence("true")),
      "<!-- @include: b.md#create -->\n\n",
      fence(`kafka-topics.sh ${OLD} --describe --topic orders`),
      LIST,
    ].join(""),
    "b.md": `Text.\n\n<!-- #region create -->\n\n${fence(create(OLD))}<!-- #endregion create -->\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);

  const { stderr } = await steplog(directory, "check", "a.md", "b.md", "--fix");
  expect(stderr).toContain("not fixed, because it is included from another file");
  expect(stderr).toContain("b.md:5: not fixed, because another chapter includes it");
  for (const [name, text] of Object.entries(files)) expect(readFileSync(join(directory, name), "utf8")).toBe(text);
});

test("an old command stays if the next block has its new form", async () => {
  const text = fence(`kafka-topics.sh ${OLD} --list`) + fence(`kafka-topics.sh ${NEW} --list`);
  expect(await fix(text)).toMatchObject({ stderr: expect.stringContaining("on purpose"), text });
});
