// kcat's transactional mode, and kafka-transactions on a transaction that kcat leaves open.
import assert from "node:assert/strict";
import { tool } from "../harness/java.ts";
import { Program, eventually, run } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import { createTopics, kcat, produce, readValues } from "../harness/topics.ts";

const TOPIC = "payments";
const PARTITION = ["--topic", TOPIC, "--partition", "0"];

export function transactionTools(context: Context) {
  return context.withTarget(async (target) => {
    const producer = (id: string) =>
      kcat(
        target,
        "-P",
        "-t",
        TOPIC,
        "-X",
        `transactional.id=${id}`,
        "-X",
        "transaction.timeout.ms=900000",
        "-m",
        "60",
      );
    const visible = (values: string[]) =>
      eventually(async () => assert.deepEqual(await readValues(target, TOPIC), values));
    /** Leaves a transaction open, with a plain record behind it. */
    const crash = async (id: string) => {
      const program = new Program(producer(id));
      // kcat reads stdin in blocks, so the first line is only sent once more follows.
      program.write([id, "x".repeat(5000)]);
      await eventually(async () => assert((await readValues(target, TOPIC, "read_uncommitted")).includes(id)));
      await program.stop("SIGKILL");
      await produce(target, TOPIC, 0, [`after ${id}`]);
    };
    const check = (command: string, args: string[], verify: (output: string) => unknown) =>
      context.check("kafka-transactions", command, async () => {
        const lines = await run(tool(target, "transactions", command, ...args));
        await verify(
          lines
            .slice(1)
            .map((line) => line.trim().replace(/\s+/g, " "))
            .sort()
            .join("\n"),
        );
      });

    await createTopics(target, [TOPIC]);
    await context.check("kcat", "commits", () => run(producer("done"), ["a"]).then(() => visible(["a"])));
    await context.check("kcat", "crashes", () => crash("open").then(() => visible(["a"])));
    await check("list", [], (rows) => assert.match(rows, /^done \d \d+ CompleteCommit\nopen \d \d+ Ongoing$/));
    await check("describe", ["--transactional-id", "open"], (rows) =>
      assert.match(rows, /^\d open \d+ 0 Ongoing 900000 \d+ \d+ payments-0$/),
    );
    await check("describe-producers", PARTITION, (rows) => assert.match(rows, /^\d+ 0 -1 \d \d+ 2$/m));
    await check("find-hanging", [...PARTITION, "--max-transaction-timeout", "0"], (rows) => assert.equal(rows, ""));
    await check("abort", [...PARTITION, "--start-offset", "2"], () => visible(["a", "after open"]));
    await crash("stuck");
    await check("forceTerminateTransaction", ["--transactionalId", "stuck"], () =>
      visible(["a", "after open", "after stuck"]),
    );
  });
}
