// Bundles the Java interpreter's class library into the file that the page downloads.
import { readFileSync, readdirSync } from "node:fs";
import { join, sep } from "node:path";
import { gzipSync } from "node:zlib";

import type { JavaLibrary } from "../pkg/steplog.js";
import { JAVA_LIBRARY } from "../src/engine/java-library.js";
import { root } from "./root.mjs";
import { writeFile } from "./write-file.js";

export const JAVA_SOURCES = "crate/java";

/** Reads the library's files in the same order as the native build, because the order decides the classes' numbers. */
export function readJavaLibrary(): JavaLibrary {
  const directory = join(root, JAVA_SOURCES);
  const paths = readdirSync(directory, { recursive: true, encoding: "utf8" }).map((path) => path.replaceAll(sep, "/"));
  const names = paths.filter((path) => /\.(java|txt)$/.test(path)).sort();
  return names.map((name) => [name, readFileSync(join(directory, name), "utf8")]);
}

export function writeJavaLibrary(): void {
  writeFile(join(root, "www/public", JAVA_LIBRARY), gzipSync(JSON.stringify(readJavaLibrary()), { level: 9 }));
}
