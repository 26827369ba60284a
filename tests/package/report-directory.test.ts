// Which directories of reports get a .gitignore, and what git then adds.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { createCluster } from "steplog";

import { prepareDirectoryOf } from "../../www/src/report/directory.ts";
import { temporaryDirectory } from "../support/processes.mjs";

const REPORT = '<body data-report="" data-still="">';

/** Returns the path of the .gitignore in a directory with these files, after it was prepared for a report. */
async function prepared(name: string, files: Record<string, string>): Promise<string> {
  const directory = join(temporaryDirectory("reports"), name);
  mkdirSync(directory);
  for (const [file, text] of Object.entries(files)) writeFileSync(join(directory, file), text);
  await prepareDirectoryOf(join(directory, "new.html"));
  return join(directory, ".gitignore");
}

test("git adds no report or log from a directory that steplog has created, but any other file", async (t) => {
  const cwd = temporaryDirectory("project");
  const git = (...args: string[]) => execFileSync("git", args, { cwd, encoding: "utf8" });
  git("init", "-q");
  const cluster = await createCluster({ record: true });
  t.after(() => cluster.close());

  await cluster.saveReport(join(cwd, "out/reports/failure.html"));
  for (const file of ["out/index.html", "out/reports/failure.log", "out/reports/junit.xml"])
    writeFileSync(join(cwd, file), "");
  assert.equal(git("ls-files", "--others", "--exclude-standard"), "out/index.html\nout/reports/junit.xml\n");

  const report = readFileSync(join(cwd, "out/reports/failure.html"), "utf8");
  assert(existsSync(await prepared("steplog-sweep", { "old.html": report, "old.log": "" })), "an earlier sweep's");
});

test("a directory that may be the user's gets no .gitignore, and keeps its own", async () => {
  for (const [name, files] of [
    ["reports", {}],
    ["reports", { "old.html": REPORT }],
    ["steplog-reports", { "old.html": REPORT, "notes.txt": "" }],
    ["steplog-reports", { "old.html": REPORT, "server.log": "" }],
    ["steplog-reports", { "index.html": "<body>" }],
  ] as const)
    assert(!existsSync(await prepared(name, files)), `${name} with ${Object.keys(files).join()}`);

  assert.equal(readFileSync(await prepared("steplog-reports", { ".gitignore": "mine" }), "utf8"), "mine");
});
