// Reads an author's experiment file, as the native command does.

import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, parse, resolve } from "node:path";

import { messageOf } from "../error-message.js";
import { UsageError } from "./command.js";
import type { CommandMessages } from "./messages.js";

const FILE_MIB_MAX = 4;

/** A directory stands for its experiment.toml. */
export function fileAt(path: string): string {
  return existsSync(path) && statSync(path).isDirectory() ? join(path, "experiment.toml") : path;
}

/** An experiment.toml is named after its directory, any other file after itself. */
export function experimentName(file: string): string {
  return parse(basename(file) === "experiment.toml" ? dirname(resolve(file)) : file).name;
}

/** UTF-8, or UTF-16 with a byte order mark, which Windows tools write. */
export function readExperiment(file: string): string {
  const unreadable = (why: (say: CommandMessages) => string): UsageError =>
    new UsageError((say) => say.unreadable(file, why(say)));
  if (!existsSync(file)) throw unreadable((say) => say.noSuchFile);
  const stats = statSync(file);
  if (!stats.isFile()) throw unreadable((say) => say.notRegularFile);
  if (stats.size > FILE_MIB_MAX << 20) throw unreadable((say) => say.tooLarge(FILE_MIB_MAX));
  try {
    const bytes = readFileSync(file);
    const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)] ?? "utf-8";
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    throw unreadable((say) => (error instanceof TypeError ? say.notUtf8 : messageOf(error)));
  }
}
