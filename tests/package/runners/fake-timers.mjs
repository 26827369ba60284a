// `node fake-timers.mjs LIBRARY before|after`: installs fake timers before or after the import.
import assert from "node:assert/strict";
import { writeSync } from "node:fs";

import { inRealTime, inVirtualTime } from "./scenario.cjs";

const [library, when] = process.argv.slice(2);
const install = {
  "node:test": async () => (await import("node:test")).mock.timers.enable(),
  sinon: async () => (await import("sinon")).useFakeTimers({ toNotFake: ["nextTick"] }),
  "sinon with nextTick": async () => (await import("sinon")).useFakeTimers(),
}[library];

if (when === "before") await install();
const steplog = await import("steplog");
if (when === "after") await install();
await inVirtualTime(steplog);
if (library === "sinon with nextTick")
  await assert.rejects(inRealTime(steplog), /process\.nextTick is faked.*toNotFake/);
else await inRealTime(steplog);
writeSync(process.stdout.fd, "done\n");
