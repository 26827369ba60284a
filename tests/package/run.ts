// Packs the npm package that `npm run build` has left in dist, installs it in an empty directory, and tests it there.
// `--all` adds the tests that are tagged @long, which install many packages, and need Python and a full build.
// `--main` runs only the files of `npm test`, and `--rest` all others.
// Other arguments go to Playwright. Without any, the tests of `createCluster` in *.test.ts also run.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { steplog } from "../support/binary.mjs";
import { chromium } from "../support/install.mjs";
import { npm } from "./project.ts";

const MAIN = ["bin.spec.ts", "cluster.test.ts", "cluster-listen.test.ts"];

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

  const scope = process.argv.find((arg) => ["--all", "--main", "--rest"].includes(arg)) ?? "";
  const args = process.argv.slice(2).filter((arg) => arg !== scope);
  const filesOf = (kind: string): string[] =>
    readdirSync(import.meta.dirname)
      .filter((file) => file.endsWith(`.${kind}.ts`) && scope !== (MAIN.includes(file) ? "--rest" : "--main"))
      .map((file) => `tests/package/${file}`);
  const env = { ...process.env, STEPLOG_TARBALL: tarball };
  const passes = (...command: string[]): boolean =>
    spawnSync(process.execPath, command, { cwd: root, env, stdio: "inherit" }).status === 0;
  const playwright = ["node_modules/@playwright/test/cli.js", "test", "-c", "tests/package"];
  const options = [`--output=target/playwright/package${scope}`, ...(scope === "--all" ? [] : ["--grep-invert=@long"])];
  const results = [
    passes(...playwright, ...options, ...(args.length > 0 ? args : filesOf("spec"))),
    args.length > 0 || passes("--import=tsx", "--test", "--test-reporter=tap", ...filesOf("test")),
  ];
  process.exitCode = results.includes(false) ? 1 : 0;
} finally {
  rmSync(directory, { recursive: true, force: true });
}
