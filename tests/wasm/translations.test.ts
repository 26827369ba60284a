// The engine's messages in Chinese. The build checks the catalogs, but not that no English gets past them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import * as engine from "../../www/pkg/steplog.js";
import { root } from "../../www/scripts/root.mjs";
import { loadEngine } from "../../www/src/engine/node.js";
import { messageOf } from "../../www/src/messages/error-message.js";

const read = (path: string): string => readFileSync(join(root, path), "utf8");

loadEngine();

test("an error of the engine has both languages, and names stay as they are", () => {
  const file = `[[client]]\nname = "client"\nkind = "admin"\nprogram = "wait for clint"`;
  assert.throws(
    () => engine.compileCatalog({ experiments: [], files: [["a", "a.toml", file]] }),
    (error) => {
      assert.match(messageOf(error), /^a.toml:4:\d+: there is no client `clint` \(did you mean `client`\?\)$/);
      assert.match(messageOf(error, "zh"), /^a.toml:4:\d+: 没有名为 `clint` 的客户端（是不是 `client`？）$/);
      return true;
    },
  );
});

const DAMAGES: ((line: string) => string)[] = [
  () => "",
  (line) => line.replace(/[a-z]/, "zz"),
  (line) => line.replace(/[a-z]+(?=\W*$)/, "zz"),
  (line) => line.replace(/=.*/, "= 3"),
  (line) => line.replace(/=.*/, '= "3"'),
  (line) => line.replace(/=.*/, "= [[3]]"),
  (line) => line.replace(/\(.*/, "("),
  (line) => line.replace(/[,:"]/, ""),
  (line) => line.replace(",", "，"),
  (line) => line.slice(0, -1),
  (line) => `   ${line}`,
  (line) => `${line}\n${line}`,
];

const FILES = [
  "crate/src/native/cli/new/zh.toml",
  "tests/java/every-statement.toml",
  "book/experiments/challenge-6-loss-with-acks-1/experiment.toml",
  "book/experiments/acks-and-failover/experiment.toml",
];

/** Kafka's messages start with a capital letter. Lists of keys and statements have commas. */
function isEnglish(message: string): boolean {
  const own = message.replace(/`[^`]*`|"[^"]*"|(^|: |：)[A-Z].*|[\w ]+(, [\w. -]+){2,}/gs, "");
  return /\b[a-z]+ [a-z]+ [a-z]+\b/.test(own) || (own === message && !/\p{sc=Han}/u.test(own));
}

test("every error in a damaged file has a translation", () => {
  const messages = new Set<string>();
  for (const lines of FILES.map((file) => read(file).split("\n")))
    for (const [index, line] of lines.entries())
      for (const damaged of new Set(DAMAGES.map((damage) => damage(line)).filter((text) => text.trim() !== line)))
        for (const { text } of engine.diagnose(lines.with(index, damaged).join("\n"))) messages.add(text.zh);
  assert.ok(messages.size > 300, `only ${messages.size} messages`);
  assert.deepEqual([...messages].filter(isEnglish), []);
});

test("the console's help and hints have a translation", () => {
  const session = new engine.Session(readFileSync(join(root, "www/public/experiments/playground.bin")), undefined, {});
  const absent = [...read("crate/src/kafka/tools/absent.rs").matchAll(/^ {4}\("([a-z\d-]+)", /gm)].map(
    ([, name]) => name,
  );
  const lines =
    `help; echo $X; cd nowhere; cat /a/meta.properties; tail -f a; tail server.log; seq 1000000; sort; cp; sleep x
    echo a | awk; echo a | head -z; tar x; zkServer.sh; nc; watch kafka-topics; kill 1; kill -1 1; docker x; docker exec a sh
    docker exec kafka2 sh; exit; kafka-server-stop; kafka-server-start a; rm /tmp/kafka-logs; echo > server.properties; x
    kafka-dump-log --files a.log; kafka-topics --create --topic <t> --replication-factor 9; kafka-topics --alter --topic u --config a=b
    kafka-producer-perf-test --bootstrap-server a:1 --topic p --num-records 9999 --record-size 1 --throughput -1 --print-metrics &
    kafka-consumer-groups --describe --group biling; kafka-share-groups --describe --group billing; zkCli.sh
    echo linger.sm=1 > c; kafka-topics --bootstrap-server a:1 --list --command-config c; kafka-console-producer --property parse.key=1
    while true; do echo a; done
    echo $((1))
    echo && ;
    # kafka-topics --list`.split("\n");
  let us = 0;
  for (const line of ["", ...lines, ...absent]) {
    if (line) session.apply({ kind: "console", terminal: 0, line });
    session.runUntil((us += 1_000_000));
    while (!session.work(1000).done);
    session.seek(us);
  }
  const hints = session
    .terminal(0)
    .lines.flatMap(({ kind, text, message }) => (kind === "hint" ? (message?.zh ?? text) : []));
  assert.ok(hints.length > 100, `only ${hints.length} hints`);
  const isProse = (hint: string): boolean =>
    /[a-z]+ [a-z]+ [a-z]+|^[^\p{sc=Han}]*\w[^\p{sc=Han}]*$/u.test(hint.replace(/`[^`]*`/g, ""));
  assert.deepEqual(hints.filter(isProse), []);
});
