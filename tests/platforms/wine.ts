// `npm test -- platforms -- [--binary STEPLOG.EXE --linux-binary STEPLOG]`: the Windows build under Wine, with kcat on the host.
// Wine is not Windows: it renames directories that hold open files, and its file system is the host's.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { afterEach, test } from "node:test";
import { parseArgs } from "node:util";

import { run as build, targetDirectory } from "../../www/scripts/command.js";
import * as toolchain from "../../www/scripts/toolchain.mjs";
import { type Program, eventually, killPrograms, run } from "../clients/harness/program.js";
import * as install from "../support/install.mjs";
import { requireLinux } from "../support/platform.mjs";
import { onDriveC, startWine, wine } from "./wine-prefix.js";

const { values } = parseArgs({ options: { binary: { type: "string" }, "linux-binary": { type: "string" } } });
requireLinux("npm test -- platforms --", "Wine");
toolchain.rust();
install.wine();
install.kcat();
const BUILD = ["build", "--bin", "steplog"];
if (!values.binary)
  await build("cargo", ["--config", "profile.dev.debug=0", ...BUILD, "--target", install.WINDOWS_TARGET]);
if (!values["linux-binary"]) await build("cargo", BUILD);
const windowsBinary = values.binary ?? join(targetDirectory, install.WINDOWS_TARGET, "debug/steplog.exe");
const linuxBinary = values["linux-binary"] ?? join(targetDirectory, "debug/steplog");
startWine();
afterEach(killPrograms);

/** With a space and a character outside ASCII, as many home directories have. */
const HOME = "steplog 测试";
const onHost = (...names: string[]) => onDriveC(HOME, ...names);
const inWine = (...names: string[]) => ["C:", HOME, ...names].join("\\");
rmSync(onHost(), { recursive: true, force: true });
mkdirSync(onHost());

const steplog = (...args: string[]) => wine(windowsBinary, ...args);
const set = (...settings: string[]) => settings.flatMap((setting) => ["--set", setting]);
const numbered = (count: number, line: (index: number) => string) => Array.from({ length: count }, (_, i) => line(i));
const segments = (...directory: string[]) => readdirSync(onHost(...directory)).filter((name) => name.endsWith(".log"));

async function untilReady(program: Program) {
  const address = (await program.line(0)).replace(/^ready /, "");
  const kcat = (topic: string, ...args: string[]) => ["kcat", "-b", address, "-t", topic, "-q", ...args];
  return {
    program,
    address,
    topics: (...args: string[]) => steplog("topics", "--bootstrap-server", address, ...args).finish(),
    produce: (topic: string, lines: string[], ...args: string[]) => run(kcat(topic, "-P", ...args), lines),
    fetch: (topic: string, ...args: string[]) => run(kcat(topic, "-C", "-e", ...args)),
  };
}

const ANY_PORT = "listeners=PLAINTEXT://127.0.0.1:0";
const QUICK_CLEANUP = [
  "log.initial.task.delay.ms=0",
  "log.retention.check.interval.ms=200",
  "log.cleaner.backoff.ms=200",
  "log.segment.delete.delay.ms=100",
];
const startBroker = (...directories: string[]) =>
  untilReady(
    steplog("broker", ...set(ANY_PORT, `log.dirs=${directories.map((name) => inWine(name))}`, ...QUICK_CLEANUP)),
  );

/** Wine turns SIGINT into Ctrl-C. */
async function pressCtrlC(program: Program) {
  await program.stop("SIGINT");
  await program.finish();
}

const fails = (program: Program, code: number, message: RegExp) =>
  assert.rejects(program.finish(), new RegExp(`exited with ${code}:.*${message.source}`, "s"));

const isListening = (address: string) =>
  new Promise((resolve) => {
    const socket = connect(Number(address.split(":")[1]), "127.0.0.1", () => resolve(Boolean(socket.destroy())));
    socket.on("error", () => resolve(false));
  });

test("records survive Ctrl-C and a kill, with reads between the appends", async () => {
  const written: string[] = [];
  for (const end of [pressCtrlC, (program: Program) => program.stop("SIGKILL"), pressCtrlC]) {
    const broker = await startBroker("restart");
    for (const round of [1, 2]) {
      const lines = numbered(300, (i) => `${written.length + i} ${"x".repeat(round * 1000)}`);
      await broker.produce("t", lines);
      written.push(...lines);
      assert.deepEqual(await broker.fetch("t"), written);
      // This leaves the file's cursor before its end.
      assert.deepEqual(await broker.fetch("t", "-c", "1", "-X", "fetch.message.max.bytes=1000"), [written[0]]);
    }
    await end(broker.program);
    assert.equal(existsSync(onHost("restart/.kafka_cleanshutdown")), end === pressCtrlC);
  }
});

test("a second broker gets neither the directory nor the port", async () => {
  const { address } = await startBroker("locked");
  await fails(steplog("broker", ...set(ANY_PORT, `log.dirs=${inWine("locked")}`)), 1, /another process is using/);
  await fails(steplog("broker", "--memory", ...set(`listeners=PLAINTEXT://${address}`)), 1, /cannot listen on/);
});

test("a topic in two log directories is deleted and created again", async () => {
  const broker = await startBroker("first", "second");
  const directories = () =>
    ["first", "second"].flatMap((name) => readdirSync(onHost(name))).filter((name) => name.startsWith("gone-"));
  await broker.topics("--create", "--topic", "gone", "--partitions", "2");
  for (const partition of ["0", "1"]) await broker.produce("gone", ["old"], "-p", partition);
  assert.deepEqual(directories().sort(), ["gone-0", "gone-1"]);
  await broker.topics("--delete", "--topic", "gone");
  await eventually(() => assert.deepEqual(directories(), []));
  await broker.topics("--create", "--topic", "gone");
  await broker.produce("gone", ["new"]);
  assert.deepEqual(await broker.fetch("gone"), ["new"]);
  await pressCtrlC(broker.program);
});

test("a topic is deleted while another program keeps its directory from being renamed", async () => {
  let broker = await startBroker("held");
  await broker.produce("t", ["old"]);
  const shell = wine("cmd", "/q", "/k", "cd", "/d", inWine("held", "t-0"));
  shell.write(["echo. & cd"]);
  await eventually(() => assert.ok(shell.lines.some((line) => line.endsWith("t-0"))));
  await broker.topics("--delete", "--topic", "t");
  await eventually(() => assert.deepEqual(readdirSync(onHost("held/t-0")), []));
  await pressCtrlC(broker.program);
  await shell.stop("SIGKILL");

  broker = await startBroker("held");
  await broker.produce("t", ["new"]);
  assert.deepEqual(await broker.fetch("t"), ["new"]);
});

test("segments roll, are compacted and expire, and dump-log reads them meanwhile", async () => {
  const broker = await startBroker("cleanup");
  const configs = { table: ["cleanup.policy=compact", "min.cleanable.dirty.ratio=0.01"], short: ["retention.bytes=1"] };
  for (const [topic, own] of Object.entries(configs)) {
    const flags = ["internal.segment.bytes=1024", ...own].flatMap((config) => ["--config", config]);
    await broker.topics("--create", "--topic", topic, ...flags);
    // The last record fills a segment, so every earlier one is in a closed segment.
    const lines = [...numbered(60, (i) => `${i % 3}:${i}`), `last:${"x".repeat(900)}`];
    await broker.produce(topic, lines, "-K", ":", "-X", "batch.num.messages=1");
  }
  await eventually(async () => assert.deepEqual((await broker.fetch("table")).slice(0, -1), ["57", "58", "59"]));
  await eventually(() => assert.deepEqual(segments("cleanup/short-0"), ["00000000000000000060.log"]));
  const file = inWine("cleanup", "table-0", "00000000000000000060.log");
  const dump = (await steplog("dump-log", "--files", file, "--print-data-log").finish()).join("\n");
  assert.match(dump, /Log starting offset: 60\n.*key: last/s);
  await pressCtrlC(broker.program);
});

test("a properties file may have CRLF, but not a path with single backslashes", async () => {
  const start = (directory: string) => {
    writeFileSync(onHost("server.properties"), `${ANY_PORT}\r\nlog.dirs=${directory}\r\n`);
    return steplog("broker", inWine("server.properties"));
  };
  await fails(start(inWine("logs")), 2, /line 2: .*write C:\/kafka\/logs/);
  await untilReady(start(inWine("logs").replaceAll("\\", "\\\\")));
  assert.ok(existsSync(onHost("logs/meta.properties")));
});

test("the console tools produce and consume, and a hook runs in cmd", async () => {
  const { address } = await startBroker("tools");
  const tool = (name: string, ...args: string[]) =>
    steplog(name, "--bootstrap-server", address, "--topic", "t", ...args);
  const producer = tool("console-producer");
  producer.write(["one\r", "二\r"]);
  await producer.finish();
  assert.deepEqual(await tool("console-consumer", "--from-beginning", "--max-messages", "2").finish(), ["one", "二"]);

  const hook = `kill=echo {node}> "${inWine("hook.txt")}" & exit 7`;
  await fails(
    steplog("run", "recommended-producer", "--bootstrap", address, "--on", hook, "--on", "start=rem"),
    3,
    /exit code: 7/,
  );
  assert.ok(existsSync(onHost("hook.txt")));
});

test("a simulated run has the same report and trace hash as on Linux", async () => {
  for (const name of ["hello", "acks-1-loss"]) {
    const args = ["run", name, "--seed", "2", "--json"];
    const report = JSON.parse((await steplog(...args).finish()).join("\n"));
    assert.ok(report.trace_hash);
    assert.deepEqual(report, JSON.parse(execFileSync(linuxBinary, args, { encoding: "utf8" })));
  }
});

test("a run on real processes kills and restarts a node", async () => {
  const report = JSON.parse((await steplog("run", "recommended-producer", "--real", "--json").finish()).join("\n"));
  assert.equal(report.ok, true);
});

test("a fault that needs a Unix signal exits 3", () =>
  fails(steplog("run", "acks-1-loss", "--real"), 3, /fault 1 \(`pause`\) needs the Unix signal SIGSTOP/));

test("a cluster stops, kills and starts nodes, and they exit with it", async () => {
  const start = () => untilReady(steplog("cluster", "3", "--directory", inWine("cluster"), "--topic", "t:1"));
  const stoppedCleanly = (node: number) => existsSync(onHost(`cluster/node-${node}/.kafka_cleanshutdown`));
  const cluster = await start();
  await cluster.produce("t", ["kept"]);
  for (const [command, response] of [
    ["stop 2", "stopped 2"],
    ["kill 3", "killed 3"],
  ] as const) {
    const node = Number(command.at(-1));
    assert.equal(await cluster.program.request(command), response);
    assert.equal(stoppedCleanly(node), command.startsWith("stop"));
    assert.match(await cluster.program.request(`start ${node}`), /^ready /);
  }
  assert.match(await cluster.program.request("pause 1"), /^error: .*Unix signals/);
  await pressCtrlC(cluster.program);
  assert.deepEqual([1, 2, 3].map(stoppedCleanly), [true, true, true]);

  const restarted = await start();
  assert.deepEqual(await restarted.fetch("t"), ["kept"]);
  await restarted.program.stop("SIGKILL");
  for (const address of restarted.address.split(","))
    await eventually(async () => assert.equal(await isListening(address), false));
});
