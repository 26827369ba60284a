// A text may start a console producer without showing its input in the same block. This gives the producer the lines
// that the next code block tells the reader to type, or else sample lines.

import { callsKafka, endsInput, looksLikeCommand, withoutInputPrompt, type PastedLine } from "../../run/transcript.js";
import { isShell, type Block, type Fence } from "../blocks.js";
import { lacksInput, type Call, type Commands } from "./commands.js";
import { startsProgram } from "./other-commands.js";
import { inputFormatOf, type InputFormat } from "./uses.js";

/** A longer code block is something else than lines to type. */
const GIVEN_LINES_MAX = 50;
/** One key repeats. The two select different partitions of a topic that has 2 to 6, 8 or 10. */
const SAMPLE_KEYS = ["key-a", "key-b", "key-a"];

function sampleLines({ keySeparator, sampleHeaders }: InputFormat): string[] {
  return SAMPLE_KEYS.map(
    (key, index) => `${sampleHeaders}${keySeparator ? key + keySeparator : ""}sample-${index + 1}`,
  );
}

/** The lines of the code block after `block`, if the producer can read them all and none is a command. */
function givenLines(fences: Fence[], block: Block, { keySeparator, sampleHeaders }: InputFormat): string[] | undefined {
  const index = fences.findIndex(({ tags }) => tags[0] === block.tags[0]);
  const next = fences.slice(index + 1).find((fence) => fence !== block.expected);
  if (!next || sampleHeaders || !(isShell(next) || next.language === "json")) return undefined;
  if (startsProgram(next.text)) return undefined;

  const typed = next.text.split("\n").map((line) => withoutInputPrompt(line).trim());
  const lines = typed.filter((line) => line !== "" && !endsInput(line));
  const isRecord = (line: string): boolean =>
    line.includes(keySeparator ?? "") && !callsKafka(line) && !looksLikeCommand({ line, kind: "input" });
  return lines.length > 0 && lines.length <= GIVEN_LINES_MAX && lines.every(isRecord) ? lines : undefined;
}

function withRecords(commands: Commands, producer: Call, records: string[]): Commands {
  const typed = records.map((record): PastedLine => ({ line: `>${record}`, kind: "record", hasPrompts: false }));
  return { ...commands, lines: commands.lines.toSpliced(producer.linesEnd, 0, ...typed) };
}

/** Gives input to each producer that lacks it. The samples for the block's last command are only offered. */
export function withProducerInput(commands: Commands, block: Block, fences: Fence[]): Commands {
  let completed = commands;
  // The last producer comes first, so that the lines of the others keep their positions.
  for (const producer of commands.calls.filter(lacksInput).reverse()) {
    const format = inputFormatOf(producer);
    const given = producer.isLast ? givenLines(fences, block, format) : undefined;

    if (given) {
      const calls = completed.calls.map((call) => (call === producer ? { ...call, hasRecords: true } : call));
      completed = { ...withRecords(completed, producer, given), calls, hasGivenLines: true };
    } else if (producer.isLast) {
      completed = { ...completed, offeredLines: sampleLines(format) };
    } else {
      completed = { ...withRecords(completed, producer, sampleLines(format)), hasSampleLines: true };
    }
  }
  return completed;
}
