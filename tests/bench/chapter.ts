// The time that `steplog check` takes for a chapter, from the start of its process.
import { execFileSync } from "node:child_process";

import { root } from "../../www/scripts/root.mjs";
import type { Row } from "./table.ts";

export function chapterRow(chapter: string, runs: number): Row {
  const measure = (): number => {
    const start = performance.now();
    execFileSync(process.execPath, ["dist/bin.js", "check", chapter], { cwd: root });
    return performance.now() - start;
  };
  const ours = Array.from({ length: runs }, measure).sort((a, b) => a - b)[runs >> 1] ?? NaN;
  return { what: `steplog check ${chapter}`, ours, unit: "ms" };
}
