// Committed, aborted and open transactions, and the offsets in them, survive a crash and a shutdown.
import assert from "node:assert/strict";
import { compile, java, kafkaClassPath } from "../harness/java.ts";
import { Program, eventually, run } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import type { Target } from "../harness/target.ts";
import { committedOffsets, createTopics, firstPartitionLeader, kcat } from "../harness/topics.ts";

const TOPIC = "payments";
const GROUP = "billing";

/** Waits until `read_committed` returns these offsets and the group has this committed offset. */
function expect(target: Target, visible: number[], committed: number) {
  const read = kcat(target, "-C", "-t", TOPIC, "-e", "-q", "-f", "%o\\n", "-X", "isolation.level=read_committed");
  return eventually(async () => {
    assert.deepEqual((await run(read)).map(Number), visible);
    assert.deepEqual(await committedOffsets(target, GROUP, TOPIC), [committed]);
  }, 1000);
}

export function restarts(context: Context) {
  const command = java(compile("java", kafkaClassPath()), "Transactions");
  return context.withTarget(async (target) => {
    const check = (name: string, action: () => Promise<unknown>) => context.check("transactions", name, action);
    await createTopics(target, [TOPIC]);
    const producer = new Program([...command, target.address, TOPIC, GROUP]);
    /** A number begins a transaction with two records and that offset for the group. */
    const send = async (...commands: (number | "commit" | "abort")[]) => {
      for (const command of commands) assert.equal(await producer.request(String(command)), "ok");
    };
    const restart = async (how: "kill" | "stop") => {
      const node = await firstPartitionLeader(target, TOPIC);
      await target.control(how, node);
      await target.control("start", node);
    };
    await check("after a crash", async () => {
      await send(1, "commit", 2, "abort", 3, "commit", 4);
      await restart("kill");
      await expect(target, [0, 1, 6, 7], 3);
      await send("commit");
      await expect(target, [0, 1, 6, 7, 9, 10], 4);
    });
    await check("after a shutdown", async () => {
      await send(5, "abort", 6);
      await restart("stop");
      await expect(target, [0, 1, 6, 7, 9, 10], 4);
      await send("commit");
      await expect(target, [0, 1, 6, 7, 9, 10, 15, 16], 6);
    });
  });
}
