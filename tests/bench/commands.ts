// The time that the npm package's commands take, from the start of their process.
import { execFileSync } from "node:child_process";

import { root } from "../../www/scripts/root.mjs";
import type { Row } from "./table.ts";

export function commandRow(args: string[], runs: number): Row {
  const measure = (): number => {
    const start = performance.now();
    execFileSync(process.execPath, ["dist/bin.js", ...args], { cwd: root, stdio: "pipe" });
    return performance.now() - start;
  };
  const ours = Array.from({ length: runs }, measure).sort((a, b) => a - b)[runs >> 1] ?? NaN;
  return { what: `steplog ${args.join(" ")}`, ours, unit: "ms" };
}
