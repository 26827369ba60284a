// The complete file of each listing in tests/java/listings.ts, with javac and kafka-clients on a JVM.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { test } from "node:test";

import { jvmFiles } from "../../../www/pkg/steplog.js";
import { steplog } from "../../support/binary.mjs";
import { checkLast } from "../../support/java-listing.ts";
import { startSteplog, temporaryDirectory } from "../../support/processes.mjs";
import { QUICK_JVM, libraries } from "../libraries.js";
import { FEED, LISTINGS } from "../listings.ts";

process.setMaxListeners(0);

function runOnJvm(address: string, ...blocks: string[]): string {
  const cwd = temporaryDirectory("listing");
  const files = jvmFiles(checkLast(...blocks).sources, ["fed"]);
  for (const { name, text } of files) writeFileSync(join(cwd, name), text.replaceAll("localhost:9092", address));
  const classPath = ["-cp", `${libraries}${delimiter}.`];
  const options = { cwd, encoding: "utf8", stdio: "pipe", timeout: 120_000 } as const;
  execFileSync(
    "javac",
    [...QUICK_JVM.map((flag) => `-J${flag}`), "-encoding", "UTF-8", ...classPath, ...files.map(({ name }) => name)],
    options,
  );
  return execFileSync("java", [...QUICK_JVM, "-Dfile.encoding=UTF-8", ...classPath, "Listing"], options).trimEnd();
}

for (const [name, { blocks, prints, reads }] of Object.entries(LISTINGS))
  test(name, async (t) => {
    const server = await startSteplog({ binary: steplog, directory: undefined, settings: {} });
    t.after(() => server.stop());
    if (reads) runOnJvm(server.address, FEED);
    assert.equal(runOnJvm(server.address, ...blocks), prints);
  });
