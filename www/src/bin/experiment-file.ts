// Reads an experiment file, a Java file or a chapter, as the native command does.

import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, parse, resolve } from "node:path";

import { messageOf } from "../messages/error-message.js";
import { UsageError } from "./command.js";
import type { CommandMessages } from "./messages.js";

const FILE_MIB_MAX = 4;

/** What one reading of a file has found. */
export interface TextFile {
  bytes: Buffer;
  text: string;
}

export const isChapter = (path: string): boolean => /\.(mdx?|markdown)$/i.test(path);

/** A directory stands for its experiment.toml. */
export function fileAt(path: string): string {
  return existsSync(path) && statSync(path).isDirectory() ? join(path, "experiment.toml") : path;
}

/** An experiment.toml is named after its directory, any other file after itself. */
export function experimentName(file: string): string {
  return parse(basename(file) === "experiment.toml" ? dirname(resolve(file)) : file).name;
}

export const readTextFile = (file: string | Buffer): string => readTextWithBytes(file).text;

/**
 * Reads UTF-8, or UTF-16 if a byte order mark says so. The error names the first line with other bytes, or with a NUL,
 * of which UTF-16 without that mark is full.
 */
export function readTextWithBytes(file: string | Buffer): TextFile {
  const unreadable = (why: (say: CommandMessages) => string): UsageError =>
    new UsageError((say) => say.unreadable(String(file), why(say)));

  if (!existsSync(file)) throw unreadable((say) => say.noSuchFile);
  const stats = statSync(file);
  if (!stats.isFile()) throw unreadable((say) => say.notRegularFile);
  if (stats.size > FILE_MIB_MAX << 20) throw unreadable((say) => say.tooLarge(FILE_MIB_MAX));

  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    throw unreadable(() => messageOf(error));
  }

  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)] ?? "utf-8";
  const notText = (character: string): UsageError => {
    const lines = new TextDecoder(encoding).decode(bytes).split(/\r\n?|\n/);
    return unreadable((say) => say.notUtf8(1 + lines.findIndex((line) => line.includes(character))));
  };

  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw notText("\uFFFD");
  }
  if (text.includes("\0")) throw notText("\0");
  return { bytes, text };
}
