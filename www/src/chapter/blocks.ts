// A chapter as a list of blocks, each with its set-up, cluster and expected output. A page reads its parts from the DOM,
// and the command line from Markdown. docs/reference/chapters.md has the markup.

import { hasKafkaCommand } from "../run/kafka-command.js";
import { ALL_BLOCKS } from "./attributes.js";
import { isPlainKafkaJava } from "./plain-java.js";

const SHELL =
  /^(sh|bash|zsh|shell(-?session|script)?|console|terminal|cmd|bat|batch|dos|powershell|text|txt|plain(text)?|none|default)$/;
/** On a container whose name the console takes for a node's. */
const NODE_COMMAND =
  /\b(docker|podman)([ -]compose)?\s+(kill|stop|start|restart|pause|unpause)\s+(\S*(kafka|broker)|(k|node)-?\d\b)/;
/** A variable with a broker's address, or a file for a tool. Later blocks need them. */
const PREPARATION = /^(\$ )?(export \w+=["']?[\w.-]+:\d?909\d|cat (?=.*<<).*\.(json|properties)\b)/m;
export const ASSIGNMENT = /^(?:\S*[$#>] )?[ \t]*(?:export )?([A-Za-z_]\w*) ?=/gm;
const WRITTEN_FILE =
  /^(?:\S*[$#>] )?[ \t]*(?:cat|echo|printf|seq|tee)\b.*?(?:>|\btee(?: -a)? ) ?\S*?([\w-]+\.\w+)(?=\s|$)/gm;
/** What JSX and Python-Markdown write for the attribute without a value. */
const NO_VALUE = ["true", ALL_BLOCKS];

/** An element of the markup. */
export interface Tag {
  localName: string;
  getAttribute(name: string): string | null;
}

/** Any code block. */
export interface Fence {
  /** The author's. */
  text: string;
  /** The reader's. */
  edited?: string | undefined;
  language: string | undefined;
  /** Its `<pre>`, and then the elements around that. */
  tags: [Tag, ...Tag[]];
}

/** A code block that can run. */
export interface Block extends Fence {
  /** What names its lab, or else empty. */
  lab: string;
  /** The last element before it that begins a new cluster. */
  section: Tag | undefined;
  /** The lab's client whose program it is, or else empty. */
  client: string;
  shellSetup: Fence[];
  expected?: Fence;
  mustFail: "compile" | "run" | undefined;
  /** The text tells the reader to stop it before the next block. */
  stops: boolean;
  /** No markup says anything about it, so what steplog lacks is skipped instead of failing it. */
  isOptional: boolean;
}

export interface Chapter {
  /** All code blocks, in any language. */
  fences: Fence[];
  blocks: Block[];
  /** All Java, with the hidden set-up of each listing. A set-up itself has none. */
  java: { fence: Fence; setup: Fence[] | undefined }[];
  skipped: { fence: Fence; reason: "excluded" | "java" | "shell" | "language" | "lab" | "empty" }[];
  /** Markup that applies to no block. */
  unused: { fence: Fence; reason: "setup" | "output" | "second" }[];
}

export const textOf = ({ edited, text }: Fence): string => edited ?? text;

const attribute = ({ tags }: Fence, name: string): string | undefined =>
  tags.map((tag) => tag.getAttribute(name) ?? undefined).find((value) => value !== undefined);

const commandOf = ({ tags }: Fence): Tag | undefined => tags.find(({ localName }) => localName === "step-command");

/** The commands that call a tool, and those that set a variable or write a file for a later one. */
function kafkaCommands(fences: Fence[]): Set<Fence> {
  const found = new Set<Fence>();
  const readLater = new Set<string>();
  for (const fence of fences.filter(({ language = "sh" }) => SHELL.test(language)).reverse()) {
    const { text } = fence;
    const variables = Array.from(text.matchAll(ASSIGNMENT), ([, name]) => `$${name}`);
    const files = Array.from(text.matchAll(WRITTEN_FILE), ([, name = ""]) => name);
    const isForKafka = hasKafkaCommand(text) || NODE_COMMAND.test(text) || PREPARATION.test(text);
    if (!isForKafka && ![...variables, ...files].some((name) => readLater.has(name))) continue;
    found.add(fence);
    for (const [word] of text.replaceAll("${", "$").matchAll(/\$\w+|[\w-]+(\.\w+)?/g)) readLater.add(word);
  }
  return found;
}

function reasonToSkip(fence: Fence, scope: string, forKafka: Set<Fence>): Chapter["skipped"][0]["reason"] | undefined {
  const { language = "sh", text } = fence;
  if (language !== "java" && !SHELL.test(language)) return "language";
  if (scope === "off") return "excluded";
  if (language === "java") return isPlainKafkaJava(text) ? undefined : "java";
  return forKafka.has(fence) ? undefined : "shell";
}

/** A part that is no code block begins a section. `pageScope` is the value of `data-step-commands` for the whole page. */
export function readChapter(parts: (Fence | Tag)[], pageScope = "off"): Chapter {
  const fences = parts.filter((part) => "tags" in part);
  const forKafka = kafkaCommands(fences);
  const chapter: Chapter = { fences, blocks: [], java: [], skipped: [], unused: [] };
  const javaSetup = new Array<Fence>();
  const shellSetup = new Array<Fence>();
  const commands = new Set<Tag>();
  let [section, last]: [Tag?, Block?] = [];
  const add = (fence: Fence): Block | undefined => {
    const command = commandOf(fence);
    const scope = attribute(fence, ALL_BLOCKS) ?? pageScope;
    const reason = command ? undefined : reasonToSkip(fence, scope, forKafka);
    if (fence.language === "java") chapter.java.push({ fence, setup: javaSetup.splice(0) });
    if (reason) return void chapter.skipped.push({ fence, reason });
    if (command && commands.has(command)) return void chapter.unused.push({ fence, reason: "second" });
    if (command) commands.add(command);
    const failure = attribute(fence, "data-step-fails");
    const block = Object.assign<Fence, Omit<Block, keyof Fence>>(fence, {
      lab: command ? (command.getAttribute("for") ?? "") : NO_VALUE.includes(scope) ? "" : scope,
      section,
      client: command?.getAttribute("as") ?? "",
      shellSetup: shellSetup.splice(0),
      mustFail: failure === undefined || failure === "compile" ? failure : "run",
      stops: attribute(fence, "data-step-stops") !== undefined,
      isOptional: !command && failure === undefined,
    });
    chapter.blocks.push(block);
    return block;
  };
  for (const part of parts) {
    if (!("tags" in part)) section = part;
    else if (part.tags.some(({ localName }) => localName === "step-lab")) {
      // It is the lab's file, or what the lab shows while it loads.
      if (part.language !== "toml" && !reasonToSkip(part, "", forKafka))
        chapter.skipped.push({ fence: part, reason: "lab" });
    } else if (attribute(part, "data-step-output") !== undefined) {
      if (last && !last.expected) Object.assign(last, { expected: part, isOptional: false });
      else chapter.unused.push({ fence: part, reason: "output" });
    } else if (part.text.trim() === "") chapter.skipped.push({ fence: part, reason: "empty" });
    else if (attribute(part, "data-step-setup") === undefined) last = add(part);
    else if (part.language !== "java") shellSetup.push(part);
    else {
      javaSetup.push(part);
      chapter.java.push({ fence: part, setup: undefined });
    }
  }
  // Any listing can use a class.
  const unusedJava = javaSetup.filter(({ text }) => !/\b(class|interface|enum|record) \p{Lu}/u.test(text));
  chapter.unused.push(...[...unusedJava, ...shellSetup].map((fence) => ({ fence, reason: "setup" }) as const));
  return chapter;
}
