// `steplog check --real`.
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { CONSUME, CREATE, SEND, java, prints, sh } from "../chapters/examples.ts";
import { tool } from "../support/chapters.ts";
import { expect, test } from "./fixtures.ts";
import { projectWithNative } from "./native-project.ts";
import { newDirectory, steplog } from "./project.ts";

/** A module that makes each broker go on serving for two seconds after SIGTERM, as it may on a busy machine. */
const SLOW_SHUTDOWN = `
  import { ChildProcess } from "node:child_process";

  const { kill } = ChildProcess.prototype;
  ChildProcess.prototype.kill = function (signal) {
    if (signal === "SIGTERM") setTimeout(() => kill.call(this, signal), 2000);
    else kill.call(this, signal);
  };`;

function checkForReal(chapter: string, preload = "") {
  const cwd = projectWithNative();
  const temporary = newDirectory();
  writeFileSync(join(cwd, "a.md"), chapter);
  writeFileSync(join(cwd, "preload.mjs"), preload);
  const args = ["--import=./preload.mjs", "node_modules/steplog/dist/bin.js", "check", "a.md", "--real", "--json"];
  const env = { ...process.env, PATH: "", TMPDIR: temporary };
  const { status, stdout } = spawnSync(process.execPath, args, { cwd, env, encoding: "utf8" });
  expect(readdirSync(temporary).filter((name) => name.startsWith("steplog"))).toEqual([]);
  return { status, ...JSON.parse(stdout) };
}

test("a record outlasts its broker's process, and is in that broker's files", () => {
  const dump = sh("kafka-dump-log.sh --print-data-log --files /tmp/kafka-logs/t-0/00000000000000000000.log");
  const chapter =
    java(SEND) + sh("docker restart kafka") + sh(`${CONSUME} --partition 0 --max-messages 1`) + prints("v");
  expect(checkForReal(chapter + dump + prints("...\n... payload: v"), SLOW_SHUTDOWN)).toMatchObject({
    status: 0,
    passed: 4,
    real: { processes: 2 },
  });
});

test("a command on the line of a restart reaches the new process", () => {
  const line = sh(`docker restart kafka && ${CONSUME} --partition 0 --max-messages 1`);
  expect(checkForReal(java(SEND) + line + prints("kafka\nv"), SLOW_SHUTDOWN)).toMatchObject({
    status: 0,
    real: { processes: 2 },
  });
});

test("the plan's brokers are processes, and a wrong block fails", () => {
  const create = sh(tool("topics", "--create --topic t --replication-factor 3"));
  expect(checkForReal(create + create)).toMatchObject({ status: 1, passed: 1, failed: 1, real: { processes: 3 } });
});

test("a waiting consumer gets the sample records that it gets in the simulator", () => {
  const chapter = java(SEND) + sh(tool("console-consumer", "--topic t"));
  const output = expect.arrayContaining(["sample-2", "sample-3", "sample-4"]);
  expect(checkForReal(chapter)).toMatchObject({ status: 0, blocks: [{}, { output }] });
});

const onLab = (attributes: string, block: string): string =>
  `<step-lab id="lab" ${attributes}></step-lab>

<step-command for="lab">

${block}</step-command>`;

test("a block on a lesson finds what the lesson has written up to its step", () => {
  const offsets = sh(tool("get-offsets", "--topic hello"));
  const blocks = [{ output: ["hello:0:3"] }];
  expect(checkForReal(onLab('experiment="hello" step="last"', offsets))).toMatchObject({ status: 0, blocks });
});

test("a block that needs the simulator is named, and is no pass", () => {
  const blocks = [{ status: "skipped", reasons: [expect.stringMatching(/disk|power/)] }];
  expect(checkForReal(onLab('experiment="flush-and-power-cut"', CREATE))).toMatchObject({ status: 3, blocks });
});

test("a temporary folder with a comma is refused, because a broker would split its path", () => {
  const cwd = projectWithNative();
  const temporary = join(cwd, "Temp,old");
  mkdirSync(temporary);
  writeFileSync(join(cwd, "a.md"), CREATE);
  const before = readdirSync(cwd);

  const args = ["node_modules/steplog/dist/bin.js", "check", "a.md", "--real"];
  const env = { ...process.env, TMPDIR: temporary, TEMP: temporary };
  const { status, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: "utf8" });
  expect([status, stderr, readdirSync(cwd)]).toEqual([2, expect.stringMatching(/comma[^]*TMPDIR/), before]);
});

test("without the native package, it says what to install", async () => {
  const directory = newDirectory();
  writeFileSync(join(directory, "a.md"), CREATE);
  const stderr = expect.stringContaining("npm install PATH/steplog-");
  expect(await steplog(directory, "check", "a.md", "--real")).toMatchObject({ status: 3, stderr });
});
