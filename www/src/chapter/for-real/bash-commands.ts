// Rewrites a block of commands so that a reader can paste it into bash, for a Kafka on localhost. The page's console
// also accepts prompts, pasted output, other hosts and `docker exec`, so those are removed or replaced here.

import { hereDocument } from "../../basics/shell-words.js";
import { hasKafkaCommand } from "../../run/kafka-command.js";
import { withoutShellPrompt } from "../../run/prompt.js";
import { endsInput, looksLikeCommand, readTranscript, withoutInputPrompt } from "../../run/transcript.js";
import { ADDRESS } from "../plan/cluster-file.js";

/** A tool at the start of a command, as in `docker exec kafka bin/kafka-topics.sh`. It captures `kafka-topics`. */
const TOOL =
  /(?<=^\s*|[|;&(]\s*|\bdo\s+)(?:sudo\s+)?(?:(?:docker|podman|kubectl)\b[^|;&'"]*?\s|(?:ba)?sh\s+)?(?:[^\s|;&(]*[/\\])?(kafka-[a-z-]+)(?:\.sh\b|\.bat\b|(?=[\s\\]+--\w))/g;
/** The value of `--bootstrap-server` or of a similar option, with any quotes. */
const WRITTEN_ADDRESS =
  /(?<=(?:--bootstrap-server|--broker-list|\bbootstrap\.servers|\b(?:kcat|kafkacat)\b[^|;]*\s-b)[\s\\=]+)(?:"[^"]*"|'[^']*'|\$\([^)]*\)|[^\s\\=;|&)'"-][^\s\\;|&)'"]*)/g;
/** A command that installs, starts or stops Kafka, which the start script does instead. */
const MANAGES_BROKERS =
  /^(sudo |nohup )?((docker|podman|kubectl|systemctl)\b|(wget|tar|cd) .*kafka|kill |\S*(kafka|zookeeper)-server-st|\S*kafka-storage\S* format)/i;
/** A command, other than a comment, that starts a console consumer or kcat as a consumer. */
const CONSUMER = /^(?!#)[^]*(kafka-console-(share-)?consumer|\b(kcat|kafkacat)\b.*\s-[CG]\b)/;
const PRODUCER_WITHOUT_INPUT = /^kafka-console-producer[^<]*$/;
const CONSUMER_LIMIT = /--max-messages|--timeout-ms/;
/** A word such as `<topic name>`, outside a comment. */
const PLACEHOLDER = /^[^#].*[ =]<\p{L}[\p{L} _-]*>/mu;
const TRAILING_COMMENT = /\s+#[^'"]*$/;
/** A line such as `done`, `NAME=value` or `}`. */
const SHELL_SYNTAX = /^\s*(done\b|\w+=|[)}])/;

/** What the reader must know about the commands. */
export type Remark = "adapted" | "managesBrokers" | "needsKcat" | "readsLogs" | "readsInput" | "hasPlaceholder";

/** A command, with the lines that the reader types into it if it is a producer. */
interface TypedCommand {
  line: string;
  records: string[];
}

/** Removes the prompt of the first line, and then also those of the lines that continue it. */
function withoutPrompts(line: string): string {
  const bare = withoutShellPrompt(line);
  return bare === line ? line : bare.replace(/\n> ?/g, "\n");
}

function typedCommands(text: string): TypedCommand[] {
  const commands: TypedCommand[] = [];
  for (const pasted of readTranscript(text)) {
    const { kind, line } = pasted;
    const previous = commands.at(-1);
    if (kind === "record") {
      previous?.records.push(...withoutInputPrompt(line).split("\n"));
      continue;
    }
    if (kind === "output" || endsInput(line)) continue;

    const followsConsumer = previous !== undefined && CONSUMER.test(previous.line);
    const isConsumerOutput = followsConsumer && !looksLikeCommand(pasted) && !SHELL_SYNTAX.test(line);
    if (!isConsumerOutput) commands.push({ line: withoutPrompts(line).trim(), records: [] });
  }
  return commands;
}

/** Rewrites a command of Kafka's for bash and the local cluster. The content of a here-document stays as it is. */
function adapted(line: string): string {
  const [command = "", ...content] = line.split(/(?=<<)/);
  if (!hasKafkaCommand(command)) return line;

  // Windows continues a line with ^ or `, and some texts begin a line with an option without any sign.
  const continued = command.replace(/ [\\^`][ \t]*\n/g, " \\\n").replace(/(?<!\\)\n(?=\s*-)/g, " \\\n");
  return continued.replace(TOOL, "$1.sh").replace(WRITTEN_ADDRESS, ADDRESS) + content.join("");
}

/**
 * Returns the texts that the reader pastes into bash, one at a time. A command that keeps running is the last of its
 * text, because Ctrl-C would discard the lines after a consumer, and a producer would send them as records.
 */
export function bashCommands(text: string): { commands: string[]; remarks: Remark[] } {
  const remarks = new Set<Remark>();
  const pastes: string[][] = [[]];

  for (const { line, records } of typedCommands(text)) {
    const command = adapted(line);
    if (MANAGES_BROKERS.test(command)) {
      remarks.add("managesBrokers");
      pastes.at(-1)?.push(line.replace(/^/gm, "# "));
      continue;
    }

    const readsInput = records.length === 0 && PRODUCER_WITHOUT_INPUT.test(command);
    if (readsInput) remarks.add("readsInput");
    if (PLACEHOLDER.test(command)) remarks.add("hasPlaceholder");
    if (command !== line) remarks.add("adapted");
    if (/\b(kcat|kafkacat)\s/.test(command)) remarks.add("needsKcat");
    if (/kafka-dump-log|DumpLogSegments/.test(command)) remarks.add("readsLogs");

    const withInput =
      records.length > 0 ? `${command.replace(TRAILING_COMMENT, "")} ${hereDocument(records)}` : command;
    pastes.at(-1)?.push(withInput);
    const isEndlessConsumer = CONSUMER.test(command) && !CONSUMER_LIMIT.test(command);
    if (readsInput || isEndlessConsumer) pastes.push([]);
  }

  return { commands: pastes.map((lines) => lines.join("\n")).filter(Boolean), remarks: [...remarks] };
}
