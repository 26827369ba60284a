// `npm run test:real`: every experiment that has facts and this run mode, with real processes, in real time.
import { spawnSync } from "node:child_process";
import { broken, judgedIn, run } from "../support/experiments.mjs";
import * as install from "../support/install.mjs";
import { requireUnix } from "../support/platform.mjs";

requireUnix("npm run test:real", "SIGSTOP");
install.rust();
const build = spawnSync("cargo", ["build", "--release", "--bin", "steplog"], { cwd: install.root, stdio: "inherit" });
if (build.status !== 0) process.exit(1);

const names = judgedIn("real");
let failed = 0;
for (const name of names) {
  const { code, report, stderr } = await run("release", name, "--real");
  const why = code === 0 ? "" : `exit ${code}: ${report ? broken(report).join("; ") : stderr.trim()}`;
  if (code !== 0) failed += 1;
  console.log(`${code === 0 ? "ok    " : "FAILED"} ${name} ${why}`);
}
console.log(`${names.length - failed} passed, ${failed} failed`);
process.exit(failed > 0 ? 1 : 0);
