// `steplog check --update`: puts `...` in place of what differs between runs, so that marked output also holds on
// native processes and on a reader's own Kafka.
//
// Ids, hosts and times are known by their form. Anything else, such as a partition's leader or the order of records
// from several partitions, is found by comparing runs with different seeds.

import { diffArrays } from "diff";

import { WILDCARD, isExpected, matches, normalized } from "../../chapter/expected-output.js";
import type { PrintedLine } from "../../engine/index.js";
import type { Update } from "./edit-file.js";

/** What differs on every cluster. The simulator may repeat it with any seed. */
const VARYING = [
  // A date with its time, and the milliseconds since 1970.
  /\b\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d([.,]\d+)?Z?/g,
  /\b1\d{12}\b/g,
  // A UUID, as in a member id, and a topic's or a cluster's id.
  /\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/g,
  /(?<=(Topic|Cluster) ?I[Dd]: *)[\w-]{22}/g,
  // A broker's address, and a client's.
  /\b(localhost|(broker|controller|node)-\d+|\d+(\.\d+){3}):\d{4,5}\b/g,
  /\/\d+(\.\d+){3}\b/g,
  // What a performance test measures.
  /\b[\d.]+(?= (records\/sec|MB\/sec|ms (avg|max|\d)))/g,
];

const withoutVarying = (line: string): string => VARYING.reduce((text, form) => text.replace(form, WILDCARD), line);

/** Splits a line into its words and the spaces between them. */
const partsOf = (line: string): string[] => line.split(/(\s+)/);

/** `line` with `...` for each word that `other` does not have in the same place. */
function commonWords(line: string, other: string): string {
  const words = normalized(line).split(" ");
  const otherWords = normalized(other).split(" ");
  if (words.length !== otherWords.length) return WILDCARD;

  let index = 0;
  const parts = partsOf(line).map((part) => {
    if (part.trim() === "") return part;
    return part === otherWords[index++] ? part : WILDCARD;
  });
  return parts.every((part) => [WILDCARD, ""].includes(part.trim())) ? WILDCARD : parts.join("");
}

/** `lines` with `...` for whatever `other` has differently. `isFixed` says which of them must stay as they are. */
function widened(lines: string[], other: string[], isFixed: (line: string) => boolean): string[] {
  const comparator = (line: string, otherLine: string): boolean =>
    line.trim() !== WILDCARD && matches([{ text: otherLine, isError: false }], line);
  const parts = diffArrays(lines, other, { comparator });

  const result: string[] = [];
  const unread = [...lines];
  for (const [index, { added, removed, value }] of parts.entries()) {
    if (added) {
      if (!parts[index - 1]?.removed) result.push(WILDCARD);
      continue;
    }

    const own = unread.splice(0, value.length);
    const next = parts[index + 1];
    const counterparts = removed && next?.added && next.value.length === own.length ? next.value : [];
    for (const [offset, line] of own.entries())
      result.push(!removed || isFixed(line) ? line : commonWords(line, counterparts[offset] ?? ""));
  }
  return result;
}

/** Whether two outputs have the same lines in another order, as those of a consumer with several partitions can. */
const isReordered = (lines: string[], other: string[]): boolean =>
  lines.length === other.length &&
  lines.every((line) => other.some((text) => matches([{ text, isError: false }], line)));

/**
 * Generalizes the lines that an update adds, until they match each of `otherRuns`. A run is given by what the block had
 * printed at several moments. The lines that the author has written stay as they are.
 */
export function generalized({ written, revised }: Update, otherRuns: PrintedLine[][][]): string[] {
  const isWritten = (line: string): boolean => written.includes(line);
  let lines = revised.map((line) => (isWritten(line) ? line : withoutVarying(line)));

  for (const outputs of otherRuns) {
    if (outputs.some((output) => isExpected(output, lines.join("\n")))) continue;

    const printed = (outputs.at(-1) ?? []).filter(({ text, isError }) => !isError && normalized(text) !== "");
    const other = printed.map(({ text }) => withoutVarying(text));
    // The lines that two orders have in the same place are there by chance.
    const counterpart = isReordered(lines, other) ? [] : other;
    lines = widened(lines, counterpart, (line) => isWritten(line) || line.trim() === "");
  }
  return lines.filter((line, index) => line !== WILDCARD || lines[index - 1] !== WILDCARD);
}
