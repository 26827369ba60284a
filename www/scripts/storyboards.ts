// Stores the storyboards of the built-in lessons, and the opening pictures of the playgrounds, in
// www/public/storyboards.
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

import { type CompiledExperiment, Session } from "../pkg/steplog.js";
import { storyboardFile } from "../src/bin/storyboard-file.js";
import type { StoryboardIndex } from "../src/lab/storyboards.js";
import { type StoredOpening, openingFile, stillOf } from "../src/engine/still.js";
import { isPlayground } from "../src/catalog/location.js";
import { root } from "./root.mjs";

export const storyboardDirectory = join(root, "www/public/storyboards");

/**
 * Writes the files that the page is bundled with. Call `loadEngine` first. The page's engine makes the lessons'
 * storyboards itself if `withLessons` is false, and until `writeStoryboards` has run.
 */
export function writeIndexAndOpenings(experiments: CompiledExperiment[], withLessons: boolean): StoryboardIndex {
  const lessons = experiments.filter(({ narrated, runModes }) => withLessons && narrated && runModes.includes("page"));
  const hash = createHash("sha256").update(readFileSync(join(root, "www/pkg/steplog_bg.wasm")));
  for (const { bytes } of lessons) hash.update(bytes);
  const index: StoryboardIndex = { version: hash.digest("hex").slice(0, 16), lessons: lessons.map(({ name }) => name) };

  rmSync(storyboardDirectory, { recursive: true, force: true });
  mkdirSync(storyboardDirectory);
  writeFileSync(join(storyboardDirectory, "index.json"), JSON.stringify(index));

  for (const { name, bytes } of experiments.filter(({ name }) => isPlayground(name)))
    writeFileSync(join(root, "www/public", openingFile(name)), gzipSync(JSON.stringify(openingOf(bytes, index))));
  return index;
}

export function writeStoryboards(experiments: CompiledExperiment[], { version, lessons }: StoryboardIndex): void {
  for (const { name, bytes } of experiments.filter(({ name }) => lessons.includes(name)))
    writeFileSync(join(storyboardDirectory, `${name}.bin`), storyboardFile(bytes, { version }));
}

function openingOf(compiled: Uint8Array, { version }: StoryboardIndex): StoredOpening {
  const session = new Session(compiled, undefined, {});
  try {
    session.runUntil(0);
    session.work(Infinity);
    const us = session.lesson().opening?.us ?? 0;
    session.runUntil(us);
    session.work(Infinity);
    session.seek(us);
    return { ...stillOf(session), controls: session.controls(), version };
  } finally {
    session.free();
  }
}
