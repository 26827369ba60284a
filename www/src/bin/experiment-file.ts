// Reads an experiment file, a Java file or a chapter, as the native command does.

import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, parse, resolve } from "node:path";

import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { UsageError } from "./command.js";
import { type CommandMessages, commandMessages } from "./messages.js";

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

/** UTF-8, or UTF-16 with a byte order mark, which Windows tools write. */
function decodeUnicode(bytes: Buffer): string {
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)] ?? "utf-8";
  return new TextDecoder(encoding, { fatal: true }).decode(bytes);
}

export const readExperiment = (file: string): string => read(file, decodeUnicode).text;

/**
 * Reads a Java file, or other text such as Markdown. Unlike an experiment, it may also be in GBK, which is the default
 * of Java 17 on Chinese Windows. A warning then says so.
 */
export function readTextFile(file: string | Buffer, language: Language): string {
  return readTextWithBytes(file, language).text;
}

export function readTextWithBytes(file: string | Buffer, language: Language): TextFile {
  return read(file, (bytes) => {
    try {
      return decodeUnicode(bytes);
    } catch {
      // GB 18030 includes GBK. Node's own "gbk" accepts invalid bytes.
      const text = new TextDecoder("gb18030", { fatal: true }).decode(bytes);
      const say = commandMessages[language];
      console.error(`steplog: ${say.warning(say.readAsGbk(String(file)))}`);
      return text;
    }
  });
}

function read(file: string | Buffer, decode: (bytes: Buffer) => string): TextFile {
  const unreadable = (why: (say: CommandMessages) => string): UsageError =>
    new UsageError((say) => say.unreadable(String(file), why(say)));

  if (!existsSync(file)) throw unreadable((say) => say.noSuchFile);
  const stats = statSync(file);
  if (!stats.isFile()) throw unreadable((say) => say.notRegularFile);
  if (stats.size > FILE_MIB_MAX << 20) throw unreadable((say) => say.tooLarge(FILE_MIB_MAX));
  try {
    const bytes = readFileSync(file);
    return { bytes, text: decode(bytes) };
  } catch (error) {
    throw unreadable((say) => (error instanceof TypeError ? say.notUtf8 : messageOf(error)));
  }
}
