// Skips a build step whose inputs and outputs are as it last left them.
import { createHash } from "node:crypto";
import { existsSync, readFileSync, readdirSync, rmSync, statSync } from "node:fs";
import { join, resolve } from "node:path";

import { targetDirectory } from "./command.js";
import { root } from "./root.mjs";
import { writeFile } from "./write-file.js";

interface Dependencies {
  /** Files and directories, relative to the repository. */
  inputs: string[];
  outputs: string[];
  /** What else decides the outputs. */
  variant?: string;
}

/** A hash of the names, sizes and modification times of these files, and of all files in these directories. */
export function fingerprint(paths: string[]): string {
  const hash = createHash("sha256");
  const add = (path: string): void => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) for (const name of readdirSync(path).sort()) add(join(path, name));
    else hash.update(`${path} ${stats?.size} ${stats?.mtimeMs}\n`);
  };
  for (const path of paths) add(resolve(root, path));
  return hash.digest("hex");
}

export async function unlessUpToDate(
  name: string,
  { inputs, outputs, variant = "" }: Dependencies,
  work: () => Promise<void>,
): Promise<void> {
  const stamp = join(targetDirectory, "stamps", name);
  // The inputs are hashed before the work, so that an edit during the work is noticed next time.
  const before = variant + fingerprint(inputs);
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === before + fingerprint(outputs)) return;

  rmSync(stamp, { force: true });
  await work();
  writeFile(stamp, before + fingerprint(outputs));
}
