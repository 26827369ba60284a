// What `steplog check` prepares for a chapter without markup, and what it skips.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { CONSUME, CREATE, SEND, fence, java, prints, produce, sh } from "../chapters/examples.ts";
import { tool } from "../support/chapters.ts";
import { allBlocks, expectLast, lastBlocks } from "./checked-chapters.ts";
import { expect, test } from "./fixtures.ts";
import { newDirectory, steplog } from "./project.ts";

const DESCRIBE = sh(tool("topics", "--describe --topic t"));
const REPLICATED = sh(tool("topics", "--create --topic t --replication-factor 3"));
const PRODUCE = tool("console-producer", "--topic t");
const ACLS = tool("acls", "--list");
const MOVE = '{"version":1,"partitions":[{"topic":"t","partition":1,"replicas":[0,2]}]}';
const REASSIGN = sh(tool("reassign-partitions", "--execute --reassignment-json-file move.json"));
const USER = "--entity-type users --entity-name ann --entity-type clients";
const SEGMENT = "/tmp/kafka-logs/t-0/00000000000000000000.log";
const BEGIN = java(`producer.beginTransaction(); ${SEND}`);
const PRINT_VALUES = "for (var r : consumer.poll(Duration.ofSeconds(9))) System.out.println(r.value());";
const POLL_LOOP = java(`consumer.subscribe(List.of("t")); while (true) { ${PRINT_VALUES} consumer.commitSync(); }`);
/** A consumer that starts at the end of the log. */
const TAIL = tool("console-consumer", "--topic t");
const describeGroup = (group: string) => tool("consumer-groups", `--describe --group ${group}`);

test("the cluster has what the text assumes", () =>
  expectLast("passed", [
    [fence("json", MOVE) + REASSIGN + REASSIGN.replace("--execute", "--verify"), /t-1 is completed/],
    [
      REPLICATED + sh("docker stop kafka-2 && docker stop kafka-2 && docker compose start kafka-1 kafka-2"),
      /1\nkafka-2$/,
    ],
    [REPLICATED + sh("kafka-server-start.sh server_properties"), /^$/],
    [sh("docker stop kafka-2") + DESCRIBE, /ReplicationFactor: 3[^]*Isr: \d,\d\t/],
    [REPLICATED + DESCRIBE, /ReplicationFactor: 3/],
    [java('admin.createTopics(List.of(new NewTopic("t", 1, (short) 2))).all().get();') + DESCRIBE, /Factor: 2/],
    [DESCRIBE, /PartitionCount: 1/],
    [sh(tool("consumer-groups", "--describe --group billing")), /^billing +samples +0 +1 +3 +2 /m],
    [produce("a", "b") + sh(tool("consumer-groups", "--describe --group billing")), /^billing +t +0 +1 +2 +1 /m],
    [sh(tool("topics", "--list"), `echo a | ${PRODUCE}`, "echo end", tool("topics", "--list")), /^\nend\nt$/],
    [CREATE + sh(describeGroup("billing")), /^billing +t +0 +1 +3 +2 /m],
    [CREATE + sh(describeGroup("g")) + sh(`${CONSUME} --group g`), /total of 6 /],
    [sh(describeGroup("depot.van")) + sh(describeGroup("depot.fan")), /^depot.fan /m],
    [DESCRIBE + sh(tool("topics", "--create --topic t --partitions 2")) + DESCRIBE, /PartitionCount: 2/],
    [CREATE + sh(tool("topics", "--create --topic t --partitions 2")) + DESCRIBE, /PartitionCount: 2/],
    [CREATE + CREATE.replace("kafka-topics.sh", "windows/kafka-topics.bat"), /Created topic t/],
    [sh(TAIL) + sh(tool("topics", "--create --topic t --partitions 2")), /Created topic t/],
    [sh(`${CONSUME} --max-messages 5`), /^sample-5$/m],
    [sh(tool("console-consumer", "--include 'bills-.*' --from-beginning")), /^sample-3$/m],
    [produce("a") + sh("kcat -b localhost:9092 -G g t"), /^sample-2$/m],
    [sh("kcat -b localhost:9092 -G g -o beginning t") + sh(tool("topics", "--list --exclude-internal")), /^t$/],
    [java(PRINT_VALUES), /^sample-1/],
    [POLL_LOOP + POLL_LOOP.replace("commitSync", "commitAsync"), /^sample-1\nsample-2\nsample-3$/],
    [java(`if (args.length > 0) ${PRINT_VALUES}`) + POLL_LOOP, /^sample-1/],
    [REPLICATED + sh("docker kill kafka-1") + DESCRIBE, /Isr: [23],[23]\t/],
    [REPLICATED + sh("docker stop kafka-1") + sh("docker start kafka-1") + DESCRIBE, /Isr: \d,\d,\d\t/],
    [CREATE + sh("docker stop kafka-2") + sh(tool("topics", "--create --topic u")), /Created topic u/],
    [sh("docker stop kafka-1", "docker start kafka-1").repeat(2), /^kafka-1\nkafka-1$/],
    [
      fence("properties", "# c.properties\nauto.offset.reset=earliest") +
        sh(tool("console-consumer", "--topic t --command-config conf/c.properties")),
      /sample-1/,
    ],
    [CREATE + sh(CONSUME), /sample-3/],
    [sh(`${CONSUME} --partition 2`), /sample-/],
    [produce("a") + sh(CONSUME), /^a\nProcessed a total of 1 /m],
    [java(`String name = "t"; consumer.subscribe(List.of(name)); ${PRINT_VALUES}`), /sample-1/],
    [produce("a", "b") + java(`consumer.seek(new TopicPartition("t", 0), 1); ${PRINT_VALUES}`), /^b$/],
    [sh(tool("console-producer", "--topic t --reader-property parse.key=true")) + sh(CONSUME), /^sample-1$/m],
    [sh("BROKER=$HOST:9092") + CREATE.replace("localhost:9092", "$BROKER"), /Created topic t/],
    [sh("echo $KAFKA_DIR", `$KAFKA_DIR/bin/${tool("topics", "--create --topic t")}`), /Created topic t/],
    [sh("NAME=orders") + sh(tool("topics", "--create --topic $NAME")), /Created topic orders/],
    [fence("json", MOVE) + REASSIGN, /Successfully started/],
    [sh("kafka-topics.sh --zookeeper zk:2181 --create --topic t --partitions 4") + DESCRIBE, /PartitionCount: 4/],
    [sh("kafka-server-stop.sh") + CREATE, /Created topic t/],
    [CREATE.replace("localhost:9092", "<host:port>"), /Created topic t/],
    [sh(`echo 'to <broker>' | ${PRODUCE.replace("localhost:9092", "<broker>")}`, CONSUME), /^to <broker>$/m],
    [CREATE.replace("kafka", "docker exec <container> kafka"), /Created topic t/],
    [CREATE.replace("kafka", "# $KAFKA_HOME/bin/kafka"), /Created topic t/],
    [sh(`# ${tool("topics", "--delete --topic t")}`, tool("topics", "--create --topic t")), /^Created topic t.$/],
    [sh(tool("topics", "--create --topic t"), tool("console-producer", "--topic t"), CONSUME), /total of 3 /],
    [sh(`echo box-{1..3} | ${tool("console-producer", "--topic t")}`, CONSUME), /^box-1 box-2 box-3$/m],
    [sh(`desk:kafka ann$ ${tool("console-producer", "--topic t")}`, "a", "desk:kafka ann$ echo done"), /done/],
    [CREATE.replace("kafka", "~]# kafka"), /Created topic t/],
  ]));

test("a producer without input gets the lines of the next code block, or else samples", () => {
  const keyed = `${PRODUCE} --reader-property parse.key=true --reader-property key.separator=:`;
  const read = tool("console-consumer", "--topic t --from-beginning --formatter-property print.key=true");
  return expectLast("passed", [
    [sh(keyed) + fence("text", ">ann:1\n>bob:2\n^C") + sh(read), /^ann\t1\nbob\t2$/m],
    [sh(keyed) + fence("text", "no key here") + sh(read), /key-a\tsample-1\nkey-b\tsample-2\nkey-a\tsample-3/],
    [sh(PRODUCE) + sh("cd /tmp") + sh(read), /^null\tsample-1/m],
    [sh(`${PRODUCE}\n${keyed}\n${read}`), /null\tsample-3\nkey-a\tsample-1/],
  ]);
});

test("no key of the sample records is in two partitions", async () => {
  const create = sh(tool("topics", "--create --topic t --partitions 2"));
  const read = tool("console-consumer", "--topic t --from-beginning --formatter-property print.key=true");
  const [block] = await lastBlocks([create + sh(TAIL) + sh(read)]);

  const keys = block?.output.flatMap((line) => /^key-\d+/.exec(line) ?? []) ?? [];
  expect(keys).toHaveLength(9);
  expect(new Set(keys).size).toBe(9);
});

test("a text's first blocks find a broker to start, and a group to list", async () => {
  const start = sh("kafka-server-start.sh config/server.properties");
  const list = sh(tool("consumer-groups", "--list"));
  const replicas = (count: number) => sh(tool("topics", `--create --topic t --replication-factor ${count}`));
  const [listed = [], ...started] = await allBlocks([
    list.replace("--list", "--list\nbilling") + sh(describeGroup("billing")),
    ...[1, 2, 3].map((count) => start + replicas(count)),
  ]);

  expect(listed[0]).toMatchObject({ output: ["billing"], notes: ["Left out `billing`: it is no command"] });
  for (const blocks of started)
    expect(blocks).toMatchObject([
      { notes: [expect.stringContaining("sleep 20"), "node 1 is starting"] },
      { output: ["Created topic t."] },
    ]);
});

test("a consumer that waits gets sample records, and a note says why", async () => {
  const latest = 'props.put("auto.offset.reset", "latest"); consumer.subscribe(List.of("t"));';
  const cases: [chapter: string, output: RegExp, note: RegExp][] = [
    [sh(TAIL), /^sample-1\nsample-2\nsample-3\n/m, /had nothing to read.* 3 sample records to `t`/],
    [sh(`${TAIL} --max-messages 5`), /sample-5\nProcessed a total of 5 /, /5 sample records/],
    [sh(`${TAIL} --timeout-ms 9000`), /^sample-1/m, /had nothing to read/],
    [produce("a", "b") + sh(TAIL), /^sample-3\nsample-4\nsample-5\n/m, /--from-beginning/],
    [produce("a") + java(`${latest} while (true) ${PRINT_VALUES}`), /^sample-2\n/m, /auto\.offset\.reset/],
    [sh(`${TAIL} --isolation-level read_committed`), /^sample-1/m, /No transaction wrote/],
    [sh(`${CONSUME} --isolation-level read_committed`), /^sample-1/m, /No transaction wrote/],
    [
      `<div data-step-samples>\n\n${sh(TAIL)}</div>\n\n${prints("sample-1\nsample-2\nsample-3")}`,
      /^sample-1/m,
      /3 sample records/,
    ],
  ];
  const blocks = await lastBlocks(cases.map(([chapter]) => chapter));

  for (const [index, [chapter, output, note]] of cases.entries()) {
    expect
      .soft(blocks[index], chapter)
      .toMatchObject({ status: "passed", caveats: expect.not.arrayContaining(["noData"]) });
    expect.soft(blocks[index]?.output.join("\n"), chapter).toMatch(output);
    expect.soft(blocks[index]?.notes.join("\n"), chapter).toMatch(note);
  }
});

test("a consumer gets no sample records if its wait is the point, or if its cluster has markup", async () => {
  const endlessProducer = java(`while (true) { ${SEND} Thread.sleep(1000); }`);
  const chapters = [
    sh(TAIL) + produce("a"),
    produce("a") + sh(`${TAIL} --timeout-ms 9000`),
    endlessProducer + sh(TAIL),
    produce("a") + sh(`${CONSUME} --group g --max-messages 1`, `${CONSUME} --group g`),
    sh(tool("topics", "--create --topic orders")) + sh(tool("console-consumer", "--topic ordres")),
    CREATE + prints("Created topic t.") + sh(TAIL),
  ];

  for (const [index, blocks] of (await allBlocks(chapters)).entries()) {
    expect.soft(blocks, chapters[index]).toHaveLength(2);
    expect.soft(JSON.stringify(blocks), chapters[index]).not.toContain("sample");
  }
});

test("only a listing's strings become names", () => {
  const list = sh(tool("topics", "--list --exclude-internal"));
  const subscriptions = [
    'consumer.subscribe(Arrays.asList("t"));',
    'List<String> names = new ArrayList<>(4); names.add("t"); consumer.subscribe(names);',
    'consumer.subscribe(Collections.nCopies(2, "t"));',
    'class Names { static final String OTHER = "u"; static void log() {} } Names.log(); consumer.subscribe(List.of("t"));',
  ];
  return expectLast(
    "passed",
    subscriptions.map((code) => [CREATE + java(code) + list, /^t$/]),
  );
});

test("what steplog lacks is skipped, with the reason", () =>
  expectLast("skipped", [
    [sh(ACLS), /no authorizer/],
    [sh("docker stop kafka-manager"), /no container/],
    [BEGIN + java("producer.commitTransaction();"), /rest of its transaction/],
    [REASSIGN, /move\.json/],
    [sh(tool("topics", "--delete --topic <name>")), /template.*<name>/],
    [sh(tool("topics", "--delete --topic $NAME")), /variable `NAME`/],
    [sh("if false; then", tool("topics", "--create --topic t"), "fi"), /`if`/],
    [sh(`${tool("topics", "--list")} | while read name; do`, tool("topics", "--create --topic t"), "done"), /`while`/],
    [sh("while true; do", tool("topics", "--create --topic t")), /`while`/],
    [sh(tool("topics", "--delete --topic {name}")), /template.*\{name\}/],
    [sh(tool("topics", "--delete --topic {one,other}")), /template.*\{one,other\}/],
    [sh(tool("topics", "--delete --topic={one,other}")), /template.*\{one,other\}/],
    [sh(`echo "id-$RANDOM" | ${tool("console-producer", "--topic t")}`), /variable `RANDOM`/],
    [sh(`echo \${order-id} | ${PRODUCE}`), /variable `order-id`/],
    [sh(`echo \${订单} | ${PRODUCE}`), /variable `订单`/],
    [sh(`echo %ORDER% | ${PRODUCE}`), /variable `ORDER`/],
    [sh(`echo "$ID"x | ${PRODUCE}`), /variable `ID`/],
    [sh(`echo $id | wc -c | ${PRODUCE}`), /variable `id`/],
    [sh("echo ${order-id} > orders.txt", `${PRODUCE} < orders.txt`), /variable `order-id`/],
    [sh(tool("topics", "--create --topic ${topic-name}")), /variable `topic-name`/],
    [sh(`docker exec -u $NAME kafka ${tool("topics", "--list")}`), /variable `NAME`/],
    [sh(`${tool("topics", "--list")} > $OUT`), /variable `OUT`/],
    [sh(`${tool("topics", "--list")} | grep -v $U`), /variable `U`/],
    [sh("A=x", tool("topics", "--create --topic ${A-b}")), /write `:-`/],
    [CREATE + sh(`${PRODUCE} < ${SEGMENT}`), /segment are binary/],
    [CREATE + sh(`cp ${SEGMENT} copy && ${PRODUCE} < copy`), /segment are binary/],
    [sh(`seq -f 'order-%03g' 3 | ${tool("console-producer", "--topic t")}`), /only `seq/],
    [sh("ID=$RANDOM") + sh(`echo "id-$ID" | ${tool("console-producer", "--topic t")}`), /variable `RANDOM`/],
    [sh(tool("configs", `--alter --add-config producer_byte_rate=1 ${USER} --entity-name van`)), /entity type users/],
    [sh(tool("configs", `--describe ${USER} --entity-default`)), /entity type users/],
    [sh("kafka-dump-log.sh --files SEGMENT"), /no broker has/],
    [sh("# Read it", `#[root@depot kafka]# ${CONSUME}`, "green tea"), /run no command/],
    [sh("kafka-storage.sh format --standalone -t abc -c config/server.properties"), /run no command/],
    [java("ConsumerRecords<K, V> poll(Duration timeout);"), /signature/],
    [java("[2024-01-01 10:00:00] WARN Producer clientId=a: timed out"), /not Java/],
    [java("Math.abs(groupId.hashCode()) % partitionCount;"), /formula/],
    [java("record.key().hashCode() % (last + 1)"), /formula/],
    [java("targetPartition = Utils.toPositive(Utils.murmur2(keyBytes)) % numPartitions"), /formula/],
    [fence("", "kafka-console-consumer.sh\n\n--topic\twhat to read\n\n--group\twho reads it"), /usage/],
    [java(PRINT_VALUES.replace("r.value()", "Integer.parseInt(r.value())")), /another format.*NumberFormat/],
    [fence("", SEND), /not marked as `java`/],
    [sh("kcat -b localhost:9092 -C -t t -o e@1582124859672"), /does not support/],
    [java("class Sender { RecordAccumulator accumulator; }"), /RecordAccumulator/],
    [java(`Thread.startVirtualThread(() -> { ${SEND} });`), /Java 21/],
  ]));

test("a mistake is neither prepared for nor skipped", () =>
  expectLast("failed", [
    [sh(tool("topics", "--create --topic orders"), tool("topics", "--describe --topic ordres")), /does not exist/],
    [CREATE + sh(tool("topics", "--delete --topic t")) + DESCRIBE, /does not exist/],
    [fence("json", MOVE.replace("2]", "2,]")) + REASSIGN, /JSON/],
    [sh("NAME = t", tool("topics", "--create --topic $NAME")), /NAME=t/],
    [sh(`${CONSUME} --value-deserializer org.apache.kafka.common.serialization.StringDeserialiser`), /no deserializer/],
    [java(`import org.apache.kafka.client.producer.ProducerRecord;\n${SEND}`), /did you mean/],
    [BEGIN, /without a successful `commitTransaction/],
    [CREATE + CREATE, /already exists/],
    [CREATE + produce("a") + sh(tool("topics", "--create --topic t --partitions 4")), /already exists/],
    [produce("a") + sh(`${TAIL} --max-messages 1`), /records that do not come/],
    [CREATE.replace("kafka-topics", "kafka-to\u00adpics"), /not found/],
    [CREATE.replace("kafka-topics", "kafka\u00adtopics"), /not found/],
    [CREATE.replace("kafka-topics", "kafka-to\u200bpics"), /U\+200B/],
    [sh(`echo a | docker exec kafka ${PRODUCE}`), /no -i/],
    [sh(`docker exec kafka ${PRODUCE}`, ">a"), /no -i/],
    [sh(`echo a | kubectl exec kafka-0 -- ${PRODUCE}`), /no -i/],
    [sh(`echo a | docker exec kafka bash -c '${PRODUCE}'`), /no -i/],
    [sh(`echo a | docker exec -it kafka ${PRODUCE}`), /Docker refuses/],
    [sh("B=localhost:9092 kafka-topics.sh --bootstrap-server $B --list"), /before it carries out the assignment/],
    [sh(tool("console-producer", "--topic t"), ">a", "kakfa-topics.sh --list"), /not found/],
    [sh(`$ ${tool("topics", "--list")}`, "kakfa-topics.sh --list"), /not found/],
    [CREATE + sh("kafka-dump-log.sh --files /tmp/kafka-logs/t-0"), /Ignoring unknown file/],
    [sh("kafka-dump-log.sh --files ''"), /usage/],
    [sh(tool("configs", "--describe --entity-type topics --entity-type clients")), /Only 'users' and 'clients'/],
    [sh(`echo {"id":1,"n":2} | ${tool("console-producer", "--topic t")}`), /braces outside quotes/],
    [sh(ACLS, tool("topics", "--lsit")), /lsit/],
    [sh("NAME=a", `docker exec -u $NAEM kafka ${tool("topics", "--list")}`), /variable/],
    [sh(`bash -c '${tool("topics", "--list")}' > $OUT`), /variable/],
    [sh("TOPIC=a", tool("topics", "--create --topic $TOPCI")), /variable/],
    [sh("kafka-topics.sh --zookeeper zk:2181 --list"), /--bootstrap-server \S+ --list$/],
    [java(SEND.replace(";", "") + SEND), /expected `;`/],
    [java('producer.send(new ProducerRecord<>("t", "v" + 1);'), /expected/],
    [java(SEND.replace("ProducerRecord", "ProducerRecrod")), /ProducerRecord/],
    [`<step-command>\n\n${sh(ACLS)}</step-command>`, /no authorizer/],
  ]));

test("a variable that does not reach its command fails, with that as its only note", async () => {
  const list = tool("topics", "--list --topic $T");
  const cases: [lines: string[], note: string][] = [
    [["T=x", `docker exec kafka bash -c '${list}'`], "not in the container"],
    [["T=x", `docker exec kafka bash -c 'echo $T | ${PRODUCE}'`], "not in the container"],
    [["export T=x", `docker exec kafka bash -c '${list}'`], "not in the container"],
    [["T=x", `bash -c '${list}'`], "export T"],
    [["T=x", `docker exec -e T kafka bash -c '${list}'`], "export T"],
    [["export T=x", `sudo bash -c '${list}'`], "`sudo` does not pass"],
    [["export T=x", `sudo docker exec -e T kafka bash -c '${list}'`], "`sudo` does not pass"],
    [[`docker exec -e T=x kafka ${list}`], "before it carries out the assignment"],
    [[`docker exec -e T=x kafka bash -c "${list}"`], "before it carries out the assignment"],
    [["(T=x)", list], "only in a subshell"],
    [["T=x | cat", list], "only in a subshell"],
    [["A=$(T=x; echo a)", list], "only in a subshell"],
    [["for T in x; do echo $T; done | cat", list], "only in a subshell"],
    [["docker exec kafka bash -c 'export T=x'", list], "only in a subshell"],
  ];
  const blocks = await lastBlocks(cases.map(([lines]) => sh(...lines)));

  expect(blocks).toMatchObject(
    cases.map(([, note]) => ({
      status: "failed",
      reasons: [expect.stringContaining("not set where it is used")],
      notes: [expect.stringContaining(note)],
    })),
  );
});

test("a container gets the input and the variables that its command passes", () =>
  expectLast("passed", [
    [sh(`echo a | docker exec -i kafka ${PRODUCE}`), /^/],
    [sh(`echo a | docker compose exec -T kafka ${PRODUCE}`), /^/],
    [sh(`docker exec kafka bash -c "echo a | ${PRODUCE}"`), /^/],
    [sh(`docker exec -it kafka ${PRODUCE}`, ">a"), /^/],
    [sh("T=x", `docker exec kafka bash -c "${tool("topics", "--create --topic $T")}"`), /Created topic x/],
    [sh("T=x", `docker exec -e T="$T" kafka bash -c '${tool("topics", "--create --topic $T")}'`), /Created topic x/],
    [sh("T=x", `docker exec kafka bash -c 'T=y; ${tool("topics", "--create --topic $T")}'`), /Created topic y/],
    [sh(`docker exec -e T=x kafka bash -c '${tool("topics", "--create --topic $T")}'`), /Created topic x/],
    [sh("T=x", "export T", `docker exec -e T kafka bash -c '${tool("topics", "--create --topic $T")}'`), /topic x/],
    [sh(`T=x bash -c '${tool("topics", "--create --topic $T")}'`), /Created topic x/],
    [sh("T=x", "(T=y)", tool("topics", "--create --topic $T")), /Created topic x/],
    [sh("for T in x; do echo $T; done > f", tool("topics", "--create --topic $T")), /Created topic x/],
    [sh("C=kafka", "F=f", "echo a > $F", `docker exec -i $C bash -c '${PRODUCE}' < $F`), /^/],
  ]));

test("a cluster with markup gets nothing, and passes with the markup that --update writes", async () => {
  const marked =
    sh(tool("topics", "--create --topic u --replication-factor 3"), `${CONSUME} --max-messages 1`) +
    prints("Created topic u.\nsample-1");
  const [failed] = await lastBlocks([marked]);
  expect(failed?.status).toBe("failed");

  const directory = newDirectory();
  writeFileSync(join(directory, "a.md"), marked);
  await steplog(directory, "check", "a.md", "--update");
  const updated = readFileSync(join(directory, "a.md"), "utf8");
  expect(updated).toContain(marked);
  await expectLast("passed", [[updated, /sample-1/]]);
});

test("html warns if every block is skipped", async () => {
  const directory = newDirectory();
  writeFileSync(join(directory, "a.md"), sh(ACLS));
  expect((await steplog(directory, "html", "a.md")).stderr).toContain("no block can run");
});

test("every start of a broker finds that broker stopped, and the cluster works afterwards", async () => {
  const start = (...ids: number[]) =>
    sh(ids.map((id) => `kafka-server-start.sh config/server-${id}.properties`).join("\n"));
  const end = REPLICATED + sh(tool("topics", "--describe --under-replicated-partitions"));
  const chapters = await allBlocks([start(0, 1, 2) + end, start(1) + start(2) + start(3) + end]);

  for (const blocks of chapters) {
    const notes = blocks.flatMap(({ notes }) => notes).filter((note) => note.startsWith("node"));
    expect(notes.sort()).toEqual([1, 2, 3].map((id) => `node ${id} is starting`));
    expect(blocks.slice(-2)).toMatchObject([{ output: ["Created topic t."] }, { status: "passed", output: [] }]);
  }
});

test("deleting a topic stops only the blocks that use it", async () => {
  // The first block's text contains the name `t`, although its topic is another one.
  const waiting = sh(tool("console-consumer", "--topic other --from-beginning --max-messages 1"));
  const writeOther = sh(`echo x | ${tool("console-producer", "--topic other")}`);
  const [[first] = []] = await allBlocks([waiting + DESCRIBE + CREATE + writeOther]);
  expect(first).toMatchObject({ status: "passed", output: expect.arrayContaining(["x"]) });
});
