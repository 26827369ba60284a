// `steplog sweep`.
import { once } from "node:events";
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";

import { planFaults } from "../../www/src/bin/sweep/plan.ts";
import { isWindows } from "../support/platform.mjs";
import { expect, test } from "./fixtures.ts";
import { bin, newDirectory, start, steplog } from "./project.ts";

const PRODUCER = join(import.meta.dirname, "sweep-producer.mjs");

async function sweep(options: string, ...nodeArgs: string[]) {
  const directory = newDirectory();
  const args = ["sweep", "--topic", "orders:1", ...options.split(" "), "--", process.execPath, ...nodeArgs];
  return { directory, ...(await steplog(directory, ...args)) };
}

test("a sweep finds the duplicates of kafkajs without idempotence", async () => {
  const { status, stdout, directory } = await sweep("--runs 4", PRODUCER);
  expect(stdout.match(/^.*(?=\n {2}duplicate: )/gm)).toEqual(["cut-after api=Produce", "cut-after api=Produce skip=2"]);
  expect(stdout).toMatch(/^2 of 4 faults caused a finding or a failure\.\nLeft out \d+ faults/m);
  expect(status).toBe(1);
  const reports = readdirSync(join(directory, "steplog-sweep")).filter((file) => file.endsWith(".html"));
  expect(reports.sort()).toEqual(["cut-after-produce-skip-2.html", "cut-after-produce.html"]);
});

test("the same faults cause nothing with idempotence", async () => {
  const { status, stdout, directory } = await sweep("--runs 4", PRODUCER, "idempotent", "--help");
  expect(stdout).toMatch(/^0 of 4 faults caused a finding or a failure\.\nLeft out.*\nNo findings.*cannot see/);
  expect(status).toBe(0);
  expect(readdirSync(directory)).toEqual([]);
});

test("a sweep reports a failing exit code, and keeps the output", async () => {
  const { status, stdout, directory } = await sweep("--runs 1 --reports out", PRODUCER, "no-retries");
  expect(stdout).toContain("cut-after api=Produce\n  The command exited with 1.\n");
  expect(status).toBe(1);
  expect(readFileSync(join(directory, "out/cut-after-produce.log"), "utf8")).toContain("KafkaJS");
});

test("a finding that needs no fault is shown once, and no fault is blamed for it", async () => {
  const { status, stdout } = await sweep("--runs 1", PRODUCER, "idempotent", "fenced");
  expect(stdout).toMatch(/^Without a fault\n {2}producer-fenced: .*\n {2}Report.*\n {2}Output.*\n0 of 1 fault/);
  expect(status).toBe(0);
});

test("a sweep that could not look is incomplete, and fails", async () => {
  for (const [runs, flag, reason] of [
    [1, "cached", "no fault matched"],
    [8, "cached", "no fault on Produce matched"],
    [1, "many-clients", "it tried no fault"],
  ] as const)
    expect(await sweep(`--runs ${runs}`, PRODUCER, flag)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining(`The sweep is incomplete: ${reason}`),
    });
});

test("a sweep counts the requests that the request log has discarded", async () => {
  const { stderr } = await sweep("--runs 1 --api Produce", PRODUCER, "idempotent", "large");
  expect(stderr).toContain("Trying 1 of 45 faults on 15 requests");
});

test("a command that cannot be swept gives exit code 2", async () => {
  const cases: [options: string, nodeArgs: string[], message: string][] = [
    ["--runs 1", ["-e", "console.log('why'); process.exitCode = 7"], "but it exited with 7\nwhy"],
    ["--timeout 1", ["-e", "setInterval(() => {}, 1000)"], "did not end within 1 s"],
    ["--runs 1", ["-e", "0"], "sent no request"],
    ["--api produce", [PRODUCER], "(did you mean `Produce`?)"],
    ["--api Fetch", [PRODUCER], "the command sent only ApiVersions, Metadata, Produce"],
  ];
  for (const [options, nodeArgs, message] of cases)
    expect(await sweep(options, ...nodeArgs)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
  for (const program of ["absent", PRODUCER, join(PRODUCER, "below-a-file"), "x".repeat(5_000)])
    expect(await steplog(newDirectory(), "sweep", "--", program)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("could not start"),
    });
});

test("a script that exists is not called missing", async () => {
  test.skip(isWindows, "Windows has no interpreter lines");
  const directory = newDirectory();
  writeFileSync(join(directory, "app.sh"), "#!/bin/sh\r\n", { mode: 0o755 });
  expect((await steplog(directory, "sweep", "--", "app.sh")).stderr).toContain("write ./app.sh");
  expect((await steplog(directory, "sweep", "--", "./app.sh")).stderr).toContain("its interpreter is missing");
});

for (const signal of ["SIGINT", "SIGQUIT"] as const)
  test(`${signal} also ends a child of the command that ignores SIGTERM`, async () => {
    test.skip(isWindows, "Windows has no way to send Ctrl-C to a child");
    const server = createServer();
    await once(server.listen(0, "127.0.0.1"), "listening");
    const script = `process.on("SIGTERM", () => {}); net.connect(${(server.address() as AddressInfo).port}, "127.0.0.1")`;
    const running = start(
      newDirectory(),
      "node",
      bin,
      "sweep",
      "--",
      "sh",
      "-c",
      '"$0" -e "$1" & wait',
      process.execPath,
      script,
    );
    const [socket] = (await once(server, "connection")) as [Socket];
    server.close();
    const [result] = await Promise.all([running.stop(signal), once(socket.resume(), "close")]);
    expect(result).toMatchObject({ status: 130, stdout: "" });
  });

test("the plan has each fault once, and a frequent API does not use up the budget", () => {
  const plan = planFaults(new Map(Object.entries({ Metadata: 1, Produce: 1_001, JoinGroup: 1, OffsetCommit: 1 }))).map(
    ({ text }) => text,
  );
  expect([plan.length, new Set(plan).size]).toEqual([3_010, 3_010]);
  const points = ["Produce", "Produce skip=500", "Produce skip=1000", "OffsetCommit", "JoinGroup", "Metadata"];
  expect(plan.slice(0, 12)).toEqual(expect.arrayContaining(points.map((point) => `cut-after api=${point}`)));
});
