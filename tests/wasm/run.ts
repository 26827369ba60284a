// Runs `wasm-pack test` in headless Chromium. First puts the built engine, the compiled experiments and the native
// reports where the test server finds them.
import { spawnSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { readJavaLibrary } from "../../www/scripts/java-library.ts";
import { root } from "../../www/scripts/root.mjs";
import { sandboxArguments } from "../support/browsers.mjs";
import { SEEDS, experiments, run } from "../support/experiments.mjs";
import { chromedriver, chromium } from "../support/install.mjs";

async function nativeReport(name: string, seed: number): Promise<unknown> {
  const { report, stderr } = await run(name, "--seed", seed);
  if (!report) throw new Error(`${name}, seed ${seed}: ${stderr}`);
  return report;
}

const generated = join(import.meta.dirname, "generated");
rmSync(generated, { recursive: true, force: true });
for (const built of ["www/pkg", "www/public/experiments"]) cpSync(join(root, built), generated, { recursive: true });
writeFileSync(join(generated, "java-library.json"), JSON.stringify(readJavaLibrary()));
const reports: unknown[] = [];
for (const name of experiments) reports.push(...(await Promise.all(SEEDS.map((seed) => nativeReport(name, seed)))));
writeFileSync(join(generated, "native-reports.json"), JSON.stringify(reports));

const capabilities = join(generated, "webdriver.json");
const args = [
  "--headless",
  "--disable-gpu",
  "--disable-dev-shm-usage",
  "--disable-background-networking",
  ...sandboxArguments,
];
writeFileSync(capabilities, JSON.stringify({ "goog:chromeOptions": { binary: chromium(), args } }));

const options = ["--headless", "--chrome", "--mode", "no-install", "--chromedriver", chromedriver()];
const { status } = spawnSync("wasm-pack", ["test", ...options, import.meta.dirname], {
  env: { ...process.env, WASM_BINDGEN_TEST_TIMEOUT: "600", WASM_BINDGEN_TEST_WEBDRIVER_JSON: capabilities },
  stdio: "inherit",
});
process.exitCode = status ?? 1;
