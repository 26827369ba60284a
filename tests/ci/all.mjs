// `npm test` runs what CI runs, and `npm test -- PART…` the named parts of that. `--release` selects the longer checks
// instead, and `--resume` only those that have not passed on these sources.
// `npm test -- PART -- ARGUMENT…` starts the part's own runner.
import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";

import { root } from "../../www/scripts/root.mjs";
import * as toolchain from "../../www/scripts/toolchain.mjs";
import * as install from "../support/install.mjs";
import { exitUnsupported, isLinux, isWindows } from "../support/platform.mjs";

/** Why a part cannot run on this system. */
const UNSUPPORTED = {
  ...(!isLinux && {
    codecs: "needs Linux for the reference codecs",
    java: "needs Linux for tests/oracle/kafka, the shell script that fetches Kafka's jars",
    limits: "needs Linux for /proc and resource limits",
    clients: "needs Linux for tests/oracle/kafka",
    "browser/smoke": "needs Linux for WebKitGTK and Xvfb",
  }),
  ...(isWindows &&
    Object.fromEntries(
      ["run-modes", "kill", "bench", "support", "platforms", "ci"].map((name) => [name, "needs Unix"]),
    )),
};

function refuse(message) {
  console.error(message);
  process.exit(2);
}

const args = process.argv.slice(2);
const separator = args.includes("--") ? args.indexOf("--") : args.length;
const { values, positionals: wanted } = parseArgs({
  args: args.slice(0, separator),
  options: { release: { type: "boolean" }, resume: { type: "boolean" } },
  allowPositionals: true,
});
// Before the npm packages are installed.
for (const name of wanted) if (UNSUPPORTED[name]) exitUnsupported(`The part ${name} ${UNSUPPORTED[name]}.`);

await import("../../www/scripts/typescript.mjs");
const { BY_NAME, CI, RELEASE, RUNNERS } = await import("./parts.ts");
const { PassedChecks } = await import("./passed-checks.ts");
const { runAll } = await import("./steps.mjs");

if (separator < args.length) {
  if (wanted.length !== 1 || !Object.hasOwn(RUNNERS, wanted[0]))
    refuse(`name one of these parts before --: ${Object.keys(RUNNERS).join(", ")}`);
  const [, ...runner] = RUNNERS[wanted[0]].split(" ");
  // The runner gets the terminal's Ctrl-C too, and cleans up first.
  process.on("SIGINT", () => undefined);
  const { status } = spawnSync(process.execPath, [...runner, ...args.slice(separator + 1)], {
    cwd: root,
    stdio: "inherit",
  });
  process.exit(status ?? 1);
}

const all = values.release ? RELEASE : CI;
// A part that CI does not run needs no `--release`.
const parts = values.release ? RELEASE : { ...BY_NAME, ...RELEASE, ...CI };
const unknown = wanted.filter((name) => !Object.hasOwn(parts, name));
if (unknown.length > 0)
  refuse(`no part called ${unknown.join(", ")}; there are ${Object.keys(parts).sort().join(", ")}`);

const checks = (wanted.length > 0 ? wanted : Object.keys(all)).flatMap((name) => {
  if (!UNSUPPORTED[name]) return parts[name];
  console.log(`Skipping the part ${name}: it ${UNSUPPORTED[name]}.`);
  return [];
});
toolchain.rust();
// On Windows the tests that use kcat are not compiled.
if (!isWindows) install.kcat();
for (const tool of new Set(checks.flatMap(({ tools = [] }) => tools))) tool();
await runAll(checks, new PassedChecks(root), values.resume);
