// Runs `wasm-pack test` in headless Chromium. First puts the built engine, the compiled experiments and the native
// reports where the test server finds them.
import { spawnSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { SEEDS, experiments, run } from "../support/experiments.mjs";
import { chromium, root } from "../support/install.mjs";

async function nativeReport(name: string, seed: number): Promise<unknown> {
  const { report, stderr } = await run("release", name, "--seed", seed);
  if (!report) throw new Error(`${name}, seed ${seed}: ${stderr}`);
  return report;
}

const generated = join(import.meta.dirname, "generated");
rmSync(generated, { recursive: true, force: true });
for (const built of ["www/pkg", "www/public/experiments"]) cpSync(join(root, built), generated, { recursive: true });
const reports: unknown[] = [];
for (const name of experiments) reports.push(...(await Promise.all(SEEDS.map((seed) => nativeReport(name, seed)))));
writeFileSync(join(generated, "native-reports.json"), JSON.stringify(reports));

const options = ["--headless", "--chrome", "--mode", "no-install", "--chromedriver", chromium().driver];
const { status } = spawnSync("wasm-pack", ["test", ...options, import.meta.dirname], {
  env: { ...process.env, WASM_BINDGEN_TEST_TIMEOUT: "600" },
  stdio: "inherit",
});
process.exitCode = status ?? 1;
