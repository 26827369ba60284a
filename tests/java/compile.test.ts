// Every Java program compiles against kafka-clients 4.3.0.
import assert from "node:assert/strict";
import { test } from "node:test";

import { type Listed, compile, experiments, fixture, generate } from "./programs.js";
import { isRunnable } from "./recorded.js";

const combinations = (knobs: Listed["knobs"]): string[][] =>
  knobs.reduce<string[][]>(
    (earlier, { name, values }) =>
      earlier.flatMap((choices) => values.map((value) => [...choices, `${name}=${value}`])),
    [[]],
  );

test("the programs of every experiment compile, for every combination of knobs", (t) => {
  const programs = [
    ...experiments.flatMap(({ name, knobs }) => combinations(knobs).flatMap((choices) => generate(name, choices))),
    ...["every-statement", "hostile-text", "unusual-control-flow", "decisions", "share-statements"].flatMap((name) =>
      generate(fixture(name)),
    ),
  ];
  const withoutHeader = (source: string): string => source.slice(source.indexOf("\nimport "));
  const distinct = [...new Map(programs.map((program) => [withoutHeader(program.source), program])).values()];
  assert.ok(distinct.length > experiments.length);
  compile(distinct);
  t.diagnostic(`${programs.length} programs, ${distinct.length} distinct`);
});

test("no program of a recorded experiment without faults asks on the terminal", () => {
  const programs = experiments.filter(isRunnable).flatMap(({ name }) => generate(name));
  assert.deepEqual(
    programs.flatMap(({ source }) => source.match(/askUser\(".*/g) ?? []),
    [],
  );
});
