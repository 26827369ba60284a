// What every test setup must be able to do. It uses no global timer, since those may be fake.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const { mkdtempSync, readFileSync } = require("node:fs");
const { connect } = require("node:net");
const { join } = require("node:path");
const { TextEncoder } = require("node:util");
const { runInNewContext } = require("node:vm");

const HOUR_MS = 3_600_000;

exports.inVirtualTime = async ({ createCluster, KafkaError }) => {
  const cluster = await createCluster({ brokers: 3, topics: ["t"] });
  assert.ok(Math.abs(cluster.now - runInNewContext("Date.now()")) < HOUR_MS, new Date(cluster.now).toISOString());
  const inOtherRealm = runInNewContext("Uint8Array.of(0, 100).subarray(1)");
  for (const data of ["a", Buffer.from("b"), new TextEncoder().encode("c"), inOtherRealm, Uint8Array.of(101)])
    await cluster.produce("t", data, { key: data, headers: { h: data }, config: { "compression.type": "gzip" } });
  const records = await cluster.consume("t");
  assert.equal(records.map(({ key, value, headers }) => key + value + headers.h).join(), "aaa,bbb,ccc,ddd,eee");
  assert.ok((await cluster.consume("t", { encoding: "bytes" }))[0].value instanceof Uint8Array);
  await assert.rejects(cluster.createTopic("t"), KafkaError);
  await cluster.close();
};

exports.inRealTime = async ({ createCluster }) => {
  const config = { "broker.session.timeout.ms": 500, "broker.heartbeat.interval.ms": 100 };
  const cluster = await createCluster({ brokers: 2, topics: ["t"], config, record: true });
  try {
    const [address] = await cluster.listen();
    const socket = connect(Number(address.split(":")[1]), "127.0.0.1");
    // ApiVersions v0 with the correlation id 42.
    socket.write(Uint8Array.of(0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 42, 255, 255));
    assert.equal((await once(socket, "data"))[0].readInt32BE(4), 42);
    socket.destroy();
    // The failover needs the cluster's timers.
    await cluster.kill((await cluster.describeTopic("t")).partitions[0].leader);
    await cluster.produce("t", "after");
    assert.equal((await cluster.consume("t"))[0].value, "after");
    const report = join(mkdtempSync("report-"), "report.html");
    await cluster.saveReport(report);
    assert.ok(readFileSync(report).includes('data-path="recording.bin">H4sI'));
  } finally {
    await cluster.close();
  }
};
