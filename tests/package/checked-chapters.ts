// Checks several chapters with one command, because each start of the engine takes a second.
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import type { BlockReport } from "../../www/src/bin/chapter/report.js";
import { expect } from "./fixtures.ts";
import { newDirectory, steplog } from "./project.ts";

export async function allBlocks(chapters: string[]): Promise<BlockReport[][]> {
  const directory = newDirectory();
  for (const [index, text] of chapters.entries()) writeFileSync(join(directory, `${index}.md`), text);
  const { stdout } = await steplog(directory, "check", ".", "--json");
  const { blocks } = JSON.parse(stdout) as { blocks: BlockReport[] };
  return chapters.map((_, index) => blocks.filter(({ file }) => file === `${index}.md`));
}

/** The last block of each chapter. */
export async function lastBlocks(chapters: string[]): Promise<(BlockReport | undefined)[]> {
  return (await allBlocks(chapters)).map((blocks) => blocks.at(-1));
}

/** The pattern is for the output of a block that passes, and otherwise for its reasons. */
export async function expectLast(status: string, cases: [string, RegExp][]): Promise<void> {
  const blocks = await lastBlocks(cases.map(([text]) => text));
  for (const [index, [text, pattern]] of cases.entries()) {
    const block = blocks[index];
    expect.soft(block?.status, `${text}${block?.reasons.join()}`).toBe(status);
    expect.soft((status === "passed" ? block?.output : block?.reasons)?.join("\n"), text).toMatch(pattern);
  }
}
