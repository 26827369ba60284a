// Findings that depend on how librdkafka and Kafka Streams leave a group.
import assert from "node:assert/strict";
import type { Cluster } from "steplog";
import { temporaryDirectory } from "../../support/processes.mjs";
import { compile, java, mavenClassPath } from "../harness/java.ts";
import { Program, eventually, killPrograms, run } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import { APPLICATIONS } from "./injected-errors.ts";

/** The kind of each finding of a scenario, whose topic `lines` has one record. */
async function findingsOf(scenario: (cluster: Cluster, address: string) => Promise<void>) {
  // Other suites need no npm package.
  const { createCluster } = await import("steplog");
  const cluster = await createCluster({ record: true, topics: ["lines", "counts"] });
  try {
    await cluster.produce("lines", "word");
    await scenario(cluster, String(await cluster.listen()));
    return (await cluster.findings()).map(({ kind }) => kind);
  } finally {
    killPrograms();
    await cluster.close();
  }
}

async function commitLate(_: Cluster, address: string) {
  assert.match(
    String(await run([...APPLICATIONS["confluent-kafka"](), address], ["commit-late lines"])),
    /UNKNOWN_MEMBER_ID/,
  );
}

const stopStreams = (signal: NodeJS.Signals) => async (cluster: Cluster, address: string) => {
  const command = java(compile("streams", mavenClassPath("streams")), "WordCount");
  const streams = new Program([...command, address, "counter", temporaryDirectory("streams")]);
  await eventually(async () => assert.equal((await cluster.committedOffsets("counter")).length, 2));
  await streams.stop(signal);
  await eventually(async () => {
    await cluster.advance(5_000);
    assert.deepEqual((await cluster.describeGroup("counter")).members, []);
  });
};

export async function findings(context: Context) {
  for (const [name, scenario, expected] of [
    ["librdkafka commits after it has left", commitLate, ["fetched-again"]],
    ["Kafka Streams closes", stopStreams("SIGTERM"), []],
    ["Kafka Streams is killed", stopStreams("SIGKILL"), ["member-timed-out"]],
  ] as const)
    await context.check(name, "findings", async () => assert.deepEqual(await findingsOf(scenario), expected));
}
