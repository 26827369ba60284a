// Turns a block of commands into texts that a reader can paste into bash, for a Kafka on localhost. This file divides
// the block into commands, records and output. The engine rewrites each command, or refuses it (`local_command.rs`).

import { hereDocument } from "../../basics/shell-words.js";
import type { Engine, LocalCommand } from "../../engine/index.js";
import { endsInput, looksLikeCommand, readTranscript, recordOf, withoutInputPrompt } from "../../run/transcript.js";

export type ShellParser = Pick<Engine, "localCommand">;

/** What the reader must know about the commands. */
export type Remark =
  "adapted" | "managesBrokers" | "mayReachOthers" | "needsKcat" | "readsLogs" | "readsInput" | "hasPlaceholder";

/** A command, with the lines that the reader types into it if it is a producer. */
interface TypedCommand extends LocalCommand {
  records: string[];
}

/** The commands of a block, each with the lines that continue it. */
export function typedCommands(parser: ShellParser, text: string): TypedCommand[] {
  const commands: TypedCommand[] = [];
  for (const pasted of readTranscript(text)) {
    const { kind, line, hasPrompts } = pasted;
    const previous = commands.at(-1);
    if (previous?.refusal === "incomplete") {
      const continued = `${previous.text}\n${hasPrompts ? withoutInputPrompt(line) : line}`;
      commands.splice(-1, 1, { ...parser.localCommand(continued), records: [] });
    } else if (kind === "record" && !endsInput(line)) {
      previous?.records.push(...recordOf(pasted).split("\n"));
    } else if (kind !== "output" && !endsInput(line)) {
      const command = parser.localCommand(line);
      const mayBeOutput = previous?.hasConsumer && !looksLikeCommand(pasted);
      if (!mayBeOutput || !command.refusal) commands.push({ ...command, records: [] });
    }
  }
  return commands;
}

function remarksOn({ refusal, isAdapted, hasPlaceholder, readsTerminal, tools, records }: TypedCommand): Remark[] {
  if (refusal) return [refusal === "managesBrokers" ? refusal : "mayReachOthers"];

  const remarks: Remark[] = [];
  if (readsTerminal && records.length === 0) remarks.push("readsInput");
  if (hasPlaceholder) remarks.push("hasPlaceholder");
  if (isAdapted) remarks.push("adapted");
  if (tools.includes("kcat")) remarks.push("needsKcat");
  if (tools.includes("kafka-dump-log")) remarks.push("readsLogs");
  return remarks;
}

function pastedText({ text, refusal, endsWithProducer, records }: TypedCommand): string {
  if (refusal) return [...text.split("\n"), ...records].map((line) => `# ${line}`).join("\n");
  if (records.length === 0) return text;

  // If a comment or another command follows the producer, a group passes the input on to it.
  return `${endsWithProducer ? text : `{\n${text}\n}`} ${hereDocument(records)}`;
}

/**
 * Returns the texts that the reader pastes into bash, one at a time. A command that keeps running is the last of its
 * text, because Ctrl-C would discard the lines after a consumer, and a producer would send them as records.
 */
export function bashCommands(parser: ShellParser, text: string): { commands: string[]; remarks: Remark[] } {
  const typed = typedCommands(parser, text);
  const pastes: string[][] = [[]];
  for (const command of typed) {
    pastes.at(-1)?.push(pastedText(command));
    const waitsForReader = command.readsTerminal && command.records.length === 0;
    if (waitsForReader || command.hasEndlessConsumer) pastes.push([]);
  }

  const commands = pastes.map((lines) => lines.join("\n")).filter(Boolean);
  return { commands, remarks: [...new Set(typed.flatMap(remarksOn))] };
}
