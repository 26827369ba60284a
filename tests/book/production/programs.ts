// The Java that a reader sees in the chapters and the lessons.
import assert from "node:assert/strict";

import { parse } from "smol-toml";

import { Session } from "../../../www/pkg/steplog.js";
import { compileExperiments } from "../../../www/scripts/experiments.ts";
import { exercises } from "../../exercises/exercises.ts";
import { samples } from "../../java/book/samples.ts";

export type Program = [name: string, code: string];
type Knobs = Record<string, string>;

/** The parts of an experiment's file that matter here. */
interface File {
  knob?: { name: string; values: unknown[] }[];
  client?: { name: string; java?: unknown; only?: Record<string, unknown> }[];
}

/** java-listings.test.ts checks that the Chinese ones are the same. */
export const listings = samples("en")
  .filter(({ kind }) => kind === "java")
  .map(({ lab, page, code }): Program => [lab ?? page, code]);

export const listing = (lab: string): string => listings.find(([name]) => name === lab)?.[1] ?? assert.fail(lab);

export const solutions = exercises.map(({ name, solution }): Program => [name, solution]);

const combinations = ({ knob = [] }: File): Knobs[] =>
  knob.reduce<Knobs[]>(
    (all, { name, values }) => all.flatMap((knobs) => values.map((value) => ({ ...knobs, [name]: String(value) }))),
    [{}],
  );

/** A scenario has its own names and times. */
const OF_SCENARIO = /\.(id|ms)$/;

/** What the Code tab shows for each Java client and all knob values: its settings, and its program. */
export function* lessonPrograms(): Generator<Program> {
  const { compiled, sources } = compileExperiments();
  for (const { name: lesson, bytes, isExercise } of compiled.values()) {
    if (isExercise) continue;
    const file = parse(sources.get(lesson) ?? assert.fail(lesson)) as File;
    for (const { name, only = {} } of file.client?.filter(({ java }) => java) ?? [])
      for (const knobs of combinations(file)) {
        const exists = Object.entries(only).every(([knob, values]) =>
          [values].flat().some((value) => String(value) === knobs[knob]),
        );
        if (!exists) continue;
        const session = new Session(bytes, undefined, knobs);
        const { config } = session.lesson().clients.find((client) => client.name === name) ?? assert.fail(name);
        const settings = config
          .filter(([key]) => !OF_SCENARIO.test(key))
          .map(([key, value]) => `props.put("${key}", "${value}");`);
        yield [
          [lesson, name, ...Object.values(knobs)].join(" "),
          [...settings, ...session.code(name).program].join("\n"),
        ];
        session.free();
      }
  }
}
