// How a sweep's SIGTERM reaches an application behind a wrapper.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { Child } from "../../www/src/bin/sweep/child.ts";
import { eventually } from "../clients/harness/program.ts";
import { temporaryDirectory } from "../support/processes.mjs";

/** A second signal would end it early. */
const APP = `process.once("SIGTERM", () => setTimeout(() => { console.log("closed"); process.exit(143); }, 200));
setInterval(() => {}, 1000); console.log("ready")`;
const RUN = '"$0" -e "$1" >"$2" 2>&1';

for (const [wrapper, script, exits] of [
  ["exits", `${RUN}; exit`, true],
  ["forwards it", `trap 'sleep 0.05; kill $!; wait' TERM; ${RUN} & wait`, true],
  ["ignores it", `trap : TERM; ${RUN}; exit`, false],
] as const)
  test(`SIGTERM with a wrapper that ${wrapper}`, { skip: process.platform !== "linux" }, async (t) => {
    const log = join(temporaryDirectory("shutdown"), "log");
    const child = await Child.start(["sh", "-c", script, process.execPath, APP, log], {});
    t.after(() => child.end(0));
    await eventually(() => assert.equal(readFileSync(log, "utf8"), "ready\n"), 10);
    assert.equal(await child.terminate(exits ? 60_000 : 400, t.signal), exits);
    assert.equal(readFileSync(log, "utf8"), exits ? "ready\nclosed\n" : "ready\n");
  });
