// Runs Apache Kafka 4.3.0's own tools on three brokers and a controller, while brokers crash and restart. They must
// print the same on our cluster as on Kafka's: `tests/oracle/facts/cluster-tools.json`, written by
//   node tests/clients/cluster-tools.mjs --record
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { root } from "../../www/scripts/root.mjs";
import { startCluster, startKafkaCluster, temporaryDirectory } from "../support/processes.mjs";
import { runTool } from "./tools.mjs";

const FACTS = join(root, "tests/oracle/facts/cluster-tools.json");
const SETTINGS = {
  "broker.heartbeat.interval.ms": 500,
  "broker.session.timeout.ms": 3000,
  // Otherwise leadership could move back to the preferred replica at any time.
  "auto.leader.rebalance.enable": false,
};
const IN_SYNC_MS_MAX = 60_000;

/** Values that differ between runs: ids, addresses, directories, times, and the metadata log's end offset. */
const VARYING = [
  [/^\tat .*\n/gm, ""],
  [/^\[[-\d]+ [:,\d]+\] /gm, ""],
  [/(TopicId|ClusterId):(\s+)\S+/g, "$1:$2…"],
  [/127\.0\.0\.1:\d+/g, "127.0.0.1:…"],
  [/"(logDir|directoryId)":( ?)"[^"]*"/g, '"$1":$2"…"'],
  [/"log_dirs":\[[^\]]*\]/g, '"log_dirs":[…]'],
  [/(LeaderEpoch|HighWatermark|MaxFollowerLag|MaxFollowerLagTimeMs):(\s+)-?\d+/g, "$1:$2…"],
  [/^(\d+) +\t\S+ *\t.*\t(Leader|Follower|Observer)\s*$/gm, "$1 … $2"],
];

/** A quorum's observers are listed in any order. */
const sorted = (lines) => lines.toSorted();
const observersSorted = (lines) =>
  lines.map((line) =>
    line.replace(
      /(CurrentObservers: +\[)(.*)\]/,
      (_, name, list) =>
        `${name}${list
          .split(/, (?=\{)/)
          .toSorted()
          .join(", ")}]`,
    ),
  );

async function* steps({ address, ask }) {
  const at = ["--bootstrap-server", address];
  const told = (name, args) => {
    // kafka-cluster requires its subcommand first.
    const { status, stdout, stderr } = runTool(name, name === "cluster" ? [...args, ...at] : [...at, ...args]);
    const text = `${stdout}${stderr}`.trimEnd() + (status === 0 ? "" : `\n[exit ${status}]`);
    return VARYING.reduce((text, [pattern, instead]) => text.replaceAll(pattern, instead), text).split("\n");
  };
  const step = (what, name, ...args) => ({ what, printed: told(name, args) });
  const describe = (what, ...args) => step(what, "topics", "--describe", ...args);
  const partitions = () => {
    const { stdout } = spawnSync("kcat", ["-b", address, "-L", "-t", "orders", "-J"], { encoding: "utf8" });
    return JSON.parse(stdout || '{"topics": [{"partitions": []}]}').topics[0].partitions;
  };
  /** Waits until exactly these brokers are in sync, in every partition that they have a replica of. */
  const inSync = async (...brokers) => {
    const holds = ({ replicas, isrs, leader }) =>
      leader > 0 &&
      replicas.every(({ id }) => isrs.some((isr) => isr.id === id) === brokers.includes(id)) &&
      brokers.includes(leader);
    const deadline = Date.now() + IN_SYNC_MS_MAX;
    for (let found = partitions(); found.length === 0 || !found.every(holds); found = partitions()) {
      if (Date.now() > deadline) throw new Error(`in sync are not ${brokers.join(", ")}: ${JSON.stringify(found)}`);
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  };
  const orders = ["--topic", "orders"];
  const first = [...orders, "--partition", "0"];
  const file = (name, content) => {
    const path = join(directory, name);
    writeFileSync(path, JSON.stringify(content));
    return path;
  };
  const directory = temporaryDirectory("cluster-tools");

  yield step(
    "topics --create with an assignment",
    "topics",
    ...["--create", ...orders, "--replica-assignment", "1:2:3,2:3:1,3:1:2", "--config", "min.insync.replicas=2"],
  );
  await inSync(1, 2, 3);
  for (const partition of [0, 1, 2])
    spawnSync("kcat", ["-b", address, "-P", "-t", "orders", "-p", String(partition)], { input: "hello\n" });
  yield describe("topics --describe", ...orders);
  yield step(
    "topics --create with more replicas than brokers",
    "topics",
    ...["--create", "--topic", "wide", "--partitions", "1", "--replication-factor", "4"],
  );
  yield step("log-dirs", "log-dirs", "--describe", "--topic-list", "orders");
  const quorum = (what, inOrder) => {
    const { printed } = step(what, "metadata-quorum", "describe", what);
    return { what: `metadata-quorum ${what}`, printed: inOrder(printed) };
  };
  yield quorum("--status", observersSorted);
  yield quorum("--replication", sorted);

  await ask("kill 1");
  await inSync(2, 3);
  yield describe("one broker dead: topics --describe", ...orders);
  yield describe("one broker dead: --under-replicated-partitions", "--under-replicated-partitions");
  yield describe("one broker dead: --at-min-isr-partitions", "--at-min-isr-partitions");
  yield step(
    "leader-election, the preferred leader is dead",
    "leader-election",
    "--election-type",
    "PREFERRED",
    ...first,
  );
  await ask("kill 2");
  await inSync(3);
  yield describe("two brokers dead: topics --describe", ...orders);
  yield describe("two brokers dead: --under-min-isr-partitions", "--under-min-isr-partitions");
  await ask("start 2");
  await inSync(2, 3);
  await ask("start 1");
  await inSync(1, 2, 3);
  yield describe("all are back: topics --describe", ...orders);
  yield describe("all are back: --under-replicated-partitions", "--under-replicated-partitions");
  yield step("leader-election", "leader-election", "--election-type", "PREFERRED", ...first);
  yield step("leader-election again", "leader-election", "--election-type", "PREFERRED", ...first);

  const assignment = ["--replica-assignment", "1:2:3,2:3:1,3:1:2,1:3:2"];
  yield step("topics --alter with an assignment", "topics", "--alter", ...orders, "--partitions", "4", ...assignment);
  await inSync(1, 2, 3);
  yield describe("a new partition: topics --describe", ...orders);

  const moved = { version: 1, partitions: [{ topic: "orders", partition: 0, replicas: [3, 2] }] };
  const plan = ["--reassignment-json-file", file("move.json", moved)];
  yield step("reassign-partitions --execute", "reassign-partitions", "--execute", ...plan);
  const deadline = Date.now() + IN_SYNC_MS_MAX;
  while (partitions()[0].replicas.length !== 2 && Date.now() < deadline)
    await new Promise((resolve) => setTimeout(resolve, 200));
  yield step("reassign-partitions --verify", "reassign-partitions", "--verify", ...plan);
  yield step("reassign-partitions --list", "reassign-partitions", "--list");
  yield describe("reassigned: topics --describe", ...orders);
  yield step(
    "topics --create with one replica",
    "topics",
    ...["--create", "--topic", "audit", "--replica-assignment", "1"],
  );
  yield step(
    "reassign-partitions --generate",
    "reassign-partitions",
    ...["--generate", "--topics-to-move-json-file", file("topics.json", { version: 1, topics: [{ topic: "audit" }] })],
    ...["--broker-list", "3"],
  );

  const every = ["--entity-type", "brokers", "--entity-default"];
  const second = ["--entity-type", "brokers", "--entity-name", "2"];
  yield step("configs --alter, topic", "configs", "--alter", ...orders, "--add-config", "retention.ms=1000000");
  yield step(
    "configs --alter, all brokers",
    "configs",
    "--alter",
    ...every,
    "--add-config",
    "log.retention.ms=2000000",
  );
  // Before one broker's config is changed, since any broker may handle this request.
  yield step("configs --describe, topic", "configs", "--describe", ...orders);
  yield step(
    "configs --alter, one broker",
    "configs",
    "--alter",
    ...second,
    "--add-config",
    "log.retention.ms=3000000",
  );
  yield step("configs --describe, all brokers", "configs", "--describe", ...every);
  yield step("configs --describe, one broker", "configs", "--describe", ...second);
  const until = { version: 1, partitions: [{ topic: "orders", partition: 1, offset: 1 }] };
  yield step("delete-records", "delete-records", "--offset-json-file", file("delete.json", until));
  await ask("stop 3");
  await inSync(1, 2);
  yield describe("a controlled shutdown: topics --describe", ...orders);
  yield step("cluster unregister", "cluster", "unregister", "--id", "3");
  yield step("topics --delete", "topics", "--delete", ...orders);
  yield step("topics --list", "topics", "--list");
}

/** Runs the steps on a steplog cluster, and yields rows like those of `toolRows`. */
export async function* clusterToolRows(binary) {
  const recorded = new Map(JSON.parse(readFileSync(FACTS, "utf8")).steps.map(({ what, printed }) => [what, printed]));
  const directory = join(temporaryDirectory("cluster-tools"), "cluster");
  const cluster = await startCluster({ binary, directory, settings: SETTINGS, args: ["--controllers", "1"] });
  try {
    for await (const { what, printed } of steps(cluster)) {
      const wanted = recorded.get(what);
      const differs = printed.findIndex((line, at) => line !== wanted[at]);
      const same = printed.length === wanted.length && differs < 0;
      const at = differs < 0 ? Math.min(printed.length, wanted.length) : differs;
      yield same
        ? { what }
        : { what, error: `line ${at + 1} is ${JSON.stringify(printed[at])}, Kafka's ${JSON.stringify(wanted[at])}` };
      recorded.delete(what);
    }
  } catch (error) {
    yield { what: "to its end", error: error.message };
  }
  await cluster.stop();
}

if (process.argv[1] === fileURLToPath(import.meta.url) && process.argv[2] === "--record") {
  const cluster = startKafkaCluster({ controller: true, settings: SETTINGS });
  const recorded = [];
  for await (const step of steps(cluster)) {
    console.log(`── ${step.what}\n${step.printed.join("\n")}`);
    recorded.push(step);
  }
  await cluster.stop();
  const source = "tests/clients/cluster-tools.mjs on three brokers and a controller of Apache Kafka 4.3.0";
  writeFileSync(FACTS, `${JSON.stringify({ source, steps: recorded }, null, 2)}\n`);
}
