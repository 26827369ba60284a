// A cluster whose memory is full. Needs the built package in dist.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import kafkajs from "kafkajs";
import { createCluster } from "steplog";

const LIMIT = { "steplog.memory.max.bytes": 1_000_000 };
const large = Buffer.alloc(900_000);

test("at steplog.memory.max.bytes records are rejected until a topic is deleted, also after a restart", async (t) => {
  const cluster = await createCluster({ brokers: 2, config: LIMIT, topics: ["full", "other"] });
  t.after(() => cluster.close());
  for (const value of [large, large]) await cluster.produce("full", value);
  const rejection = { name: "PolicyViolationException", message: /steplog\.memory\.max\.bytes=1000000\. Delete a/ };
  await assert.rejects(cluster.produce("other", "x"), rejection);
  for (const broker of [1, 2]) await cluster.restart(broker);
  await assert.rejects(cluster.produce("other", "x"), rejection);
  assert.equal((await cluster.consume("full", { group: "g" })).length, 2);
  await cluster.deleteTopic("full");
  assert.equal((await cluster.produce("other", "x")).offset, 0);
});

test("a real client gets POLICY_VIOLATION, a warning says why, and the limit can be raised", async (t) => {
  const cluster = await createCluster({ config: LIMIT, topics: ["t"] });
  const kafka = new kafkajs.Kafka({ brokers: await cluster.listen(), logLevel: kafkajs.logLevel.NOTHING });
  const producer = kafka.producer();
  const admin = kafka.admin();
  t.after(() => Promise.all([producer.disconnect(), admin.disconnect()]).then(() => cluster.close()));
  const warn = t.mock.method(console, "warn", () => {});
  await Promise.all([producer.connect(), admin.connect()]);
  const send = () => producer.send({ topic: "t", messages: [{ value: large }] });
  await send().then(send);
  await assert.rejects(send(), { type: "POLICY_VIOLATION" });
  assert.match(String(warn.mock.calls[0]?.arguments[0]), /steplog\.memory\.max\.bytes=1000000/);

  const configEntries = [{ name: "steplog.memory.max.bytes", value: "-1" }];
  const resources = [{ type: kafkajs.ConfigResourceTypes.BROKER, name: "1", configEntries }];
  await admin.alterConfigs({ validateOnly: false, resources });
  await cluster.advance(1_000);
  assert.equal((await send())[0]?.baseOffset, "2");
});

/** Runs a module in a process whose WebAssembly memory ends at 128 MiB. Resolves to the lines that it prints. */
async function in128MiB(script: string): Promise<string[]> {
  const source = `import { createCluster } from "steplog"; const large = new Uint8Array(900_000); ${script}`;
  const args = ["--wasm-max-mem-pages=2048", "--input-type=module", "--eval", source];
  return (await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname })).stdout.trim().split("\n");
}

const FULL = /^PolicyViolationException: .* WebAssembly's memory, which has reached its limit of 12[78] MiB\. Delete/;

test("when WebAssembly's memory is full records are rejected, and the cluster keeps running", async () => {
  const [inTurn, atOnce, huge, ...rest] = await in128MiB(`
    const cluster = await createCluster({ brokers: 3, topics: ["t"] });
    let sent = 0;
    try { for (;; sent++) await cluster.produce("t", large); } catch (error) { console.log(String(error)); }
    const results = await Promise.allSettled(Array.from({ length: 200 }, () => cluster.produce("t", large)));
    // Another record may fit once the buffers of the last request are freed.
    const rejected = results.filter(({ reason }) => reason);
    sent += results.length - rejected.length;
    console.log([...new Set(rejected.map(({ reason }) => String(reason)))].join(" and "));
    await cluster.produce("t", new Uint8Array(200 << 20)).catch((error) => console.log(String(error)));
    console.log(sent > 10 && (await cluster.consume("t", { encoding: "bytes" })).length === sent);
    await cluster.deleteTopic("t");
    console.log((await cluster.produce("u", large)).offset);
    await cluster.close();
    console.log((await (await createCluster()).produce("t", large)).offset);`);
  for (const line of [inTurn, atOnce, huge]) assert.match(line ?? "", FULL);
  assert.deepEqual(rest, ["true", "0", "0"]);
});

test("an allocation that fails all the same ends the cluster with an error that names the memory", async () => {
  // Followers catch up whatever the limit.
  const [error, ...rest] = await in128MiB(`
    const cluster = await createCluster({ brokers: 3, topics: ["t"] });
    for (const broker of [2, 3]) await cluster.shutdown(broker);
    try { for (;;) await cluster.produce("t", large); } catch {}
    try {
      for (const broker of [2, 3]) await cluster.restart(broker);
      await cluster.advance(60_000);
    } catch (error) { console.log(error.message); }
    await cluster.close();
    console.log("closed");`);
  assert.match(error ?? "", /^the cluster has failed: WebAssembly's memory, .* is full/);
  assert.deepEqual(rest, ["closed"]);
});
