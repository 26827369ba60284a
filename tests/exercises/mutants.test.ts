// Tests the checker: each mutant of a built-in solution fails, or mutants.toml says why it may pass.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { parse } from "smol-toml";

import { Session } from "../../www/pkg/steplog.js";
import { type Exercise, check, exercises } from "./exercises.ts";
import { mutantsOf } from "./mutants.ts";

const EXPLAINED = parse(readFileSync(new URL("mutants.toml", import.meta.url), "utf8")) as Record<
  string,
  { mutants: string[] }[]
>;

function compiles({ bytes }: Exercise, text: string): boolean {
  const session = new Session(bytes, undefined, {});
  try {
    session.checker(text).free();
    return true;
  } catch (error) {
    if (error instanceof Error && "texts" in error) return false;
    throw error;
  } finally {
    session.free();
  }
}

for (const exercise of exercises)
  test(`every passing mutant of ${exercise.name} is explained`, (t) => {
    const mutants = [...mutantsOf(exercise.solution)].filter(([, text]) => compiles(exercise, text));
    const passing = mutants.filter(([, text]) => !check(exercise, text).failure).map(([name]) => name);
    t.diagnostic(`${mutants.length} mutants compile, and ${passing.length} pass`);
    assert.ok(passing.length < mutants.length);
    assert.deepEqual(passing.sort(), EXPLAINED[exercise.name]?.flatMap(({ mutants }) => mutants).sort());
  });
