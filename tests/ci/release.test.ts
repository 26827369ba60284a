import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { strFromU8, unzipSync } from "fflate";

import { root } from "../../www/scripts/root.mjs";
import { steplog } from "../support/binary.mjs";
import { isLinux } from "../support/platform.mjs";
import { temporaryDirectory } from "../support/processes.mjs";

function release(...args: string[]) {
  const out = temporaryDirectory("release");
  const command = ["run", "release", "--", "--out", out, ...args];
  const { status, stderr } = spawnSync("npm", command, { cwd: root, encoding: "utf8" });
  return { status, stderr, files: readdirSync(out).map((file) => join(out, file)) };
}

test("a binary's archive has it with our licence and those of its crates", () => {
  const { status, stderr, files } = release("binary", "--binary", steplog, ...(isLinux ? ["--glibc", "2.100"] : []));
  assert.equal(status, 0, stderr);
  const [zip = "", tarball = ""] = files.sort();
  assert.match(
    spawnSync("tar", ["-tzf", tarball], { encoding: "utf8" }).stdout,
    /^package\/third-party-licenses.txt$/m,
  );
  const archive = unzipSync(readFileSync(zip));
  const entry = (name: string) => archive[name] ?? assert.fail(`no ${name}`);
  assert.ok(readFileSync(steplog).equals(entry("steplog")));
  for (const name of ["LICENSE", "NOTICE"])
    assert.equal(strFromU8(entry(`${name}.txt`)), readFileSync(join(root, name), "utf8"));
  assert.match(strFromU8(entry("third-party-licenses.txt")), /^## tokio /m);
});

test("a binary that needs a later glibc releases nothing", { skip: !isLinux }, () => {
  // Rust's standard library needs 2.17.
  const { status, stderr, files } = release("binary", "--binary", steplog, "--glibc", "2.9");
  assert.deepEqual({ status, files }, { status: 1, files: [] });
  assert.match(stderr, /needs glibc 2\.\d\d, but must run on 2\.9\./);
});

test("a tag or a binary of another version releases nothing", () => {
  for (const args of [
    ["tarball", "--tag", "v0.0.1"],
    ["binary", "--binary", process.execPath],
  ]) {
    const { status, stderr, files } = release(...args);
    assert.deepEqual({ status, files }, { status: 1, files: [] });
    assert.match(stderr, /but package\.json has/);
  }
});
