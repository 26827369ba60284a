// What a new user tries first: Apache Kafka's quickstart, a plain assign(), and zstd on ordinary JSON.
import assert from "node:assert/strict";
import { join } from "node:path";
import { tool } from "../harness/java.ts";
import { type Command, run } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import type { Target } from "../harness/target.ts";
import { kcat, readValues } from "../harness/topics.ts";
import { pythonWith } from "../installed.mjs";

const ORDERS = Array.from({ length: 300 }, (_, index) =>
  JSON.stringify({ id: index + 1, status: "paid", currency: "EUR" }),
);
/** One large, highly compressible record, then many small ones. */
const JSON_LINES = [ORDERS.join(","), ...ORDERS];

async function kafkaQuickstart(target: Target) {
  const topic = ["--topic", "quickstart-events"];
  const events = ["This is my first event", "This is my second event"];
  assert.deepEqual(await run(tool(target, "topics", "--create", ...topic)), ["Created topic quickstart-events."]);
  assert.match(String(await run(tool(target, "topics", "--describe", ...topic))), /PartitionCount: 1\b.*Leader: \d/);
  await run(tool(target, "console-producer", ...topic), events);
  assert.deepEqual(
    await run(tool(target, "console-consumer", ...topic, "--from-beginning", "--max-messages", "2")),
    events,
  );
}

export function quickstart(context: Context) {
  return context.withTarget(async (target) => {
    const check = (name: string, action: () => Promise<void>) => context.check(name, "result", action);
    const assign = [pythonWith("confluent-kafka"), join(import.meta.dirname, "../python/assign.py"), target.address];
    const confluent = async (codec: string) =>
      assert.deepEqual(await run([...assign, `assign-${codec}`, codec], JSON_LINES), JSON_LINES);
    const roundTrip = async (producer: Command, topic: string) => {
      await run([...producer, topic], JSON_LINES);
      const values = await readValues(target, topic);
      assert.deepEqual(values, JSON_LINES, `the ${values.length} records read differ from those sent`);
    };
    await check("confluent-kafka assign()", () => confluent("none"));
    await check("Kafka's quickstart", () => kafkaQuickstart(target));
    await check("zstd JSON, confluent-kafka", () => confluent("zstd"));
    await check("zstd JSON, kcat", () => roundTrip(kcat(target, "-P", "-z", "zstd", "-t"), "kcat"));
    await check("zstd JSON, Java", () =>
      roundTrip(tool(target, "console-producer", "--compression-codec", "zstd", "--topic"), "java"),
    );
  });
}
