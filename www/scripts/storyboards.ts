// Stores the storyboards of the built-in lessons in www/public/storyboards.
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { CompiledExperiment } from "../pkg/steplog.js";
import { storyboardFile } from "../src/bin/storyboard-file.js";
import type { StoryboardIndex } from "../src/lab/storyboards.js";
import { root } from "./root.mjs";

export const storyboardDirectory = join(root, "www/public/storyboards");

/** Call `loadEngine` first. */
export function writeStoryboards(experiments: CompiledExperiment[]): void {
  const lessons = experiments.filter(({ narrated, runModes }) => narrated && runModes.includes("page"));
  const hash = createHash("sha256").update(readFileSync(join(root, "www/pkg/steplog_bg.wasm")));
  for (const { bytes } of lessons) hash.update(bytes);
  const index: StoryboardIndex = { version: hash.digest("hex").slice(0, 16), lessons: lessons.map(({ name }) => name) };
  rmSync(storyboardDirectory, { recursive: true, force: true });
  mkdirSync(storyboardDirectory);
  for (const { name, bytes } of lessons)
    writeFileSync(join(storyboardDirectory, `${name}.bin`), storyboardFile(bytes, { version: index.version }));
  writeFileSync(join(storyboardDirectory, "index.json"), JSON.stringify(index));
}
