// A user's projects, in the temporary directory of run.ts, and the programs that the user runs there.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Writable } from "node:stream";
import { setTimeout } from "node:timers/promises";

import { root } from "../../www/scripts/root.mjs";
import { spawnable } from "../../www/scripts/spawnable.mjs";

export const tarball = process.env["STEPLOG_TARBALL"] ?? "";
/** It has nothing but the package. */
export const project = join(dirname(tarball), "project");
export const installed = join(project, "node_modules/steplog");
export const bin = join(installed, "dist/bin.js");

const POLL_MS = 50;

export interface Result {
  status: number | null;
  stdout: string;
  stderr: string;
}

export interface Running {
  input: Writable;
  output: Omit<Result, "status">;
  ended: Promise<Result>;
  /** Sends Ctrl-C, or another signal. */
  stop(signal?: NodeJS.Signals): Promise<Result>;
}

export function start(cwd: string, program: string, ...args: string[]): Running {
  const child = spawn(...spawnable(program, args), {
    cwd,
    // Vite's preview server sets NODE_ENV in this process, which would make npm omit devDependencies.
    env: {
      ...process.env,
      NODE_ENV: undefined,
      FORCE_COLOR: undefined,
      NO_COLOR: "1",
      npm_config_audit: "false",
      npm_config_fund: "false",
    },
  });
  const output = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const)
    child[stream].setEncoding("utf8").on("data", (text: string) => (output[stream] += text));
  const ended = once(child, "close").then(([status]) => ({ status: status as number | null, ...output }));
  return { input: child.stdin, output, ended, stop: (signal = "SIGINT") => (child.kill(signal), ended) };
}

/** Rejects if the program ends before its stdout matches. */
export async function untilPrinted({ output, ended }: Running, pattern: RegExp): Promise<void> {
  while (!pattern.test(output.stdout)) {
    const result = await Promise.race([ended, setTimeout(POLL_MS)]);
    if (result) throw new Error(`exited with ${result.status} before it printed ${pattern}\n${result.stderr}`);
  }
}

/** Resolves to its stdout. Rejects if it fails. */
export async function run(cwd: string, program: string, ...args: string[]): Promise<string> {
  const { status, stdout, stderr } = await start(cwd, program, ...args).ended;
  if (status !== 0) throw new Error(`${program} ${args.join(" ")} exited with ${status}\n${stdout}${stderr}`);
  return stdout;
}

export const npm = (cwd: string, ...args: string[]): Promise<string> => run(cwd, "npm", ...args);

export const tsc = (cwd: string, ...args: string[]): Promise<string> =>
  run(cwd, "node", join(root, "node_modules/@typescript/native/bin/tsc"), "--skipDefaultLibCheck", ...args);

export const steplog = (cwd: string, ...args: string[]): Promise<Result> => start(cwd, "node", bin, ...args).ended;

/** An empty directory outside `project`. */
export const newDirectory = (): string => mkdtempSync(join(dirname(tarball), "directory-"));

/** Copies a directory of tests/examples and installs the package in it, as its README says. */
export async function installExample(name: string): Promise<string> {
  const directory = newDirectory();
  const filter = (file: string): boolean => basename(file) !== "node_modules";
  cpSync(join(root, "tests/examples", name), directory, { recursive: true, filter });
  await npm(directory, "install", "--prefer-offline", tarball);
  return directory;
}
