// Kafka Connect in distributed mode copies a file through a topic, with an exactly-once source.
import assert from "node:assert/strict";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../support/processes.mjs";
import { java, mavenClassPath } from "../harness/java.ts";
import { Program, eventually } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import { type Target, withNodeKilled } from "../harness/target.ts";
import { freePort } from "../../support/free-port.ts";
import { createTopics, firstPartitionLeader, idOnFirstPartition, readValues } from "../harness/topics.ts";

async function startWorker(target: Target) {
  const host = `127.0.0.1:${await freePort()}`;
  const file = join(temporaryDirectory("connect"), "worker.properties");
  const properties = [
    `bootstrap.servers=${target.address}`,
    `group.id=${idOnFirstPartition("connect")}`,
    `listeners=http://${host}`,
    "exactly.once.source.support=enabled",
    "plugin.discovery=service_load",
    // By default a crashed worker's tasks are reassigned after five minutes.
    "scheduled.rebalance.max.delay.ms=0",
    ...["key", "value"].map((part) => `${part}.converter=org.apache.kafka.connect.storage.StringConverter`),
    ...["config", "offset", "status"].flatMap((store) => [
      `${store}.storage.topic=connect-${store}`,
      `${store}.storage.replication.factor=${target.nodes}`,
    ]),
  ];
  writeFileSync(file, properties.join("\n"));
  const program = new Program([
    ...java(mavenClassPath("connect"), "org.apache.kafka.connect.cli.ConnectDistributed"),
    file,
  ]);
  /** GET, or PUT with a body. Retries, because a worker rejects requests during a rebalance. */
  const request = (path: string, body?: object) =>
    eventually(async () => {
      program.assertRunning();
      const put = { method: "PUT", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
      const response = await fetch(`http://${host}${path}`, body && put);
      const text = await response.text();
      assert(response.ok, `${path}: ${text} ${program.log}`);
      return text;
    }, 1000);
  return { host, program, request };
}

export function connect(context: Context) {
  return context.withTarget(async (target) => {
    const check = (name: string, action: () => Promise<unknown>) => context.check("file source and sink", name, action);
    const directory = temporaryDirectory("connect");
    const source = join(directory, "source.txt");
    const sink = join(directory, "sink.txt");
    const lines: string[] = [];
    await createTopics(target, ["lines"]);
    const first = await startWorker(target);
    const second = await startWorker(target);
    const copiesMore = async () => {
      const more = Array.from({ length: 10 }, (_, index) => `line ${lines.length + index}`);
      lines.push(...more);
      appendFileSync(source, `${more.join("\n")}\n`);
      await eventually(async () => {
        assert.deepEqual(await readValues(target, "lines"), lines);
        // The sink is at-least-once.
        assert.deepEqual([...new Set(readFileSync(sink, "utf8").trim().split("\n"))], lines);
      }, 1000);
    };
    await check("two workers", () => Promise.all([first.request("/health"), second.request("/health")]));
    await check("copies", async () => {
      await first.request("/connectors/source/config", {
        "connector.class": "FileStreamSource",
        file: source,
        topic: "lines",
      });
      await second.request("/connectors/sink/config", {
        "connector.class": "FileStreamSink",
        file: sink,
        topics: "lines",
      });
      await copiesMore();
    });
    await check("broker killed", async () =>
      withNodeKilled(target, await firstPartitionLeader(target, "__consumer_offsets"), copiesMore),
    );
    await check("worker killed", async () => {
      const status = await first.request("/connectors/source/tasks/0/status");
      await (status.includes(first.host) ? first : second).program.stop("SIGKILL");
      await copiesMore();
    });
  });
}
