// A block passes only if it ran as it is written, on the cluster that the text describes.
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { CONSUME, CREATE, SEND, excluded, fence, java, marked, prints, produce, sh } from "../chapters/examples.ts";
import { tool } from "../support/chapters.ts";
import { allBlocks, expectLast, lastBlocks } from "./checked-chapters.ts";
import { expect, test } from "./fixtures.ts";
import { newDirectory, steplog } from "./project.ts";

const LIST = tool("topics", "--list --exclude-internal");
const REPLICATED = sh(tool("topics", "--create --topic t --replica-assignment 1:2:3"));
const COMPOSE = fence("yaml", "services:\n  k1:\n    image: apache/kafka:4.3.0");
const SPRING = java('@KafkaListener(topics = "t")\nvoid listen(String order) {}');
const PYTHON = fence("python", 'from confluent_kafka import Producer\nProducer({}).produce("t", "a")');
const POLL = "for (var record : consumer.poll(Duration.ofSeconds(9)))";
const POLLS_ONCE = java(
  'consumer.subscribe(List.of("t"));\nSystem.out.println(consumer.poll(Duration.ofSeconds(1)).count());',
);
const seeksInLoop = (pollMs: number): string =>
  java(`props.put("group.id", "g"); props.put("auto.offset.reset", "latest");
var consumer = new KafkaConsumer<String, String>(props);
consumer.subscribe(List.of("t"));
for (boolean isFirst = true; ; isFirst = false) {
  for (var record : consumer.poll(Duration.ofMillis(${pollMs}))) System.out.println(record.value());
  if (isFirst) consumer.seekToBeginning(consumer.assignment());
}`);
const IMPATIENT = sh(tool("console-consumer", "--topic t --from-beginning --timeout-ms 2000"));
const PLAYGROUND = '<step-lab mode="playground"></step-lab>\n\n';

/** Each could change a cluster, and steplog cannot carry it out. The pattern is for the reason. */
const STEPS: [text: string, reason: RegExp][] = [
  [COMPOSE, /defines Kafka's containers/],
  [fence("yaml", "environment:\n  - KAFKA_NUM_PARTITIONS=3"), /defines Kafka's containers/],
  [sh("cat > compose.yml <<EOF", "services: { k: { image: apache/kafka } }", "EOF", LIST), /containers/],
  [fence("properties", "log.dirs=/data\nmin.insync.replicas=2"), /`min.insync.replicas`/],
  [java("# server.properties\nnum.partitions=3"), /`num.partitions`/],
  [java(`bin/${tool("topics", "--alter --topic t --partitions 2")}`), /--alter/],
  [fence("sql", tool("topics", "--alter --topic t --partitions 2")), /--alter/],
  [java("java -jar shop.jar"), /`java -jar shop.jar`/],
  [fence("python", "python3 shop.py"), /`python3 shop.py`/],
  [sh("mvn clean test"), /`mvn clean test`/],
  [java("log.retention.hours=1"), /`log.retention.hours`/],
  [java("services:\n  k1:\n    image: apache/kafka:4.3.0"), /defines Kafka's containers/],
  [sh(`# ${LIST}`) + sh("# java -jar shop.jar"), /`java -jar shop.jar`/],
  [sh(`# ${LIST}`, "# java -jar shop.jar"), /`java -jar shop.jar`/],
  [fence("", "auto.create.topics.enable=false"), /`auto.create.topics.enable`/],
  [sh("echo num.partitions=3 >> config/server.properties", LIST), /nodes do not read this file/],
  [sh("sed -i s/1/3/ config/server.properties"), /`sed -i/],
  [sh("kafka-server-start.sh config/server.properties --override num.partitions=3"), /--override/],
  [sh("docker run -d -e KAFKA_NUM_PARTITIONS=3 apache/kafka"), /`docker run/],
  [sh("docker network disconnect kafka-net kafka-1"), /`docker network disconnect/],
  [sh("docker network disconnect kafka-net kafka-1", LIST), /`docker network disconnect/],
  [sh("docker volume rm kafka-1-data", LIST), /`docker volume rm/],
  [sh("docker stop -t 1 kafka-1"), /`docker stop -t 1/],
  [sh("docker kill -s SIGSTOP kafka-1", LIST), /`docker kill -s/],
  [sh("docker restart -t 0 kafka-1"), /`docker restart -t 0/],
  [sh("docker rm -f kafka-1"), /`docker rm -f/],
  [sh("docker compose down -v", "docker compose up -d", "sleep 30", LIST), /keep their data/],
  [sh("docker stop kafka-2") + sh("docker compose up -d"), /`docker compose up -d`/],
  [sh("ssh depot7 systemctl stop kafka", LIST), /`ssh depot7/],
  [sh("java -jar shop.jar"), /`java -jar shop.jar`/],
  [fence("", "python3 shop.py"), /`python3 shop.py`/],
  [sh("make run"), /`make run`/],
  [sh(`${CONSUME} --group g &`, "sleep 10", LIST), /`&` has no effect/],
  [sh(`${CONSUME} --group g --timeout-ms 5000 & ${LIST}`), /`&` has no effect/],
  [sh(`seq 3 | ${tool("console-producer", "--topic t")}`) + sh("npm start"), /`npm start`/],
  [sh(`seq 3 | ${tool("console-producer", "--topic t")}`) + sh("shop seed"), /`shop seed`/],
  [sh(`${CONSUME} --timeout-ms 1000`) + sh("mvn exec:java"), /`mvn exec:java`/],
  [sh("export KAFKA_NUM_PARTITIONS=3", "docker compose up -d"), /defines Kafka's containers/],
  [sh("export KAFKA_NUM_PARTITIONS=3") + sh("docker compose up -d"), /defines Kafka's containers/],
  [sh(`${CONSUME} --timeout-ms 1000`) + sh("just seed"), /`just seed`/],
  [sh(`${CONSUME} --timeout-ms 1000`, "java -jar shop.jar"), /`java -jar shop.jar`/],
  [sh(tool("acls", "--add --allow-principal User:ann --topic t")), /no authorizer/],
  [sh(tool("topics", "--delete --topic <name>")), /template/],
  [sh(tool("producer-perf-test", "--topic t --num-records 50000000 --record-size 9 --throughput -1")), /fewer records/],
];

test("no block is checked after a step that was left out, and each says which step", () =>
  expectLast(
    "skipped",
    STEPS.map(([step, reason]) => [REPLICATED + step + sh(LIST), reason]),
  ));

test("a marked output after such a step fails, even if the block prints it", () =>
  expectLast("failed", [
    [CREATE + COMPOSE + sh(LIST) + prints("t"), /cannot be compared.*containers/],
    [CREATE + sh("java -jar shop.jar") + sh(LIST) + prints("t"), /cannot be compared.*shop\.jar/],
    [CREATE + marked("optional", sh("docker stop -t 1 kafka-1", LIST)) + prints("t"), /cannot be compared/],
    [CREATE + sh("docker network disconnect net kafka-1", LIST) + prints("t"), /cannot be compared/],
    [COMPOSE + '<div data-step-brokers="1"></div>\n\n' + CREATE + prints("Created topic t."), /containers/],
  ]));

test("after such a step, a block still runs, and fails only for a mistake that no cluster accepts", async () => {
  const step = CREATE + sh("java -jar shop.jar");
  const chapters = [LIST, tool("topics", "--create --topic t"), tool("topics", "--lsit"), LIST.replace("--", "–")];

  expect(await lastBlocks(chapters.map((command) => step + sh(command)))).toMatchObject([
    { status: "skipped", output: ["t"] },
    { status: "skipped" },
    { status: "failed" },
    { status: "failed" },
  ]);
});

test("what cannot change the cluster, or what the author has excluded, leaves the later blocks checked", () => {
  const texts = [
    sh("wget https://example.org/kafka.tgz", "tar xzf kafka.tgz", "source ~/.bashrc", "java -version"),
    sh("docker network create kafka-net", "docker run -d -p 9092:9092 apache/kafka:4.3.0"),
    sh("docker logs kafka-1", "tail -f logs/server.log", LIST),
    sh(tool("acls", "--list")),
    sh("# list the topics", `# ${LIST}`, "# ls -l /tmp"),
    sh("# java -jar shop.jar", LIST),
    sh(`${LIST} | awk '{print $1}'`),
    fence("properties", "acks=1\ncompression.type=lz4\nlog.dirs=/data\nlog.retention.hours=168"),
    fence("text", "Topic: t PartitionCount: 3\nthe leader is broker 1"),
    sh(tool("console-producer", "--topic t")) + sh("green tea", "go home"),
    sh("export KAFKA_CLUSTER_ID=abc", "docker compose up -d"),
    produce("a") + sh(`${CONSUME} &`),
    SPRING + PYTHON,
    excluded(COMPOSE + sh("java -jar shop.jar")),
    sh("java -jar shop.jar") + "<div data-step-cluster></div>\n\n" + CREATE,
  ];
  return expectLast(
    "passed",
    texts.map((text) => [CREATE + text + sh(LIST), /^t$/]),
  );
});

test("a run without evidence is not checked", () =>
  expectLast("skipped", [
    [CREATE + sh(tool("acls", "--list"), LIST), /no authorizer/],
    [produce("a") + sh(tool("console-consumer", "--topic t --timeout-ms 9000")), /received no record/],
    [java("class Order { ProducerRecord<String, String> record; }"), /nothing has run its code/],
    [java(`if (isUrgent) ${SEND}`), /`isUrgent`/],
    [PLAYGROUND + produce("a") + POLLS_ONCE, /group\.initial\.rebalance\.delay\.ms/],
    [PLAYGROUND + produce("a") + IMPATIENT, /group\.initial\.rebalance\.delay\.ms/],
    [PLAYGROUND + produce("a") + seeksInLoop(1000), /group\.initial\.rebalance\.delay\.ms/],
    [java(`for (int i = 0; i < 9000; i++) { ${SEND} Thread.sleep(1000); }`), /still running/],
  ]));

// On Kafka 4.3.0 with its defaults, none of these consumers gets the record.
test("a new group waits 3 s for its first rebalance, as on Kafka", async () => {
  const chapters = [POLLS_ONCE, IMPATIENT, seeksInLoop(100) + prints("a")].map((block) => produce("a") + block);

  expect(await lastBlocks(chapters)).toMatchObject([
    { status: "skipped", output: ["0"] },
    { status: "skipped", output: expect.arrayContaining(["Processed a total of 0 messages"]) },
    { status: "failed", output: [] },
  ]);
});

test("evidence may come from a marked output, an endless loop, or a listing that uses the class", async () => {
  const chapters = await allBlocks([
    CREATE + sh(`${CONSUME} --timeout-ms 9000`) + prints("Processed a total of 0 messages"),
    java(`while (true) { ${SEND} Thread.sleep(1000); }`),
    java('class Orders { static String topic() { return "t"; } }') + java(SEND.replace('"t"', "Orders.topic()")),
  ]);
  expect(chapters.flat().map(({ status }) => status)).toEqual(Array(5).fill("passed"));
});

test("neither a limit of steplog's nor sample records excuse a failure", () =>
  expectLast("failed", [
    [marked("fails", sh(tool("acls", "--add --topic t"))), /no authorizer/],
    [marked("setup hidden", sh("docker network disconnect net kafka-1")) + CREATE, /no effect here/],
    [
      java(`Map<String, Integer> counts = new HashMap<>();
${POLL} counts.put(record.key(), counts.get(record.key()) + 1);`),
      /NullPointerException/,
    ],
  ]));

test("a pass that rests on what steplog has supplied is counted apart", async () => {
  const reading = (settings: string): string =>
    produce("a") +
    java(`props.put("group.id", "g"); ${settings}
var consumer = new KafkaConsumer<String, String>(props);
consumer.subscribe(List.of("t"));
${POLL} System.out.println(record.value());`);
  const supplied = [
    sh(tool("topics", "--describe --topic invoices")),
    REPLICATED,
    sh("docker compose up -d") + CREATE,
    sh(tool("console-producer", "--topic t")) + sh(CONSUME),
    reading(""),
  ];
  const own = [CREATE, reading('props.put("auto.offset.reset", "earliest");')];

  expect(await lastBlocks([...supplied, ...own])).toMatchObject([
    ...supplied.map(() => ({ status: "passed", isSupplied: true })),
    ...own.map(() => ({ status: "passed", isSupplied: false })),
  ]);
});

test("the summary counts only Kafka blocks, and --strict fails those that are not checked", async () => {
  const directory = newDirectory();
  const others = PYTHON + fence("text", "Created topic t.") + java("[2024-01-01] WARN Producer: timed out");
  writeFileSync(join(directory, "a.md"), CREATE + others + excluded(SPRING));
  writeFileSync(join(directory, "b.md"), CREATE + SPRING);
  writeFileSync(join(directory, "c.md"), COMPOSE + CREATE);
  const check = async (...args: string[]) => {
    const { status, stdout } = await steplog(directory, "check", ...args);
    return `${status} ${stdout.trim().split("\n").at(-1)?.split(":")[0]}`;
  };

  expect(await check("a.md", "--strict")).toBe("0 1 of 1 Kafka blocks checked");
  expect(await check("b.md")).toBe("0 1 of 2 Kafka blocks checked");
  expect(await check("b.md", "--strict")).toBe("1 1 of 2 Kafka blocks checked");
  expect(await check("c.md")).toBe("2 0 of 1 Kafka blocks checked");
});
