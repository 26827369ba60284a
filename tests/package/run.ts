// Packs the npm package that `npm run build` has left in dist, installs it in an empty directory, and tests it there.
// `--long` runs the tests that are tagged @long in place of the others. Some install many packages, or need Python.
// Other arguments go to Playwright, and select among all tests. Without any, the tests of `createCluster` in
// *.test.ts also run.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { steplog } from "../support/binary.mjs";
import { chromium } from "../support/install.mjs";
import { npm } from "./project.ts";

if (!existsSync(join(root, "dist/bin.js"))) {
  console.error("dist has no package. Run `npm run build` first.");
  process.exit(2);
}
if (!existsSync(steplog)) {
  console.error(`The tests compare the package with ${steplog}, which is missing. Run \`npm test -- build\` first.`);
  process.exit(2);
}
chromium();

const directory = mkdtempSync(join(tmpdir(), "steplog-package-"));
// Playwright also gets the terminal's Ctrl-C, and ends first.
process.on("SIGINT", () => undefined);
try {
  const packed = await npm(root, "pack", "--ignore-scripts", "--silent", "--pack-destination", directory);
  const tarball = join(directory, packed.trim());
  const project = join(directory, "project");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  await npm(project, "install", "--offline", tarball);

  const isLong = process.argv.includes("--long");
  const args = process.argv.slice(2).filter((arg) => arg !== "--long");
  const nodeTests = readdirSync(import.meta.dirname)
    .filter((file) => file.endsWith(".test.ts"))
    .map((file) => `tests/package/${file}`);
  const env = { ...process.env, STEPLOG_TARBALL: tarball };
  const passes = (...command: string[]): boolean =>
    spawnSync(process.execPath, command, { cwd: root, env, stdio: "inherit" }).status === 0;
  const playwright = ["node_modules/@playwright/test/cli.js", "test", "-c", "tests/package"];
  const selection = isLong ? ["--grep=@long"] : args.length > 0 ? [] : ["--grep-invert=@long"];
  const options = ["--output=target/playwright/package", ...selection];
  const results = [
    passes(...playwright, ...options, ...args),
    isLong || args.length > 0 || passes("--import=tsx", "--test", "--test-reporter=tap", ...nodeTests),
  ];
  process.exitCode = results.includes(false) ? 1 : 0;
} finally {
  rmSync(directory, { recursive: true, force: true });
}
