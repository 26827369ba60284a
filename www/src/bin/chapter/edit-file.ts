// Edits a chapter for `--update` and `--fix`: it rewrites lines of code blocks and adds markup, and leaves every other
// byte of the file as it is. It edits the text that has run, and throws if the file no longer has that text.

import { isUtf8 } from "node:buffer";
import { diffArrays } from "diff";

import { replaceFile } from "../../files/replace-file.js";
import { printable } from "../output.js";
import { FENCE, START_TAG } from "../markdown/fences.js";
import { INCLUDE } from "../markdown/includes.js";
import type { Source } from "./source.js";

export interface Update {
  /** The line of the opening fence, from 1. */
  line: number;
  written: string[];
  revised: string[];
}

/** An update, with the reason if it is not made. */
export interface Proposal<Reason> extends Update {
  refusal?: Reason | undefined;
}

/** Markup for the element or the code block that begins in a line. */
export interface Addition {
  /** From 1. */
  line: number;
  /** The lines to put before it. */
  before: string[];
  /** If it is a fenced block: the attributes of a `<div>` to put around it. */
  wrapper?: string[];
}

export type Refusal = "encoding" | "included" | "notFence" | "unwritable";

/** A line without any white space, and without the marks of a quotation. */
const compact = (text = ""): string => text.replace(/^[\s>]+|\s/g, "");

/** In a list or a quotation, a new line needs the indentation and `>` marks of its neighbour, but not its list marker. */
const continuing = (indent: string): string => indent.replace(/[^\s>]/g, " ");

const lineBreakOf = (line: string): string => /[\r\n]*$/.exec(line)?.[0] ?? "";

const closes = (text: string, fence: string | undefined): boolean =>
  fence !== undefined && FENCE.exec(text)?.groups?.["fence"]?.startsWith(fence) === true;

/** Applies an update to the file's lines, which have their line breaks. Returns the new lines, or why it cannot. */
function rewrite(lines: string[], { line, written, revised }: Update): string[] | Refusal {
  const opening = lines[line - 1] ?? "";
  const { indent = "", fence } = FENCE.exec(opening)?.groups ?? {};
  const isClosing = (text: string): boolean => closes(text, fence);

  // `line` counts from 1, so `lines[line]` is the first line inside the fence.
  const end = fence ? lines.findIndex((text, index) => index >= line && isClosing(text)) : line;
  const isSnippet = /^[\s>]*<<</.test(opening);
  if (isSnippet || lines.slice(line - 1, end).some((text) => INCLUDE.test(text))) return "included";

  // A plain fenced block has the very lines that have run, followed by the closing fence.
  const old = lines.slice(line, line + written.length);
  const after = lines.slice(line + old.length);
  const isAsRead = old.every((text, index) => compact(text) === compact(written[index]));
  const nextLine = after.find((text) => /[^\s>]/.test(text)) ?? "";
  if (!isAsRead || !isClosing(nextLine)) return "notFence";
  if (revised.some((text) => isClosing(text) || printable(text) !== text)) return "unwritable";

  const prefix = continuing(indent);
  const lineBreak = lineBreakOf(opening);
  const body = diffArrays(written, revised).flatMap(({ added, removed, value }) => {
    if (added) return value.map((text) => prefix + text + lineBreak);
    const original = old.splice(0, value.length);
    return removed ? [] : original;
  });
  return [...lines.slice(0, line), ...body, ...after];
}

/** Returns the file's lines with an addition. Undefined if its line begins with neither a fence nor a tag. */
function add(lines: string[], { line, before, wrapper }: Addition): string[] | undefined {
  const opening = lines[line - 1] ?? "";
  const { indent, fence } = (FENCE.exec(opening) ?? START_TAG.exec(opening))?.groups ?? {};
  if (indent === undefined) return undefined;

  const prefix = continuing(indent);
  const lineBreak = lineBreakOf(opening) || "\n";
  const indented = (text: string): string => (text ? prefix + text : prefix.trimEnd()) + lineBreak;

  const rest = lines.slice(line);
  if (wrapper) {
    const end = rest.findIndex((text) => closes(text, fence));
    const closing = rest[end];
    if (closing === undefined) return undefined;

    const isFollowedByText = /[^\s>]/.test(rest[end + 1] ?? "");
    const added = ["", "</div>", ...(isFollowedByText ? [""] : [])].map(indented);
    rest.splice(end, 1, lineBreakOf(closing) ? closing : closing + lineBreak, ...added);
  }

  // A list marker moves to the first new line.
  const [first = "", ...further] = wrapper ? [...before, `<div ${wrapper.join(" ")}>`, ""] : before;
  const followsText = indent === prefix && /[^\s>]/.test(lines[line - 2] ?? "");
  const start = [...(followsText ? [indented("")] : []), indent + first + lineBreak, ...further.map(indented)];
  return [...lines.slice(0, line - 1), ...start, prefix + opening.slice(indent.length), ...rest];
}

/** The lines of a file, each with its own line break. Undefined if the file is not UTF-8. */
function fileLines({ content: { bytes } }: Source): string[] | undefined {
  return isUtf8(bytes) ? bytes.toString().split(/(?<=\n|\r(?!\n))/) : undefined;
}

function writeLines({ path, content }: Source, lines: string[]): Promise<void> {
  return replaceFile(path, lines.join(""), content.bytes);
}

/** Makes all additions, which must be in the order of the file, or none. Resolves to the first one that is refused. */
export async function addToFile(source: Source, additions: Addition[]): Promise<Addition | undefined> {
  let lines = fileLines(source);
  if (!lines) return additions[0];

  // From the last to the first, so that no addition moves the line of another.
  for (const addition of additions.toReversed()) {
    lines = add(lines, addition);
    if (!lines) return addition;
  }

  await writeLines(source, lines);
  return undefined;
}

/**
 * Makes the updates that have no refusal yet. They must be in the order of the file.
 * Resolves to all of them, each with its line in the new file, and with a refusal if it was not made.
 */
export async function updateFile<Reason extends string>(
  source: Source,
  proposals: Proposal<Reason>[],
): Promise<Proposal<Reason | Refusal>[]> {
  let lines = fileLines(source);
  let addedLines = 0;

  const results: Proposal<Reason | Refusal>[] = [];
  for (const proposal of proposals) {
    const update = { ...proposal, line: proposal.line + addedLines };
    const result = proposal.refusal ?? (lines ? rewrite(lines, update) : "encoding");
    if (typeof result === "string") {
      results.push({ ...update, refusal: result });
    } else {
      results.push(update);
      lines = result;
      addedLines += update.revised.length - update.written.length;
    }
  }

  if (lines && results.some(({ refusal }) => !refusal)) await writeLines(source, lines);
  return results;
}
