// The socket through which a test helper uses a sweep's cluster. `npm test -- examples` runs the helpers themselves.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { test, type TestContext } from "node:test";

import { listeningCluster } from "../../www/src/bin/cluster-options.ts";
import { serveControl } from "../../www/src/bin/control-socket.ts";

async function sweepCluster(t: TestContext) {
  const cluster = await listeningCluster({ brokers: 3, config: { "num.partitions": 2 } });
  const control = await serveControl(cluster);
  t.after(() => (control.close(), cluster.close()));
  const [port, token = ""] = control.env["STEPLOG_CONTROL"]?.split(":") ?? [];

  function helper() {
    const socket = connect(Number(port), "127.0.0.1");
    const lines = createInterface({ input: socket })[Symbol.asyncIterator]();
    /** Resolves to undefined if the socket closes instead. */
    async function send(...words: string[]): Promise<string | undefined> {
      socket.write(`${words.join("\t")}\n`);
      return (await lines.next()).value;
    }
    return { socket, send };
  }
  return { cluster, control, token, helper, ready: `ready ${cluster.addresses.join()}` };
}

test("helpers create their topics at once, and a restarted one finds its records", async (t) => {
  const { cluster, token, helper, ready } = await sweepCluster(t);
  const options = ["--brokers=2", "--topic", "orders:3", "--set=num.partitions=2"];
  assert.deepEqual(await Promise.all([helper(), helper()].map(({ send }) => send(token, ...options))), [ready, ready]);
  assert.equal((await cluster.describeTopic("orders")).partitions.length, 3);
  await cluster.produce("orders", "kept");
  assert.equal(await helper().send(token, ...options), ready);
  assert.equal((await cluster.consume("orders")).length, 1);
});

for (const end of ["end", "resetAndDestroy"] as const)
  test(`after a helper's ${end}, the next one finds only the sweep's own fault`, async (t) => {
    const { cluster, token, helper } = await sweepCluster(t);
    const own = await cluster.inject("cut-before api=Fetch");
    const first = helper();
    await first.send(token);
    for (const line of ["inject cut-after api=Produce", "isolate 1", "kill 1", "pause 2"])
      assert.doesNotMatch((await first.send(line)) ?? "error", /^error/);
    assert.equal(await first.send("kill 9"), "error: unknown node 9; the nodes are 1, 2, 3");
    first.socket[end]();

    const second = helper();
    await second.send(token);
    assert.match((await second.send("nodes")) ?? "", /^1 serves .*; 2 serves .*; 3 serves/);
    const faults = JSON.parse((await second.send("faults")) ?? "") as { active: boolean }[];
    assert.deepEqual(
      faults.map(({ active }) => active),
      [true, false],
    );
    await own.cancel();
  });

test("a test that needs another cluster is told what to change", async (t) => {
  const { token, helper } = await sweepCluster(t);
  assert.equal(
    await helper().send(token, "--brokers=4", "--set=num.partitions=3"),
    "error: this test needs --brokers 4 --set num.partitions=3. Add that to the sweep's options.",
  );
  assert.match((await helper().send(token, "--topics=a:1")) ?? "", /^error: .*did you mean `--topic`/);
  assert.match((await helper().send(token, "--topic=a:1:4")) ?? "", /^error: .*replication factor/i);
});

test("without the token, nothing has an effect", async (t) => {
  const { cluster, helper } = await sweepCluster(t);
  const wrong = helper();
  assert.match((await wrong.send("wrong", "--topic=orders:1\nkill 1")) ?? "", /^error: STEPLOG_CONTROL is not from/);
  if (!wrong.socket.closed) await once(wrong.socket, "close");
  assert.deepEqual(await cluster.listTopics(), []);
  assert.equal(cluster.brokers[0]?.state, "running");
});

test("an endless line closes its connection, and close() the others", async (t) => {
  const { control, token, helper } = await sweepCluster(t);
  const endless = helper();
  const other = helper();
  await other.send(token);
  await new Promise((resolve) => endless.socket.on("close", resolve).write("x".repeat(2 << 20)));
  assert.equal(await other.send("faults"), "[]");
  control.close();
  await once(other.socket, "close");
});
