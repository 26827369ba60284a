// A block of commands as bash needs it. The page's console also takes prompts, output, other hosts and containers.

import { hereDocument } from "../../basics/shell-words.js";
import { hasKafkaCommand } from "../../run/kafka-command.js";
import { withoutShellPrompt } from "../../run/prompt.js";
import { endsInput, looksLikeCommand, readTranscript, withoutInputPrompt } from "../../run/transcript.js";
import { ADDRESS } from "../plan/cluster-file.js";

/** At the start of a command, with any wrapper and directory. */
const TOOL =
  /(?<=^\s*|[|;&(]\s*|\bdo\s+)(?:sudo\s+)?(?:(?:docker|podman|kubectl)\b[^|;&'"]*?\s|(?:ba)?sh\s+)?(?:[^\s|;&(]*[/\\])?(kafka-[a-z-]+)(?:\.sh\b|\.bat\b|(?=[\s\\]+--\w))/g;
const WRITTEN_ADDRESS =
  /(?<=(?:--bootstrap-server|--broker-list|\bbootstrap\.servers|\b(?:kcat|kafkacat)\b[^|;]*\s-b)[\s\\=]+)(?:"[^"]*"|'[^']*'|\$\([^)]*\)|[^\s\\=;|&)'"-][^\s\\;|&)'"]*)/g;
const MANAGES_BROKERS =
  /^(sudo |nohup )?((docker|podman|kubectl|systemctl)\b|(wget|tar|cd) .*kafka|kill |\S*(kafka|zookeeper)-server-st|\S*kafka-storage\S* format)/i;
const CONSUMER = /^(?!#)[^]*(kafka-console-(share-)?consumer|\b(kcat|kafkacat)\b.*\s-[CG]\b)/;
const PRODUCER_WITHOUT_INPUT = /^kafka-console-producer[^<]*$/;

/** What the reader must know about the commands. */
export type Remark = "adapted" | "managesBrokers" | "needsKcat" | "readsLogs" | "readsInput" | "hasPlaceholder";

interface Typed {
  line: string;
  records: string[];
}

function typedLines(text: string): Typed[] {
  const typed: Typed[] = [];
  for (const pasted of readTranscript(text, false)) {
    const { kind, line } = pasted;
    const last = typed.at(-1);
    if (kind === "record") last?.records.push(...withoutInputPrompt(line).split("\n"));
    else if (kind === "output" || endsInput(line)) continue;
    else if (!last || !CONSUMER.test(last.line) || looksLikeCommand(pasted) || /^\s*(done\b|\w+=|[)}])/.test(line)) {
      const bare = withoutShellPrompt(line);
      const command = bare === line ? line : bare.replace(/\n> ?/g, "\n");
      typed.push({ line: command.trim(), records: [] });
    }
  }
  return typed;
}

/** The content of a here-document stays as it is. */
function adapted(line: string): string {
  const [command = "", ...content] = line.split(/(?=<<)/);
  if (!hasKafkaCommand(command)) return line;
  const continued = command.replace(/ [\\^`][ \t]*\n/g, " \\\n").replace(/(?<!\\)\n(?=\s*-)/g, " \\\n");
  return continued.replace(TOOL, "$1.sh").replace(WRITTEN_ADDRESS, ADDRESS) + content.join("");
}

/** A command that waits ends its paste: Ctrl-C would discard the lines after it, and a producer would send them. */
export function bashCommands(text: string): { commands: string[]; remarks: Remark[] } {
  const remarks = new Set<Remark>();
  const pastes: string[][] = [[]];
  for (const { line, records } of typedLines(text)) {
    const command = adapted(line);
    if (MANAGES_BROKERS.test(command)) {
      remarks.add("managesBrokers");
      pastes.at(-1)?.push(line.replace(/^/gm, "# "));
      continue;
    }
    const readsInput = records.length === 0 && PRODUCER_WITHOUT_INPUT.test(command);
    if (readsInput) remarks.add("readsInput");
    if (/^[^#].*[ =]<\p{L}[\p{L} _-]*>/mu.test(command)) remarks.add("hasPlaceholder");
    if (command !== line) remarks.add("adapted");
    if (/\b(kcat|kafkacat)\s/.test(command)) remarks.add("needsKcat");
    if (/kafka-dump-log|DumpLogSegments/.test(command)) remarks.add("readsLogs");
    pastes
      .at(-1)
      ?.push(records.length > 0 ? `${command.replace(/\s+#[^'"]*$/, "")} ${hereDocument(records)}` : command);
    if (readsInput || (CONSUMER.test(command) && !/--max-messages|--timeout-ms/.test(command))) pastes.push([]);
  }
  return { commands: pastes.map((lines) => lines.join("\n")).filter(Boolean), remarks: [...remarks] };
}
