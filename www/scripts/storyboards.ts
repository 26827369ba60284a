// Stores the storyboards of the built-in lessons in www/public/storyboards. src/lab/storyboards.ts has the format.
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

import { root } from "../../tests/support/install.mjs";
import { type CompiledExperiment, Session } from "../pkg/steplog.js";
import type { Knobs, Storyboard, StoryboardIndex, StoryboardsHeader } from "../src/lab/storyboards.js";

export const storyboardDirectory = join(root, "www/public/storyboards");

/** Call `loadEngine` first. */
export function writeStoryboards(experiments: CompiledExperiment[]): void {
  const lessons = experiments.filter(({ narrated, runModes }) => narrated && runModes.includes("page"));
  const hash = createHash("sha256").update(readFileSync(join(root, "www/pkg/steplog_bg.wasm")));
  for (const { bytes } of lessons) hash.update(bytes);
  const index: StoryboardIndex = { version: hash.digest("hex").slice(0, 16), lessons: lessons.map(({ name }) => name) };
  rmSync(storyboardDirectory, { recursive: true, force: true });
  mkdirSync(storyboardDirectory);
  for (const { name, bytes } of lessons) {
    const made = knobChoices(bytes).map((knobs) => ({ knobs, storyboard: storyboardOf(bytes, knobs) }));
    const variants = made.filter(({ storyboard }) => storyboard.steps.length > 0);
    const header: StoryboardsHeader = {
      version: index.version,
      variants: variants.map(({ knobs, storyboard }) => ({ knobs, seed: storyboard.lesson.seed })),
    };
    const lines = [header, ...variants.map(({ storyboard }) => storyboard)].map((line) => JSON.stringify(line));
    writeFileSync(join(storyboardDirectory, `${name}.bin`), gzipSync(lines.join("\n")));
  }
  writeFileSync(join(storyboardDirectory, "index.json"), JSON.stringify(index));
}

/** Every combination of knob values. The defaults come first. */
export function knobChoices(compiled: Uint8Array): Knobs[] {
  const session = new Session(compiled, undefined, {});
  const { knobs } = session.lesson();
  session.free();
  return knobs.reduce<Knobs[]>(
    (choices, { name, values, default: usual }) => {
      const ordered = [usual, ...values.map(({ value }) => value).filter((value) => value !== usual)];
      return choices.flatMap((choice) => ordered.map((value) => ({ ...choice, [name]: value })));
    },
    [{}],
  );
}

function storyboardOf(compiled: Uint8Array, knobs: Knobs): Storyboard {
  const session = new Session(compiled, undefined, knobs);
  try {
    session.work(Infinity);
    const timeline = session.timeline();
    const steps = timeline.steps.map((_, step) => ({ shots: session.shots(step), position: session.position() }));
    const clients = steps.at(-1)?.shots.at(-1)?.scene.clients ?? [];
    const programs = clients.filter(({ processed }) => processed).map(({ name }) => [name, session.code(name).program]);
    return {
      lesson: session.lesson(),
      timeline,
      outcome: session.branches()[0]?.outcome,
      programs: Object.fromEntries(programs) as Storyboard["programs"],
      steps,
    };
  } finally {
    session.free();
  }
}
