// Runs build commands in the repository's root. None outlives this process.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants, setPriority } from "node:os";
import { resolve } from "node:path";

import { root } from "./root.mjs";
import { spawnable } from "./spawnable.mjs";

export const targetDirectory = resolve(root, process.env["CARGO_TARGET_DIR"] ?? "target");

/** Rejects if the command fails. Its output goes to the terminal. */
export async function run(program: string, args: string[], { lowPriority = false } = {}): Promise<void> {
  const child = spawn(...spawnable(program, args), {
    cwd: root,
    // Two Cargo processes run at once, and their progress bars would overwrite each other.
    env: { ...process.env, CARGO_TERM_PROGRESS_WHEN: "never" },
    stdio: ["ignore", "inherit", "inherit"],
  });
  if (lowPriority && child.pid) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
  const stop = (): boolean => child.kill();
  process.once("exit", stop);
  const [code, signal] = await once(child, "exit").finally(() => process.off("exit", stop));
  if (code !== 0) throw new Error(`${program} ${args.join(" ")} failed (${signal ?? `exit code ${code}`})`);
}
