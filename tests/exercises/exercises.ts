// The built-in exercises, and the solutions in the directories beside this file.
//
// A file's leading comment has the line `// Passes.`, or else `// Problem: REGEXP` and `// Faults: KIND, …` or `none`.
import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import {
  type ExerciseView,
  type CheckFailure,
  Session,
  type Verdict,
  compile,
  setJavaLibrary,
} from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.ts";
import { root } from "../../www/scripts/root.mjs";
import { loadEngine } from "../../www/src/engine/node.ts";

export interface ExpectedFailure {
  problem: RegExp;
  faults: string[];
}

export interface Solution {
  name: string;
  text: string;
  /** Absent if it is right. */
  failure?: ExpectedFailure;
}

export interface Exercise extends ExerciseView {
  name: string;
  /** The experiment file. */
  source: string;
  bytes: Uint8Array;
  /** The built-in solution, and the files. */
  solutions: Solution[];
}

function readSolution(directory: string, name: string): Solution {
  const text = readFileSync(join(directory, name), "utf8");
  if (/^\/\/ Passes\.$/m.test(text)) return { name, text };
  const [, problem, faults] = /^\/\/ Problem: (.+)\r?\n\/\/ Faults: (.+)$/m.exec(text) ?? [];
  assert.ok(problem && faults, `${join(directory, name)} has no expectation`);
  return { name, text, failure: { problem: new RegExp(problem), faults: faults === "none" ? [] : faults.split(", ") } };
}

loadEngine();
setJavaLibrary(readJavaLibrary());

export const exercises: Exercise[] = readdirSync(join(root, "book/experiments"))
  .map((name) => ({ name, path: join(root, "book/experiments", name, "experiment.toml") }))
  .filter(({ path }) => existsSync(path))
  .map(({ name, path }) => ({ name, path, source: readFileSync(path, "utf8") }))
  .filter(({ source }) => /^\[exercise]$/m.test(source))
  .map(({ name, path, source }) => {
    const bytes = compile(name, path, source);
    const session = new Session(bytes, undefined, {});
    const view = session.exercise() ?? assert.fail(`${name} has no exercise`);
    session.free();
    const directory = join(import.meta.dirname, name);
    const files = readdirSync(directory).map((file) => readSolution(directory, file));
    return {
      ...view,
      name,
      source,
      bytes,
      solutions: [{ name: "the built-in solution", text: view.solution }, ...files],
    };
  });

/** Opens a link with `text` as the exercise's program, followed by `actions`. `work` then runs to the last one. */
export function openProgram(
  { bytes, program }: Pick<Exercise, "bytes" | "program">,
  text: string,
  actions: string[] = [],
): Session {
  const session = new Session(bytes, undefined, {});
  session.runUntil(0);
  session.work(Infinity);
  session.openLink([...session.programActions(program, text), ...actions]);
  return session;
}

export function check({ bytes }: { bytes: Uint8Array }, text: string): Verdict {
  const session = new Session(bytes, undefined, {});
  const checker = session.checker(text);
  const { verdict } = checker.work(Infinity);
  checker.free();
  session.free();
  return verdict ?? assert.fail("there is no verdict");
}

export function assertReplays(
  exercise: Pick<Exercise, "bytes" | "program">,
  text: string,
  failure: CheckFailure,
): void {
  const { actions, us, faults } = failure;
  const session = openProgram(exercise, text, actions);
  const { unapplied, stopped } = session.work(Infinity);
  assert.deepEqual({ unapplied, stopped }, { unapplied: [], stopped: undefined });
  session.runUntil(us);
  session.work(Infinity);
  session.seek(us);
  assert.equal(session.position().us, us);
  const linked = session.faultKindsInLink(actions);
  for (const fault of faults) assert.ok(linked.includes(fault), `an earlier link would not tell ${fault}`);
  // A link has the data set apart from its actions.
  const interventions = actions.filter((action) => !action.startsWith("knob."));
  assert.deepEqual(session.linkActions(), [...session.programActions(exercise.program, text), ...interventions]);
  session.free();
}
