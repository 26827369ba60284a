// Writes a file of the build.
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

/** Writes the file, and creates its directory if it is missing. */
export function writeFile(path: string, content: string | Buffer): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}
