// `steplog check --update`: puts `...` in place of what differs between runs, so that marked output also holds on
// native processes and on a reader's own Kafka.
//
// Ids, hosts and times are known by their form. Anything else, such as a partition's leader or the order of records
// from several partitions, is found by comparing runs with different seeds.

import { diffArrays } from "diff";

import { WILDCARD, isExpected, matches, normalized, withQuotedColumns } from "../../chapter/expected-output.js";
import type { PrintedLine } from "../../engine/index.js";
import type { Update } from "./edit-file.js";

/** What differs on every cluster. The simulator may repeat it with any seed. */
const VARYING = [
  // A row of kafka-consumer-perf-test, which begins with two times.
  /^\d{4}-[\d :-]+, \d{4}-[\d :-]+, .*/g,
  // A date with its time, and the milliseconds since 1970.
  /\b\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d([.,]\d+)?Z?/g,
  /\b1\d{12}\b/g,
  // A group member's host, which follows its id.
  /(?<=[\w-]{22} +)\/\S+/g,
  // A UUID, as in a member id, and a topic's or a cluster's id.
  /\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/g,
  /(?<=(Topic|Cluster) ?I[Dd]: *)[\w-]{22}/g,
  // A batch's producer id, and its checksum, which covers the timestamps.
  /(?<=\b(producerId|crc): )\d+/g,
  // A broker's address.
  /\b(localhost|(broker|controller|node)-\d+|\d+(\.\d+){3}):\d{4,5}\b/g,
  // A broker's directory, as kafka-log-dirs prints it.
  /(?<="logDir":")[^"]+/g,
  // A container's age in `docker ps`.
  /(?<=(Up|Exited \(\d+\)) )\d+(?= seconds)/g,
  // What a performance test measures.
  /\b[\d.]+(?= (records\/sec|MB\/sec|ms (avg|max|\d)))/g,
];

/** A shorter text, such as a number, can be in the chapter's code by chance. */
const LITERAL_LENGTH_MIN = 10;

/** What a chapter has in its own code, such as an id in a record's value, is the same in every run. */
function withoutVarying(line: string, code: string): string {
  const isLiteral = (found: string): boolean => found.length >= LITERAL_LENGTH_MIN && code.includes(found);

  let text = line;
  for (const form of VARYING) text = text.replace(form, (found) => (isLiteral(found) ? found : WILDCARD));
  return text;
}

/** A line of the marked output. */
interface Line {
  text: string;
  /** The line as it was printed, without its numbers. The rows of a table share it. Undefined if it must stay. */
  shape: string | undefined;
}

const wordsOf = (line: string): string[] => normalized(line).split(" ");

const fits = ({ text }: Line, printed: string): boolean =>
  text.trim() !== WILDCARD && matches([{ text: printed, isError: false }], text);

/** The line with `...` for the words at these indexes. */
function withWildcards(line: string, isVarying: (index: number) => boolean): string {
  let index = 0;
  const text = line.replace(/\S+/g, (word) => (isVarying(index++) ? WILDCARD : word));
  return wordsOf(text).every((word) => word === WILDCARD) ? WILDCARD : text;
}

/** The line with `...` for each word that `other` does not have in the same place. */
function commonWords(line: string, other: string): string {
  const words = wordsOf(line);
  const otherWords = wordsOf(other);
  return withWildcards(line, (index) => words.length !== otherWords.length || words[index] !== otherWords[index]);
}

/** `lines` with `...` for whatever `other` has differently. The lines that do not match are added to `unmatched`. */
function widened(lines: Line[], other: string[], unmatched: Set<string>): Line[] {
  const comparator = (index: number, otherIndex: number): boolean =>
    lines[index] !== undefined && fits(lines[index], other[otherIndex] ?? "");
  const parts = diffArrays([...lines.keys()], [...other.keys()], { comparator });

  const result: Line[] = [];
  const unread = [...lines];
  for (const [index, { added, removed, value }] of parts.entries()) {
    if (added) {
      for (const otherIndex of value) unmatched.add(other[otherIndex] ?? "");
      if (!parts[index - 1]?.removed) result.push({ text: WILDCARD, shape: undefined });
      continue;
    }

    const next = parts[index + 1];
    const counterparts = next?.added && next.value.length === value.length ? next.value : [];
    for (const [offset, { text, shape }] of unread.splice(0, value.length).entries()) {
      const counterpart = other[counterparts[offset] ?? -1] ?? "";
      if (removed) unmatched.add(text);
      result.push({ text: removed && shape ? commonWords(text, counterpart) : text, shape });
    }
  }
  return result;
}

/** Whether two outputs have the same lines in another order, as those of a consumer with several partitions can. */
const isReordered = (lines: Line[], other: string[]): boolean =>
  lines.length === other.length && lines.every((line) => other.some((text) => fits(line, text)));

/** If a column varies in one row, it is only by chance that a few runs agree on it in another row. */
function likeOtherRows({ text, shape }: Line, lines: Line[]): string {
  const rows = shape ? lines.filter((line) => line.shape === shape).map((line) => wordsOf(line.text)) : [];
  if (rows.length === 0) return text;
  return withWildcards(text, (index) => rows.some((words) => (words[index] ?? words[0]) === WILDCARD));
}

/**
 * Generalizes the lines that an update adds, until they match each of `otherRuns`. A run is given by what the block had
 * printed at several moments. The lines that the author has written stay as they are. `code` is that of all blocks.
 */
export function generalized({ written, revised }: Update, otherRuns: PrintedLine[][][], code: string): string[] {
  let lines = revised.map((line): Line => {
    if (written.includes(line) || line.trim() === "") return { text: line, shape: undefined };

    const text = withoutVarying(line, code);
    return { text, shape: normalized(text).replace(/\d+(,\d+)*/g, "0") };
  });

  const moved = new Set<string>();
  for (const outputs of otherRuns) {
    const expected = lines.map(({ text }) => text).join("\n");
    if (outputs.some((output) => isExpected(output, expected))) continue;

    const printed = withQuotedColumns(outputs.at(-1) ?? [], revised.join("\n")).filter(
      ({ text, isError }) => !isError && normalized(text) !== "",
    );
    const other = printed.map(({ text }) => withoutVarying(text, code));
    // The lines that two orders have in the same place are there by chance.
    lines = widened(lines, isReordered(lines, other) ? [] : other, moved);
  }

  // A line that some run has printed among the varying ones is in its place by chance too.
  const texts = lines.map((line) => (line.shape && moved.has(line.text) ? WILDCARD : likeOtherRows(line, lines)));
  return texts.filter((text, index) => text !== WILDCARD || texts[index - 1] !== WILDCARD);
}
