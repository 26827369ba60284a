// `steplog check --update`: rewrites lines of marked output, and leaves every other byte of the file as it is.

import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { diffArrays } from "diff";

import { replaceFile } from "../../files/replace-file.js";
import { printable } from "../output.js";
import { FENCE } from "../markdown/fences.js";
import { INCLUDE } from "../markdown/includes.js";

export interface Update {
  /** The line of the opening fence, from 1. */
  line: number;
  written: string[];
  revised: string[];
}

export type Refusal = "encoding" | "included" | "notFence" | "unwritable";

/** A line without any white space, and without the marks of a quotation. */
const compact = (text = ""): string => text.replace(/^[\s>]+|\s/g, "");

/** Applies an update to the file's lines, which have their line breaks. Returns the new lines, or why it cannot. */
function rewrite(lines: string[], { line, written, revised }: Update): string[] | Refusal {
  const opening = lines[line - 1] ?? "";
  const { indent = "", fence } = FENCE.exec(opening)?.groups ?? {};
  const isClosing = (text: string): boolean =>
    fence !== undefined && FENCE.exec(text)?.groups?.["fence"]?.startsWith(fence) === true;

  // `line` counts from 1, so `lines[line]` is the first line inside the fence.
  const end = fence ? lines.findIndex((text, index) => index >= line && isClosing(text)) : line;
  const isSnippet = /^[\s>]*<<</.test(opening);
  if (isSnippet || lines.slice(line - 1, end).some((text) => INCLUDE.test(text))) return "included";

  // The file may have changed since it was read. It must still have the same lines, followed by the closing fence.
  const old = lines.slice(line, line + written.length);
  const after = lines.slice(line + old.length);
  const isAsRead = old.every((text, index) => compact(text) === compact(written[index]));
  const nextLine = after.find((text) => /[^\s>]/.test(text)) ?? "";
  if (!isAsRead || !isClosing(nextLine)) return "notFence";
  if (revised.some((text) => isClosing(text) || printable(text) !== text)) return "unwritable";

  // In a list or a quotation, each new line needs the fence's indentation and `>` marks, but not its list marker.
  const prefix = indent.replace(/[^\s>]/g, " ");
  const lineBreak = /[\r\n]*$/.exec(opening)?.[0];
  const body = diffArrays(written, revised).flatMap(({ added, removed, value }) => {
    if (added) return value.map((text) => prefix + text + lineBreak);
    const original = old.splice(0, value.length);
    return removed ? [] : original;
  });
  return [...lines.slice(0, line), ...body, ...after];
}

/** `updates` must be in the order of the file. For each, it returns why it was refused, or undefined if it was made. */
export async function updateFile(path: string, updates: Update[]): Promise<(Refusal | undefined)[]> {
  const bytes = readFileSync(path);
  if (!isUtf8(bytes)) return updates.map(() => "encoding");

  // Split after each line break, so that every line keeps its own.
  let lines = bytes.toString().split(/(?<=\n|\r(?!\n))/);
  const refusals: (Refusal | undefined)[] = [];
  // From the last to the first, so that no update moves the line of another.
  for (const update of updates.toReversed()) {
    const result = rewrite(lines, update);
    if (typeof result === "string") {
      refusals.unshift(result);
    } else {
      refusals.unshift(undefined);
      lines = result;
    }
  }

  if (refusals.includes(undefined)) await replaceFile(path, lines.join(""));
  return refusals;
}
