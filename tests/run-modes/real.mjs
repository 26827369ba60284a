// `npm test -- run-modes --`: runs every experiment that has facts and supports this run mode, with real processes.
import { buildSteplog } from "../support/binary.mjs";
import { broken, judgedIn, run } from "../support/experiments.mjs";
import { requireUnix } from "../support/platform.mjs";

requireUnix("npm test -- run-modes --", "SIGSTOP");
buildSteplog();

const names = judgedIn("real");
let failed = 0;
for (const name of names) {
  const { code, report, stderr } = await run(name, "--real");
  const why = code === 0 ? "" : `exit ${code}: ${report ? broken(report).join("; ") : stderr.trim()}`;
  if (code !== 0) failed += 1;
  console.log(`${code === 0 ? "ok    " : "FAILED"} ${name} ${why}`);
}
console.log(`${names.length - failed} passed, ${failed} failed`);
process.exit(failed > 0 ? 1 : 0);
