// A broker's limits on connections, buffered bytes and data in memory.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type Socket, connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Case, Harness, Process } from "./harness.ts";

const MIB = 2 ** 20;
const FETCH = 1;
const METADATA = 3;
const API_VERSIONS = 18;
const CREATE_TOPIC = "topics --create --topic t --replica-assignment 1";

/** Sockets to the first broker, which read nothing unless they get a `data` listener. */
async function open(address: string, count: number): Promise<Socket[]> {
  const [host, port] = address.split(/[:,]/);
  const sockets = [];
  while (sockets.length < count) {
    const socket = connect(Number(port), host ?? "");
    await once(socket, "connect");
    // The broker may close it.
    sockets.push(socket.on("error", () => undefined).pause());
  }
  return sockets;
}

function int(bytes: 2 | 4, value: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeIntBE(value, 0, bytes);
  return buffer;
}

function request(key: number, version: number, ...body: Buffer[]): Buffer {
  const frame = Buffer.concat([int(2, key), int(2, version), int(4, 1), int(2, -1), ...body]);
  return Buffer.concat([int(4, frame.length), frame]);
}

/** Fetch v4 of up to 50 MiB from the start of t-0. */
function largeFetch(): Buffer {
  const limits = [int(4, -1), int(4, 0), int(4, 1), int(4, 50 * MIB), Buffer.of(0)];
  const topic = [int(4, 1), int(2, 1), Buffer.from("t"), int(4, 1), int(4, 0), Buffer.alloc(8), int(4, 50 * MIB)];
  return request(FETCH, 4, ...limits, ...topic);
}

/** Whether a response comes before the connection is closed. */
function getsResponse(socket: Socket, frame: Buffer): Promise<boolean> {
  socket.write(frame);
  return new Promise((resolve) => {
    socket.once("data", () => resolve(true)).once("close", () => resolve(false));
    socket.resume();
  });
}

async function tool(harness: Harness, broker: Process, line: string, input?: string): Promise<string> {
  const [name = "", ...args] = line.split(" ");
  const output = await harness.steplog([name, "--bootstrap-server", broker.address, ...args], { input: input ?? "" });
  assert.ok(broker.isRunning(), `the broker ended: ${broker.log().slice(-300)}`);
  assert.equal(output.status, 0, `${line}: ${output.stderr.slice(0, 300)}`);
  return output.stdout + output.stderr;
}

/** Its first broker has the only replica of the topic t. */
async function withTopic(harness: Harness, memoryMiB: number): Promise<Process> {
  const broker = await harness.broker({ memoryMiB });
  await tool(harness, broker, CREATE_TOPIC);
  return broker;
}

/** Produces records of half a MiB to the topic t, and returns the errors. */
function produce(harness: Harness, broker: Process, mebibytes: number): Promise<string> {
  return tool(harness, broker, "console-producer --topic t", `${"x".repeat(MIB / 2 - 1)}\n`.repeat(2 * mebibytes));
}

async function assertEndOffset(harness: Harness, broker: Process, offset: number): Promise<void> {
  assert.equal((await tool(harness, broker, "get-offsets --topic t")).trim(), `t:0:${offset}`);
}

function idleSockets(count: number, nodes: number): Case {
  return {
    name: `${count} idle sockets on ${nodes === 1 ? "one node" : `each of ${nodes} nodes`} with ulimit -n 256`,
    isPortable: nodes === 1,
    async run(harness) {
      const options = { directory: harness.directory(), openFiles: 256 };
      const broker = await (nodes === 1 ? harness.broker(options) : harness.cluster(nodes, options));
      const sockets = (await Promise.all(broker.address.split(",").map((address) => open(address, count)))).flat();
      const configs = `--config segment.bytes=${MIB} --config min.insync.replicas=${nodes}`;
      await tool(harness, broker, `topics --create --topic t --replication-factor ${nodes} ${configs}`);
      await produce(harness, broker, 5);
      await assertEndOffset(harness, broker, 10);
      assert.equal(broker.log().match(/ulimit -n/g)?.length, nodes, broker.log());
      sockets.forEach((socket) => socket.destroy());
      return "created a topic, rolled segments and committed 10 records";
    },
  };
}

const unfinishedFrames: Case = {
  name: "100 unfinished frames of 20 MB",
  isPortable: true,
  async run(harness) {
    const broker = await withTopic(harness, 1024);
    const frame = request(API_VERSIONS, 0, Buffer.alloc(20_000_000));
    const sockets = await open(broker.address, 100);
    sockets.forEach((socket) => socket.write(frame.subarray(0, -1)));
    await sleep(2000);
    await produce(harness, broker, 5);
    await assertEndOffset(harness, broker, 10);
    assert.match(broker.log(), /queued\.max\.request\.bytes/);
    sockets.forEach((socket) => socket.destroy());
    return "a producer was served meanwhile";
  },
};

const largestFrames: Case = {
  name: "20 requests of 100 MiB at once",
  isPortable: true,
  async run(harness) {
    const broker = await harness.broker({ memoryMiB: 1024 });
    const frame = request(API_VERSIONS, 0, Buffer.alloc(100 * MIB - 10));
    const sockets = await open(broker.address, 20);
    const responses = await Promise.all(sockets.map((socket) => getsResponse(socket, frame)));
    assert.equal(responses.filter(Boolean).length, 20, broker.log());
    sockets.forEach((socket) => socket.destroy());
    return "each got its response";
  },
};

const unreadResponses: Case = {
  name: "100 unread fetch responses of 50 MiB",
  isPortable: true,
  async run(harness) {
    const broker = await withTopic(harness, 1024);
    await produce(harness, broker, 50);
    const sockets = await open(broker.address, 100);
    sockets.forEach((socket) => socket.write(largeFetch()));
    await sleep(3000);
    await tool(harness, broker, "console-consumer --topic t --partition 0 --offset 0 --max-messages 10");
    assert.match(broker.log(), /steplog\.queued\.max\.response\.bytes/);
    sockets.forEach((socket) => socket.destroy());
    return "a consumer was served meanwhile";
  },
};

const pipelinedFetches: Case = {
  name: "1,000 unread fetches of 2 MiB on one connection",
  isPortable: true,
  async run(harness) {
    const broker = await withTopic(harness, 256);
    await produce(harness, broker, 2);
    const sockets = await open(broker.address, 1);
    sockets.forEach((socket) => socket.write(Buffer.concat(Array<Buffer>(1000).fill(largeFetch()))));
    await sleep(3000);
    await assertEndOffset(harness, broker, 4);
    let received = 0;
    for await (const chunk of sockets[0] ?? []) if ((received += (chunk as Buffer).length) >= 2000 * MIB) break;
    assert.ok(received >= 2000 * MIB, `the connection ended after ${received} bytes`);
    return "every response came once the client read";
  },
};

const manyElements: Case = {
  name: "a request with 50 million topics",
  isPortable: true,
  async run(harness) {
    const broker = await harness.broker({ memoryMiB: 1024 });
    const frame = request(METADATA, 1, int(4, 50_000_000), Buffer.alloc(100_000_000));
    for (const socket of await open(broker.address, 1)) assert.equal(await getsResponse(socket, frame), false);
    await tool(harness, broker, "topics --list");
    // An embedded broker has no log.
    if (harness.host === "broker") assert.match(broker.log(), /array elements/);
    return "the connection was closed";
  },
};

const fullMemory: Case = {
  name: "1.5 GiB of records with --memory",
  isPortable: true,
  async run(harness) {
    const broker = await withTopic(harness, 1400);
    let errors = "";
    for (let round = 0; round < 24 && errors === ""; round += 1) errors = await produce(harness, broker, 64);
    assert.match(errors, /steplog\.memory\.max\.bytes/);
    await tool(harness, broker, "console-consumer --topic t --group g --from-beginning --max-messages 1");
    assert.match(await tool(harness, broker, "consumer-groups --describe --group g"), /g +t +0 +1 /);
    await tool(harness, broker, "topics --delete --topic t");
    await tool(harness, broker, CREATE_TOPIC);
    assert.equal(await produce(harness, broker, 64), "");
    return "rejected at 1 GiB; a group committed; accepted again after the topic was deleted";
  },
};

export const cases: Case[] = [
  idleSockets(260, 1),
  idleSockets(2000, 1),
  idleSockets(2000, 3),
  unfinishedFrames,
  largestFrames,
  unreadResponses,
  pipelinedFetches,
  manyElements,
  fullMemory,
];
