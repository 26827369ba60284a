// Runs build commands in the repository's root. None outlives this process.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { constants, setPriority } from "node:os";
import { resolve } from "node:path";
import { promisify } from "node:util";

import { root } from "./root.mjs";
import { spawnable } from "./spawnable.mjs";

export const targetDirectory = resolve(root, process.env["CARGO_TARGET_DIR"] ?? "target");

interface RunOptions<Message> {
  lowPriority?: boolean;
  env?: NodeJS.ProcessEnv;
  /** Receives what a Node program passes to `process.send`. */
  onMessage?: (message: Message) => void;
}

/** Runs a command, and rejects if it fails. Its output goes to the terminal. */
export async function run<Message>(program: string, args: string[], options: RunOptions<Message> = {}): Promise<void> {
  const { lowPriority, env, onMessage } = options;
  const child = spawn(...spawnable(program, args), {
    cwd: root,
    // Two Cargo processes run at once, and their progress bars would overwrite each other.
    env: { ...process.env, CARGO_TERM_PROGRESS_WHEN: "never", ...env },
    stdio: ["ignore", "inherit", "inherit", ...(onMessage ? (["ipc"] as const) : [])],
  });
  child.on("message", (message) => onMessage?.(message as Message));
  if (lowPriority && child.pid) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);

  const stop = (): boolean => child.kill();
  // By default, SIGTERM ends a process without its `exit` event.
  const exit = (): never => process.exit(128 + constants.signals.SIGTERM);
  process.once("exit", stop).once("SIGTERM", exit);

  const [code, signal] = await once(child, "exit").finally(() => process.off("exit", stop).off("SIGTERM", exit));
  if (code !== 0) throw new Error(`${program} ${args.join(" ")} failed (${signal ?? `exit code ${code}`})`);
}

/** The standard output of a short command, trimmed. Rejects if it fails. */
export async function output(program: string, args: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(...spawnable(program, args), { cwd: root, maxBuffer: 64 << 20 });
  return stdout.trim();
}
