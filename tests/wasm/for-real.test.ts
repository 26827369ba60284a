// The steps of "Run for real" reach only the cluster on localhost, and send the records that the page sends.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import * as engine from "../../www/pkg/steplog.js";
import { bashCommands } from "../../www/src/chapter/for-real/bash-commands.js";
import { localFiles } from "../../www/src/chapter/for-real/local-java.js";
import { loadEngine } from "../../www/src/engine/node.js";
import { tool } from "../support/chapters.js";
import { temporaryDirectory } from "../support/processes.mjs";

loadEngine();

const LIST = tool("topics", "--list");
const PRODUCE = tool("console-producer", "--topic kafka-news --sync");
const CONSUME = tool("console-consumer", "--topic t");
const remote = (command: string): string => command.replace("localhost:9092", "depot7:29092");

test("a transcript becomes commands for bash", () => {
  const cases: [string, string[]][] = [
    [`[ops@node1 kafka]$ bin/${LIST}\norders`, [LIST]],
    ["docker exec -it kafka-one kafka-topics --bootstrap-server a:1,b:2 --list", [LIST]],
    [`docker exec kafka ${PRODUCE}`, [PRODUCE]],
    [String.raw`C:\kafka> bin\windows\kafka-topics.bat --bootstrap-server "$BROKER" --list`, [LIST]],
    ["kafka-topics.bat ^\n--bootstrap-server a:1 --list", [LIST.replace(" ", " \\\n")]],
    ["$ kafka-topics.sh \\\n> --bootstrap-server a:1 --list", [LIST.replace(" ", " \\\n ")]],
    ["kafka-run-class.sh kafka.admin.TopicCommand –bootstrap-server <broker> --list // it's", [`${LIST} # it's`]],
    [`${PRODUCE}\n>$HOME\n>EOF\n^C`, [`${PRODUCE} <<'EOF_'\n$HOME\nEOF\nEOF_`]],
    [`${PRODUCE}\n${CONSUME}\nreboot\nit's late\n${LIST}`, [PRODUCE, CONSUME, LIST]],
    [`# ${CONSUME}\nmkdir out`, [`# ${CONSUME}\nmkdir out`]],
    ["kcat -b $B -L -t $TOPIC", ['kcat -b localhost:9092 -L -t "$TOPIC"']],
    [`echo a:9092 | /opt/kafka/bin/${PRODUCE}`, [`echo a:9092 | ${PRODUCE}`]],
    ["bin/kafka-server-stop.sh\ndocker kill kafka", ["# bin/kafka-server-stop.sh\n# docker kill kafka"]],
  ];
  for (const [text, commands] of cases) assert.deepEqual(bashCommands(engine, text).commands, commands);
});

/** Runs a block's steps in bash. Each tool is a script that prints its arguments, and a producer also its input. */
function calls(block: string): string {
  const directory = temporaryDirectory();
  const printArguments = '#!/bin/sh\necho "${0##*/} $*"\n';
  for (const name of ["kafka-topics.sh", "kafka-producer-perf-test.sh", "kcat"])
    writeFileSync(join(directory, name), printArguments, { mode: 0o755 });
  writeFileSync(join(directory, "kafka-console-producer.sh"), `${printArguments}cat\n`, { mode: 0o755 });

  const script = bashCommands(engine, block).commands.join("\n");
  const env = { PATH: `${directory}:/usr/bin:/bin` };
  return execFileSync("bash", ["--norc", "-ec", script], {
    cwd: directory,
    env,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  }).trimEnd();
}

const needsBash = { skip: process.platform === "win32" };

test("every tool gets the local address, however the text gives its own", needsBash, () => {
  const cases: [string, string][] = [
    [`B=depot7:9092\nkafka-topics.sh --bootstrap-server $B --list`, LIST],
    [`for b in depot7:1 depot8:1; do\n  kafka-topics.sh --bootstrap-server $b --list\ndone`, `${LIST}\n${LIST}`],
    [`false || (${remote(LIST)})`, LIST],
    [`echo "$(${remote(LIST)})" \`${remote(LIST)}\``, `${LIST} ${LIST}`],
    [`docker exec $(docker ps -q) bash -c 'echo a; /opt/kafka/bin/${remote(LIST)}'`, `a\n${LIST}`],
    [`sudo "$KAFKA_HOME/bin/kafka-topics.sh" --bootstrap-server "$(docker port kafka)" --list`, LIST],
    ["kafka-topics.sh --list --boot=depot7:1", "kafka-topics.sh --list --boot=localhost:9092"],
    ["docker run edenhill/kcat:1.7.1 -Lbdepot7", "kcat -Lblocalhost:9092"],
    ["kcat -F kcat.conf -L", "kcat -b localhost:9092 -F kcat.conf -L"],
    [
      "kafka-producer-perf-test.sh --command-config my.properties",
      tool("producer-perf-test", "--command-config my.properties"),
    ],
    [
      "kafka-producer-perf-test.sh --producer-props acks=1 bootstrap.servers=depot7:1",
      tool("producer-perf-test", "--producer-props acks=1 bootstrap.servers=localhost:9092"),
    ],
  ];
  for (const [block, expected] of cases) assert.equal(calls(block), expected, block);
});

test("records stay as they are written", needsBash, () => {
  const producer = remote(PRODUCE);
  for (const record of ["bootstrap.servers=db-7:9092", '{"cmd":"(kafka-topics --list)"}', "a <<b ^", "订单 –x"]) {
    const blocks = [
      `echo '${record}' | ${producer}`,
      `cat <<EOF | docker exec -i kafka ${producer}\n${record}\nEOF`,
      `cat <<EOF | ${producer}\n> ${record}\n> EOF`,
      `${producer} <<< '${record}'`,
    ];
    for (const block of blocks) assert.equal(calls(block), `${PRODUCE}\n${record}`, block);
  }

  assert.equal(calls(`$ ${producer} <<EOF\n> quoted\n\n--flag\nEOF`), `${PRODUCE}\n> quoted\n\n--flag`);
  assert.equal(calls(`${producer} # it's typed\na\n> b`), `${PRODUCE}\na\n> b`);
  const key = "-P -t t -k bootstrap.servers=db-7:9092 -H -bdb-7";
  assert.equal(calls(`echo a | kcat -b depot7 ${key}`), `kcat -b localhost:9092 ${key}`);
});

test("a line that might reach another cluster is commented out, with a remark", () => {
  const blocks = [
    "kafka-topics.sh $OPTIONS --list",
    "$TOPICS --list",
    "kafka-topics.sh --command-config my.properties --list",
    "kafka-cluster.sh cluster-id --bootstrap-controller depot7:9093",
    "kcat -b localhost -L $OPTIONS",
    `ssh depot7 ${LIST}`,
    `echo '${remote(LIST)}' | bash`,
    `bash -c "${remote(LIST)} --topic \\"t\\""`,
    `cat <<EOF\n$(${remote(LIST)})\nEOF`,
    `while true; do\n  ${remote(LIST)}\ndone`,
    `${LIST} && java -jar shop.jar`,
    "./sort.sh",
    "echo > /dev/tcp/depot7/9092",
  ];
  for (const block of blocks) {
    const expected = { commands: [block.replaceAll(/^/gm, "# ")], remarks: ["mayReachOthers"] };
    assert.deepEqual(bashCommands(engine, block), expected);
  }
});

test("a container's script does not move to the reader's machine if it changes files", () => {
  for (const script of [`${LIST}; rm -r /var/lib/kafka`, `${LIST} > /etc/topics`])
    assert.deepEqual(bashCommands(engine, `docker exec kafka sh -c '${script}'`).remarks, ["managesBrokers"]);
});

const localJava = (code: string): string | undefined =>
  localFiles(engine, [{ name: "A.java", text: `class A { void f() { ${code} } }` }])?.[0]?.text;

test("each Java client gets its settings through the local cluster's class, and no string changes", () => {
  const clients = [
    "new KafkaProducer<>(@)",
    "new org.apache.kafka.clients.consumer.KafkaConsumer<String, List<byte[]>>(@, a, b)",
    "new KafkaShareConsumer(@) {}",
    "Admin.create(@)",
    "AdminClient.create(@)",
  ];
  const settings = 'new HashMap<String, Object>(Map.of("bootstrap.servers", args[0]))';
  const code = (argument: string): string =>
    `${clients.join("; ").replaceAll("@", argument)}; send("db-7:9092", "new KafkaProducer<>(p)");`;
  assert.ok(localJava(code(settings))?.includes(code(`forreal.LocalCluster.settings(${settings})`)));
});

test("a Java program is left out if a client could keep its own address", () => {
  const programs = [
    "open(KafkaProducer::new);",
    "open(KafkaConsumer<String, String>::new);",
    "open(Admin::create);",
    "class Own extends KafkaProducer<String, String> {}",
    "KafkaProducer.class.getConstructor(Map.class).newInstance(settings);",
  ];
  for (const code of programs) assert.equal(localJava(code), undefined, code);
});
