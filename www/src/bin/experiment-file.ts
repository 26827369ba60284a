// Reads an author's experiment file, as the native command does.

import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, parse, resolve } from "node:path";

import { messageOf } from "../error-message.js";
import { UsageError } from "./command.js";

const FILE_MIB_MAX = 4;

/** An experiment.toml is named after its directory, any other file after itself. */
export function experimentName(file: string): string {
  return parse(basename(file) === "experiment.toml" ? dirname(resolve(file)) : file).name;
}

/** UTF-8, or UTF-16 with a byte order mark, which Windows tools write. */
export function readExperiment(file: string): string {
  const unreadable = (why: string): UsageError => new UsageError(`cannot read ${file}: ${why}`);
  if (!existsSync(file)) throw unreadable("no such file");
  const stats = statSync(file);
  if (!stats.isFile()) throw unreadable("it is not a regular file");
  if (stats.size > FILE_MIB_MAX << 20) throw unreadable(`an experiment file can have at most ${FILE_MIB_MAX} MiB`);
  try {
    const bytes = readFileSync(file);
    const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)] ?? "utf-8";
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    throw unreadable(error instanceof TypeError ? "it is not valid UTF-8: save it as UTF-8" : messageOf(error));
  }
}
