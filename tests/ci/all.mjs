// `npm test`: the main checks. `npm test -- PART…` runs the named parts, and `--resume` only the checks that have not
// passed on these sources.
import { root } from "../../www/scripts/root.mjs";
import * as toolchain from "../../www/scripts/toolchain.mjs";
import * as install from "../support/install.mjs";
import { exitUnsupported, isLinux, isWindows } from "../support/platform.mjs";

/** Why a part cannot run on this system. */
const UNSUPPORTED = {
  ...(!isLinux && {
    codecs: "needs Linux for the reference codecs",
    java: "needs Linux for tests/oracle/kafka, the shell script that fetches Kafka's jars",
    "random-java": "needs Linux for tests/oracle/kafka",
    "exercises-on-kafka": "needs Linux for tests/oracle/kafka",
    limits: "needs Linux for /proc and resource limits",
    clients: "needs Linux for tests/oracle/kafka",
    oracle: "needs Linux for tests/oracle/kafka",
    browsers: "needs Linux for WebKitGTK and Xvfb",
  }),
  ...(isWindows && { real: "needs Unix signals", installed: "needs Unix signals", scripts: "needs Unix" }),
};

const args = process.argv.slice(2);
const wanted = args.filter((arg) => arg !== "--resume");
const isSupported = (name) => !Object.hasOwn(UNSUPPORTED, name);
const requireSupport = (name) => isSupported(name) || exitUnsupported(`The part ${name} ${UNSUPPORTED[name]}.`);
// Before the npm packages are installed.
wanted.forEach(requireSupport);

await import("../../www/scripts/typescript.mjs");
const { SELECTIONS, onOneSite } = await import("./parts.ts");
const { PassedChecks } = await import("./passed-checks.ts");
const { runAll } = await import("./steps.mjs");

const unknown = wanted.filter((name) => !SELECTIONS.has(name));
if (unknown.length > 0) {
  console.error(`no part called ${unknown.join(", ")}; there are ${[...SELECTIONS.keys()].join(", ")}`);
  process.exit(2);
}
const selected = new Set();
for (const selection of wanted.length > 0 ? wanted : ["main"])
  for (const [name, checks] of Object.entries(SELECTIONS.get(selection))) {
    if (selection !== "rest") requireSupport(name);
    if (isSupported(name)) checks.forEach((check) => selected.add(check));
    else console.log(`Skipping the part ${name}: it ${UNSUPPORTED[name]}.`);
  }
const checks = onOneSite([...selected]);
toolchain.rust();
// On Windows the tests that use kcat are not compiled.
if (!isWindows) install.kcat();
for (const tool of new Set(checks.flatMap(({ tools = [] }) => tools))) tool();
await runAll(checks, new PassedChecks(root), args.includes("--resume"));
