// Brokers behind a proxy, and the end of a broker whose input ends. Every connection here is on loopback.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { join } from "node:path";

import { steplog as nativeBinary } from "../support/binary.mjs";
import { isLinux } from "../support/platform.mjs";
import { expect, responseTo, test } from "./fixtures.ts";
import { sendOrders } from "./kafkajs.ts";
import { bin, installed, newDirectory, start, steplog } from "./project.ts";

const BOUND = "127.0.0.2";
const BROKERS = 3;
const LAB = ["lab", "--port=0", `--site=${join(installed, "dist/site")}`];

/** Each is followed by the first broker's port. */
const SERVERS: Record<string, [program: string, ...args: string[]]> = {
  "npm: broker": ["node", bin, "broker", `--brokers=${BROKERS}`, "--port"],
  "npm: lab": ["node", bin, ...LAB, "--listen"],
  "native: cluster": [nativeBinary, "cluster", String(BROKERS), "--memory", "--port"],
};

const portOf = (server: Server): number => (server.address() as AddressInfo).port;

/** Below the ports that the system hands out, and different for each test and each run of the suite. */
const firstPort = (test: number): number => 24_000 + (process.ppid % 160) * 50 + test * 10;

/** Forwards free ports of 127.0.0.1 to consecutive ones of BOUND. */
async function startProxy(firstTarget: number) {
  const proxy = { forwarded: "", ports: [] as number[], close: () => servers.forEach((server) => server.close()) };
  const servers = Array.from({ length: BROKERS }, (_, index) =>
    createServer((client) => {
      const broker = connect(firstTarget + index, BOUND);
      client.on("data", (bytes) => (proxy.forwarded += bytes.toString("latin1")));
      client.on("error", () => broker.destroy()).pipe(broker);
      broker.on("error", () => client.destroy()).pipe(client);
    }).listen(0, "127.0.0.1"),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  proxy.ports = servers.map(portOf);
  return proxy;
}

Object.entries(SERVERS).forEach(([name, [program, ...args]], index) => {
  test(`${name} serves a client through a proxy with other ports`, async () => {
    test.skip(!isLinux, `Only Linux is known to have ${BOUND}`);
    const first = firstPort(index);
    const proxy = await startProxy(first);
    const options = [`--bind=${BOUND}`, `--advertise=127.0.0.1:${proxy.ports.join()}`, "--topic=orders:1"];
    const server = start(newDirectory(), program, ...args, String(first), ...options);
    try {
      const advertised = proxy.ports.map((port) => `127.0.0.1:${port}`);
      await expect.poll(() => server.output.stdout + server.output.stderr).toContain(`ready ${advertised.join()}\n`);
      // The replicated topic exists, and no broker needed the proxy for that.
      expect(proxy.forwarded).toBe("");
      if (name.endsWith("lab")) expect(server.output.stdout).toMatch(/^http:\/\/127\.0\.0\.1:/);

      // Only the advertised address can lead this client to the proxy.
      await sendOrders([`${BOUND}:${first}`], ["through the proxy"]);
      expect(proxy.forwarded).toContain("through the proxy");
    } finally {
      await server.stop();
      proxy.close();
    }
  });

  test(`${name} explains that it cannot bind another machine's address`, async () => {
    // RFC 5737 reserves it for documentation. A failed bind sends nothing.
    const server = start(newDirectory(), program, ...args, "0", "--bind=192.0.2.1");
    expect(await server.ended).toMatchObject({ status: 1 });
    expect(server.output.stderr).toContain("--bind must be an address of this machine.");
  });

  test(`${name} does not blame --bind for a port in use`, async () => {
    const other = createServer();
    await once(other.listen(0, "127.0.0.1"), "listening");
    try {
      const port = String(portOf(other));
      const server = start(newDirectory(), program, ...args, port, "--bind=127.0.0.1");
      expect(await server.ended).toMatchObject({ status: 1 });
      expect(server.output.stderr).toMatch(/in use/i);
      expect(server.output.stderr).not.toContain("--bind");
    } finally {
      other.close();
    }
  });
});

test("every run of a sweep serves its command through a proxy", async () => {
  test.skip(!isLinux, `Only Linux is known to have ${BOUND}`);
  const first = firstPort(Object.keys(SERVERS).length);
  const proxy = await startProxy(first);
  const addresses = [`--port=${first}`, `--bind=${BOUND}`, `--advertise=127.0.0.1:${proxy.ports.join()}`];
  const options = [`--brokers=${BROKERS}`, "--topic=orders:1", "--runs=1", ...addresses];
  const command = [process.execPath, join(import.meta.dirname, "sweep-producer.mjs")];
  const { stdout } = await steplog(newDirectory(), "sweep", ...options, "--", ...command).finally(proxy.close);
  expect(stdout).toMatch(/^cut-after api=Produce\n {2}duplicate: /);
  expect(proxy.forwarded).toContain("orders");
});

for (const [build, program, ...args] of [
  ["npm", "node", bin, "broker", "--port=0"],
  ["native", nativeBinary, "cluster", "1", "--memory"],
] as const)
  test(`${build}: --until-eof stops the cluster at the end of its input, even with a paused broker`, async () => {
    const server = start(newDirectory(), program, ...args, "--until-eof");
    await expect.poll(() => server.output.stdout).toMatch(/^ready .*\n/);
    await responseTo(server, "pause 1");
    server.input.end();
    expect(await server.ended).toMatchObject({ status: 0 });
  });
