// Command-line tools beside Apache Kafka's: wall time from process start to exit, both against the same Kafka broker.
import assert from "node:assert/strict";
import { tool } from "../clients/harness/java.ts";
import { type Command, run } from "../clients/harness/program.ts";
import { TARGETS } from "../clients/harness/targets.ts";
import type { Row } from "./table.ts";
import { type Options, type Pair, mapPair, median } from "./workload.ts";

async function listTime(command: Command) {
  const started = performance.now();
  assert.deepEqual(await run(command), ["orders"]);
  return performance.now() - started;
}

export async function toolRows({ binary, runs }: Options): Promise<Row[]> {
  const broker = await TARGETS.kafka(binary);
  const topics = [binary, "topics", "--bootstrap-server", broker.address];
  await run([...topics, "--create", "--topic", "orders"]);
  const commands = { ours: [...topics, "--list"], theirs: tool(broker, "topics", "--list") };
  await mapPair(commands, listTime);
  const times: Pair<number>[] = [];
  while (times.length < runs) times.push(await mapPair(commands, listTime));
  await broker.close();
  const ours = median(times.map(({ ours }) => ours));
  const theirs = median(times.map(({ theirs }) => theirs));
  return [{ what: "`topics --list`", ours, theirs, unit: "ms" }];
}
