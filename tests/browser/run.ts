// `npm test -- browser -- ARGUMENT…` builds a draft of the site, and passes the arguments to Playwright.
import { spawnSync } from "node:child_process";

import { root } from "../../www/scripts/root.mjs";

const commands = [
  ["www/build.mjs", "--draft"],
  ["node_modules/@playwright/test/cli.js", "test", "-c", "tests/browser", ...process.argv.slice(2)],
];
const passes = (args: string[]): boolean =>
  spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" }).status === 0;
process.exitCode = commands.every(passes) ? 0 : 1;
