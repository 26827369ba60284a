// Runs the project's checks concurrently, prints their output, and sums their test counts.
import { spawn } from "node:child_process";
import { constants, setPriority } from "node:os";
import { root } from "../../www/scripts/root.mjs";
import { spawnable } from "../../www/scripts/spawnable.mjs";
import { excerpt } from "./excerpt.ts";

/** The summary lines of the test runners. `read` returns [passed, failed] for one match. */
const COUNTS = [
  { of: /^test result: \w+\. (\d+) passed; (\d+) failed/gm, read: (m) => [Number(m[1]), Number(m[2])] }, // cargo, wasm-bindgen-test
  { of: /^(?:#|ℹ) pass (\d+)$/gm, read: (m) => [Number(m[1]), 0] }, // node --test
  { of: /^(?:#|ℹ) fail (\d+)$/gm, read: (m) => [0, Number(m[1])] },
  { of: /^ +(\d+) passed \(/gm, read: (m) => [Number(m[1]), 0] }, // playwright
  { of: /^ +(\d+) failed$/gm, read: (m) => [0, Number(m[1])] },
  { of: /^(\d+) passed, (\d+) failed$/gm, read: (m) => [Number(m[1]), Number(m[2])] }, // our own programs
];

function run({ command: [program, ...args], env, hasLowPriority }) {
  return new Promise((resolve) => {
    const child = spawn(...spawnable(program, args), {
      cwd: root,
      env: { ...process.env, FORCE_COLOR: "0", NO_COLOR: "1", ...env },
      stdio: ["ignore", "pipe", "pipe"],
    });
    if (hasLowPriority && child.pid) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text) => (output += text));
    child.on("error", (error) => resolve({ code: 127, output: String(error) }));
    child.on("close", (code) => resolve({ code: code ?? 1, output }));
  });
}

/** Many checks use only one core. */
const CONCURRENT_CHECKS = 2;
const REMINDER_MS = 30_000;

/** Prints the check's output in one piece when it ends, so that concurrent checks do not interleave. */
async function runCheck(check) {
  const { name, command, counts } = check;
  const started = Date.now();
  const seconds = () => Math.round((Date.now() - started) / 1000);
  console.log(`── ${name}: ${command.join(" ")}`);
  const reminder = setInterval(() => console.log(`── ${name}: running for ${seconds()} s`), REMINDER_MS);
  const { code, output } = await run(check);
  clearInterval(reminder);
  let passed = 0;
  let failed = 0;
  if (counts)
    for (const { of, read } of COUNTS)
      for (const match of output.matchAll(of)) {
        const [a, b] = read(match);
        passed += a;
        failed += b;
      }
  else passed = code === 0 ? 1 : 0;
  // A runner that failed without counting a failure (it did not compile, it crashed), or counted nothing at all.
  if (failed === 0 && (code !== 0 || passed === 0)) failed = 1;
  console.log(`${output}── ${name}: ${passed} passed, ${failed} failed in ${seconds()} s`);
  return { passed, failed, output };
}

function hasRoom(check, running) {
  if ([check, ...running].some(({ isExclusive }) => isExclusive)) return running.length === 0;
  return running.filter(({ waits }) => waits === check.waits).length < (check.waits ? 1 : CONCURRENT_CHECKS);
}

/** Starts each check, in order, as soon as it can run. Returns a map from check to result. */
async function schedule(checks, passedChecks) {
  const withNeeds = (check) => [...check.needs.flatMap(withNeeds), check];
  const waiting = new Set(checks.flatMap(withNeeds));
  const running = new Map();
  const results = new Map();
  const canStart = (check) => hasRoom(check, [...running.keys()]) && check.needs.every((need) => results.has(need));
  const start = async (check) => {
    const broken = check.needs.find((need) => results.get(need).failed > 0);
    if (broken) console.log(`── ${check.name}: not run, because ${broken.name} failed`);
    results.set(check, broken ? { passed: 0, failed: 1 } : await runCheck(check));
    passedChecks.record(check.name, results.get(check).failed === 0);
    return check;
  };
  while (waiting.size + running.size > 0) {
    const next = [...waiting].find(canStart);
    if (next) {
      waiting.delete(next);
      running.set(next, start(next));
    } else running.delete(await Promise.race(running.values()));
  }
  return results;
}

/** @param {import("./parts.ts").Check[]} checks */
export async function runAll(checks, passedChecks, resumes) {
  const skipped = checks.filter(({ name }) => resumes && passedChecks.has(name));
  for (const { name } of skipped) console.log(`── ${name}: passed earlier on these sources`);
  const due = checks.filter((check) => !skipped.includes(check));
  const results = [...(await schedule(due, passedChecks))];
  const [passed, failed] = ["passed", "failed"].map((key) => results.reduce((sum, [, result]) => sum + result[key], 0));
  const failures = results.filter(([, result]) => result.failed > 0);
  for (const [{ name }, { output }] of failures) if (output) console.log(`\n── failure in ${name}\n${excerpt(output)}`);
  if (failures.length > 0) console.log(`\nfailed: ${failures.map(([{ name }]) => name).join("; ")}`);
  console.log(`${passed} passed, ${failed} failed`);
  process.exitCode = failed > 0 || passed + skipped.length === 0 ? 1 : 0;
}
