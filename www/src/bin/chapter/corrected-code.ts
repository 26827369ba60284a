// The code of a failed block with the engine's corrections, for `steplog check --fix`.
//
// For a command, the console gives edits: its repairs, and its upgrades to Kafka 4. Their positions are in the command
// as it was entered, which lacks its prompt and may have the cluster's address in place of a placeholder. For a listing,
// the compiler gives the whole text, with the calls of one removed method rewritten.

import { diffArrays } from "diff";

import type { CommandOutcome } from "../../chapter/outcome.js";
import { outcomeOf } from "../../chapter/runner.js";
import { isHarmless } from "../../chapter/verdict.js";
import type { Edit, JavaCheck } from "../../engine/index.js";
import { withoutShellPrompt } from "../../run/prompt.js";
import type { JudgedBlock } from "./report.js";

export interface CorrectedCode {
  code: string;
  /** Whether it needs a broker's address in place of ZooKeeper's, and none was given. The code must not be used then. */
  lacksAddress: boolean;
}

/** A comment with its text. The console's repair of a wrapped command would delete one. */
const COMMENT = /(#|\/\/)./;

/** Words, and what separates them. The added line break makes the ends of two texts match. */
const tokensOf = (text: string): string[] => `${text}\n`.split(/(\s|=)/).filter((token) => token !== "");

/** Maps a position in the entered command to the written one. It is undefined within a word that differs. */
function positionMap(entered: string, written: string): (position: number) => number | undefined {
  const shared: { start: number; end: number; shift: number }[] = [];
  let inEntered = 0;
  let inWritten = 0;
  for (const { added, removed, value } of diffArrays(tokensOf(entered), tokensOf(written))) {
    const { length } = value.join("");
    if (!added && !removed) shared.push({ start: inEntered, end: inEntered + length, shift: inWritten - inEntered });
    if (!added) inEntered += length;
    if (!removed) inWritten += length;
  }

  return (position) => {
    const part = shared.find(({ start, end }) => start <= position && position <= end);
    return part && position + part.shift;
  };
}

/** A command's edits with their positions in the block's `code`, and not in bytes of the entered command. */
function placedEdits({ line, text, edits }: CommandOutcome, code: string): Edit[] {
  const entered = withoutShellPrompt(text).trimStart();
  const bytes = Buffer.from(entered);

  const lines = code.split(/(?<=\n)/);
  const offset = lines.slice(0, line - 1).join("").length;
  const writtenLines = lines.slice(line - 1, line - 1 + text.split("\n").length);
  const toWritten = positionMap(entered, writtenLines.join("").replace(/\n$/, ""));
  const positionOf = (byte: number): number | undefined => toWritten(bytes.subarray(0, byte).toString().length);

  return edits.flatMap((edit) => {
    // A quotation can continue the command in lines that were entered later.
    if (edit.end > bytes.length) return [];

    const start = positionOf(edit.start);
    const end = positionOf(edit.end);
    return start === undefined || end === undefined ? [] : { ...edit, start: offset + start, end: offset + end };
  });
}

/** An edit that overlaps an earlier one is left out. If it is still needed, the next run offers it again. */
function withEdits(code: string, edits: Edit[]): string {
  let edited = "";
  let position = 0;
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start)) {
    if (start < position) continue;

    edited += code.slice(position, start) + text;
    position = end;
  }
  return edited + code.slice(position);
}

function correctedCommands(
  { block, verdict }: JudgedBlock,
  commands: CommandOutcome[],
  address?: string,
): CorrectedCode {
  // The error of any other command is one that the marked output shows, or one of steplog's limits.
  const failedLines = [...verdict.problems, ...verdict.repairs].map(({ line }) => line);
  const failed = commands.filter(({ line }) => failedLines.includes(line));

  const isWanted = ({ start, end, repair }: Edit): boolean =>
    repair === undefined || !(isHarmless(repair, block) || COMMENT.test(block.text.slice(start, end)));
  const edits = failed.flatMap((command) => placedEdits(command, block.text)).filter(isWanted);
  const completed = edits.map((edit) => (edit.needsAddress ? { ...edit, text: address ?? "" } : edit));
  const lacksAddress = address === undefined && edits.some(({ needsAddress }) => needsAddress);
  return { code: withEdits(block.text, completed), lacksAddress };
}

/**
 * The listing itself is source 0. An error in another listing is corrected when that one is the block.
 * A correction that needs an edit would change what the listing means.
 */
function correctedListing({ errors, causes }: JavaCheck): CorrectedCode | undefined {
  const call = errors.find(
    ({ source, correction }, index) => source === 0 && causes[index] === "removed" && correction,
  );
  if (!call?.correction || call.correction.needsEdit) return undefined;
  return { code: call.correction.text, lacksAddress: false };
}

/**
 * Returns undefined if there is nothing to correct. The result may need further corrections. `address` is that of the
 * chapter's brokers.
 */
export function correctedCode(judged: JudgedBlock, address?: string): CorrectedCode | undefined {
  const { block, verdict } = judged;
  if (verdict.status !== "failed" || block.mustFail) return undefined;

  const { check, commands = [] } = outcomeOf(judged);
  const corrected = check ? correctedListing(check) : correctedCommands(judged, commands, address);
  return corrected?.code === block.text ? undefined : corrected;
}
