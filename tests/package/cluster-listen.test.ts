// `cluster.listen()` with real sockets and clients. Needs the built package in dist.
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { test, type TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import kafkajs from "kafkajs";
import { type ClusterOptions, createCluster } from "steplog";
import { isLinux, loopbackHosts } from "../support/platform.mjs";

const run = promisify(execFile);

async function listening(t: TestContext, options?: ClusterOptions) {
  const cluster = await createCluster(options);
  t.after(() => cluster.close());
  return { cluster, brokers: await cluster.listen() };
}

async function open(address = "", host = "127.0.0.1"): Promise<Socket> {
  const socket = connect(Number(address.split(":")[1]), host);
  await once(socket, "connect");
  return socket;
}

/** Sends ApiVersions v0 and resolves with the response's correlation id. */
async function apiVersions(socket: Socket): Promise<number> {
  socket.write(Uint8Array.of(0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 42, 255, 255));
  const [response] = (await once(socket, "data")) as [Buffer];
  return response.readInt32BE(4);
}

for (const host of loopbackHosts)
  test(`a killed broker resets and refuses connections to ${host}, and gets its port back`, async (t) => {
    const { cluster, brokers } = await listening(t, { brokers: 2 });
    const socket = await open(brokers[1], host);
    assert.equal(await apiVersions(socket), 42);
    const failure = once(socket, "error");
    await cluster.kill(2);
    assert.equal((await failure)[0].code, "ECONNRESET");
    await assert.rejects(open(brokers[1], host), { code: "ECONNREFUSED" });
    await cluster.advance(3_000);
    await cluster.restart(2);
    assert.equal(await apiVersions(await open(brokers[1], host)), 42);
    await cluster.close();
    await assert.rejects(open(brokers[0], host), { code: "ECONNREFUSED" });
  });

test("a paused broker accepts a request and responds when it resumes", async (t) => {
  const { cluster, brokers } = await listening(t);
  await cluster.pause(1);
  const response = apiVersions(await open(brokers[0]));
  assert.equal(await Promise.race([response, sleep(100, "no response")]), "no response");
  await cluster.resume(1);
  assert.equal(await response, 42);
});

test("a request that is not Kafka's closes only its own connection", async (t) => {
  const { brokers } = await listening(t);
  const socket = await open(brokers[0]);
  socket.write("GET / HTTP/1.1\r\n\r\n");
  await once(socket.resume(), "close");
  assert.equal(await apiVersions(await open(brokers[0])), 42);
});

test("a port in use is an error, after which listen can be called again", async (t) => {
  const occupant = createServer();
  await once(occupant.listen(0, "127.0.0.1"), "listening");
  const { port } = occupant.address() as AddressInfo;
  const cluster = await createCluster();
  t.after(() => cluster.close());
  await assert.rejects(cluster.listen({ port }), { code: "EADDRINUSE", message: /^broker 1 cannot listen/ });
  await once(occupant.close(), "close");
  assert.deepEqual(await cluster.listen({ port }), [`127.0.0.1:${port}`]);
  await assert.rejects(cluster.listen(), /already listening/);
});

test("ports past 65535 are named as the cause", async (t) => {
  const cluster = await createCluster({ brokers: 3 });
  t.after(() => cluster.close());
  await assert.rejects(cluster.listen({ port: 70_000 }), /^RangeError: port 70000: ports end at 65535$/);
  await assert.rejects(
    cluster.listen({ port: 65_534 }),
    /3 brokers need the ports 65534 to 65536.* Use 65533 or lower/,
  );
});

test("brokers bind only the given address, also after a restart, and advertise it", { skip: !isLinux }, async (t) => {
  const cluster = await createCluster();
  t.after(() => cluster.close());
  await assert.rejects(cluster.listen({ bind: "localhost" }), /^TypeError: bind localhost: expected an IP address/);
  // The same port is then free for the broker only if it leaves 127.0.0.1 alone.
  const occupant = createServer();
  t.after(() => occupant.close());
  await once(occupant.listen(0, "127.0.0.1"), "listening");
  const { port } = occupant.address() as AddressInfo;
  const brokers = await cluster.listen({ port, bind: "127.0.0.2" });
  assert.deepEqual(brokers, [`127.0.0.2:${port}`]);
  await cluster.restart(1);
  const admin = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING }).admin();
  await admin.connect();
  const described = await admin.describeCluster().finally(() => admin.disconnect());
  assert.deepEqual(described.brokers, [{ nodeId: 1, host: "127.0.0.2", port }]);
});

test("the advertised host replaces the bound one, and a wildcard is never advertised", async (t) => {
  const cluster = await createCluster();
  t.after(() => cluster.close());
  for (const bind of ["0.0.0.0", "::"]) await assert.rejects(cluster.listen({ bind }), /needs advertise/);
  await assert.rejects(cluster.listen({ advertise: "0.0.0.0" }), /by which clients reach/);
  assert.match((await cluster.listen({ advertise: "[::1]" })).join(), /^\[::1\]:\d+$/);
});

test("kafkajs reads earlier records in a group, and commits a compressed transaction after a failover", async (t) => {
  const cluster = await createCluster({ brokers: 3, topics: ["t"] });
  t.after(() => cluster.close());
  await cluster.produce("t", "earlier");
  const before = await cluster.describeTopic("t");
  const kafka = new kafkajs.Kafka({ brokers: await cluster.listen(), logLevel: kafkajs.logLevel.NOTHING });
  assert.deepEqual(await cluster.describeTopic("t"), before);
  await cluster.kill(before.partitions[0]?.leader ?? 0);
  await cluster.advance(3_000);

  const producer = kafka.producer({ transactionalId: "tx", maxInFlightRequests: 1, idempotent: true });
  await producer.connect();
  for (const end of ["abort", "commit"] as const) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: "t", compression: kafkajs.CompressionTypes.GZIP, messages: [{ value: end }] });
    await transaction[end]();
  }
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: "g", maxWaitTimeInMs: 50 });
  await consumer.subscribe({ topic: "t", fromBeginning: true });
  const received: string[] = [];
  await consumer.run({ eachMessage: async ({ message }) => void received.push(String(message.value)) });
  while (!received.includes("commit")) await sleep(10);
  await consumer.disconnect();
  assert.deepEqual(received, ["earlier", "commit"]);
  assert.equal((await cluster.committedOffsets("g")).length, 1);
  const committed = await cluster.consume("t", { config: { "isolation.level": "read_committed" } });
  assert.deepEqual(
    committed.map(({ value }) => value),
    received,
  );
});

test("kcat sends zstd batches through a failover", { skip: spawnSync("kcat", ["-V"]).error?.message }, async (t) => {
  const { cluster, brokers } = await listening(t, { brokers: 3, topics: ["t"] });
  const lines = Array.from({ length: 1_000 }, (_, index) => `record ${index}\n`).join("");
  const target = ["-b", brokers.join(), "-X", "enable.idempotence=true"];
  await cluster.kill((await cluster.describeTopic("t")).partitions[0]?.leader ?? 0);
  const producer = run("kcat", [...target, "-P", "-t", "t", "-z", "zstd"]);
  producer.child.stdin?.end(lines);
  await producer;
  const { stdout } = await run("kcat", [...target, "-X", "auto.offset.reset=earliest", "-G", "g", "-e", "-q", "t"]);
  assert.equal(stdout, lines);
});

test("the process exits after close, even with a connection open", async () => {
  const script = `
    import { connect } from "node:net";
    import { createCluster } from "steplog";
    await createCluster();
    const cluster = await createCluster();
    const [address] = await cluster.listen();
    await new Promise((resolve) => connect(address.split(":")[1], "127.0.0.1", resolve).on("error", () => {}).resume());
    // Without a port, only the pending call is left to keep the process alive.
    await cluster.kill(1);
    await cluster.restart(1);
    await cluster.close();
    console.log("closed");`;
  const options = { cwd: import.meta.dirname, timeout: 60_000 };
  const { stdout } = await run(process.execPath, ["--input-type=module", "--eval", script], options);
  assert.equal(stdout, "closed\n");
});
