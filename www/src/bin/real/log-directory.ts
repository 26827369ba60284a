// Finds what has changed in a native node's log directory, for the console's `ls`, `cat` and `kafka-dump-log`.

import { closeSync, openSync, readFileSync, readSync, readdirSync, statSync } from "node:fs";
import { join, posix } from "node:path";

import type { ChangedFile } from "../../../pkg/steplog.js";

const ZEROS = Buffer.alloc(4096);

/** The node may delete or rename a file at any time. */
function unlessDeleted<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** Reads an index file up to its first page of zeros. An active segment's index has megabytes of zeros at its end. */
function readIndex(path: string): Buffer {
  const file = openSync(path, "r");
  try {
    const pages: Buffer[] = [];
    for (;;) {
      const page = Buffer.alloc(ZEROS.length);
      const length = readSync(file, page);
      if (page.equals(ZEROS)) return Buffer.concat(pages);
      pages.push(page.subarray(0, length));
    }
  } finally {
    closeSync(file);
  }
}

export class LogDirectory {
  readonly path: string;
  /** The size and the time of the last change of each file that has been read. */
  #versions = new Map<string, string>();

  constructor(path: string) {
    this.path = path;
  }

  /** The files that have changed or were deleted since the last call. */
  changes(): Omit<ChangedFile, "node">[] {
    const previous = this.#versions;
    this.#versions = new Map();
    const changed = this.#list("").flatMap((path) => unlessDeleted(() => this.#read(path, previous.get(path))) ?? []);
    const deleted = [...previous.keys()].filter((path) => !this.#versions.has(path));
    return [...deleted.map((path) => ({ path, size: undefined, bytes: new Uint8Array() })), ...changed];
  }

  /** Lists all files but the lock file, which `ls` does not show and Windows does not let us read. */
  #list(directory: string): string[] {
    const entries = unlessDeleted(() => readdirSync(join(this.path, directory), { withFileTypes: true })) ?? [];
    return entries.flatMap((entry) => {
      const path = posix.join(directory, entry.name);
      if (entry.isDirectory()) return this.#list(path);
      return path === ".lock" ? [] : path;
    });
  }

  #read(path: string, knownVersion: string | undefined): Omit<ChangedFile, "node"> | undefined {
    const file = join(this.path, path);
    const { size, ctimeMs } = statSync(file);
    const version = `${size} ${ctimeMs}`;
    if (version === knownVersion) {
      this.#versions.set(path, version);
      return undefined;
    }

    // The version is noted only after the read, which fails if the file has just been deleted.
    const bytes = path.endsWith("index") ? readIndex(file) : readFileSync(file);
    this.#versions.set(path, version);
    return { path, size: Math.max(size, bytes.length), bytes };
  }
}
