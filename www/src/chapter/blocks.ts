// A chapter as a list of blocks, each with its set-up, cluster and expected output.
// A page reads its parts from the DOM, and the command line from Markdown. docs/reference/chapters.md has the markup.
//
// A fence is any code block. A block is a fence that gets a Run button, and a listing is a block of Java.
// A set-up is a hidden fence that runs before the next block. A lab is a `<step-lab>`, which provides a cluster.
//
// A fence's scope is the value of the attribute `data-step-commands` (`ALL_BLOCKS`) around it, or else the page's.
// It is "off" if unmarked fences get no Run. Any other value gives them one, and may name their lab.

import { hasKafkaCommand } from "../run/kafka-command.js";
import { ALL_BLOCKS, SUPPLIED, WRAPPER } from "./attributes.js";
import { isAboutKafka, usesFramework } from "./plain-java.js";

/** The languages that authors write on a block of commands. */
const SHELL =
  /^(sh|bash|zsh|shell(-?session|script)?|console|terminal|cmd|bat|batch|dos|powershell|text|txt|plain(text)?|none|default)$/;
/** The languages that are seldom used for anything but commands. */
const COMMANDS_ONLY = /^(sh|bash|zsh|shell(script)?|cmd|bat|batch|powershell)$/;
/** A command such as `docker stop kafka-2`. The console treats a container with such a name as a Kafka node. */
const NODE_COMMAND =
  /\b(docker|podman)([ -]compose)?\s+(kill|stop|start|restart|pause|unpause)\s+(\S*(kafka|broker)|(k|node)-?\d\b)/;
/** A line such as `export BROKER=localhost:9092` or `cat > client.properties <<EOF`, which later blocks need. */
const PREPARATION = /^(\$ )?(export \w+=["']?[\w.-]+:\d?909\d|cat (?=.*<<).*\.(json|properties)\b)/m;
/** A line such as `$ export NAME=value`. It captures the variable's name. */
export const ASSIGNMENT = /^(?:\S*[$#>] )?[ \t]*(?:export )?([A-Za-z_]\w*) ?=/gm;
/** A line such as `echo … > topics.json`. It captures the file's name. */
const WRITTEN_FILE =
  /^(?:\S*[$#>] )?[ \t]*(?:cat|echo|printf|seq|tee)\b.*?(?:>|\btee(?: -a)? ) ?\S*?([\w-]+\.\w+)(?=\s|$)/gm;
/** A word of a command that may name a variable or a file. */
const VARIABLE_OR_FILE = /\$\w+|[\w-]+(\.\w+)?/g;
/** A line such as `producer.close();`. */
const JAVA_STATEMENT = /\);$/m;
const TYPE_DECLARATION = /\b(class|interface|enum|record) \p{Lu}/u;
/** The values that JSX and Python-Markdown write for a `data-step-commands` that has none. They name no lab. */
const NO_VALUE = ["true", ALL_BLOCKS];

/** An element of the markup. */
export interface Tag {
  localName: string;
  getAttribute(name: string): string | null;
}

/** Any code block. */
export interface Fence {
  /** The author's text. */
  text: string;
  /** The reader's text, if they have edited the block. */
  edited?: string | undefined;
  language: string | undefined;
  /** Its `<pre>`, and then the ancestors of that. The `<pre>`, `tags[0]`, identifies the fence throughout. */
  tags: [Tag, ...Tag[]];
}

/** A code block that can run. */
export interface Block extends Fence {
  /** The name by which the block selects its lab. Empty if it names none. */
  lab: string;
  /** The last element before it that begins a new cluster. */
  section: Tag | undefined;
  /** The client of the lab for which this listing is the program. Empty for any other block. */
  client: string;
  shellSetup: Fence[];
  expected?: Fence;
  mustFail: "compile" | "run" | undefined;
  /** The text tells the reader to stop it before the next block. */
  stops: boolean;
  /** Its markup gives its consumer sample records and its producer sample lines, as a plan may do. */
  getsSamples: boolean;
  /** Its markup adds a wait after its last command, as a plan may do. */
  waits: boolean;
  /** Its markup does not require it. If it needs something that steplog lacks, it is skipped and does not fail. */
  isOptional: boolean;
}

/** A code block that gets no Run. */
export interface Skipped extends Pick<Block, "lab" | "section"> {
  fence: Fence;
  reason: "excluded" | "java" | "framework" | "shell" | "language" | "lab" | "empty";
  /** Whether the markup excludes it. The `reason` says so only if it would otherwise be a Kafka block. */
  isExcluded: boolean;
}

export interface Chapter {
  /** All code blocks, in any language. */
  fences: Fence[];
  blocks: Block[];
  /** All Java fences. For a listing, `setup` lists its hidden set-ups. It is undefined if the fence is a set-up. */
  java: { fence: Fence; setup: Fence[] | undefined }[];
  skipped: Skipped[];
  /** Markup that applies to no block. */
  unused: { fence: Fence; reason: "setup" | "output" | "second" }[];
}

/** Whether a code block may have commands. One without a language may. */
export const isShell = ({ language = "sh" }: Fence): boolean => SHELL.test(language);

export const isScript = ({ language = "" }: Fence): boolean => COMMANDS_ONLY.test(language);

export const textOf = ({ edited, text }: Fence): string => edited ?? text;

const attribute = ({ tags }: Fence, name: string): string | undefined =>
  tags.map((tag) => tag.getAttribute(name) ?? undefined).find((value) => value !== undefined);

const commandOf = ({ tags }: Fence): Tag | undefined => tags.find(({ localName }) => localName === "step-command");

/** Whether the hidden markup of a block's cluster is what `check --update` has guessed. */
export const hasSuppliedMarkup = ({ section }: Block): boolean => (section?.getAttribute(SUPPLIED) ?? null) !== null;

/** Whether a block would be optional if its output were not marked. */
export const isOptionalUnmarked = (block: Block): boolean => !commandOf(block) && block.mustFail === undefined;

/** Whether a code block is a listing about Kafka that has no Run only because it does not name its language. */
export function isUnlabelledListing({ fence, reason, isExcluded }: Skipped): boolean {
  const { language, text } = fence;
  return reason === "shell" && !isExcluded && !language && JAVA_STATEMENT.test(text) && isAboutKafka(text);
}

/** The commands that call a tool, and those that set a variable or write a file for a later one. */
function kafkaCommands(fences: Fence[]): Set<Fence> {
  const found = new Set<Fence>();
  const readLater = new Set<string>();

  // From the last block to the first, so that each block knows what the later ones read.
  const shellFences = fences.filter(isShell);
  for (const fence of shellFences.reverse()) {
    const { text } = fence;
    const variables = Array.from(text.matchAll(ASSIGNMENT), ([, name]) => `$${name}`);
    const files = Array.from(text.matchAll(WRITTEN_FILE), ([, name = ""]) => name);
    const isForKafka = hasKafkaCommand(text) || NODE_COMMAND.test(text) || PREPARATION.test(text);
    const isNeededLater = [...variables, ...files].some((name) => readLater.has(name));
    if (!isForKafka && !isNeededLater) continue;

    found.add(fence);
    for (const [word] of text.replaceAll("${", "$").matchAll(VARIABLE_OR_FILE)) readLater.add(word);
  }
  return found;
}

function reasonToSkip(fence: Fence, scope: string, forKafka: Set<Fence>): Skipped["reason"] | undefined {
  const { language = "sh", text } = fence;
  const isJava = language === "java";
  if (isJava && !isAboutKafka(text)) return "java";
  if (!isJava && !forKafka.has(fence)) return SHELL.test(language) ? "shell" : "language";

  if (scope === "off") return "excluded";
  return isJava && usesFramework(text) ? "framework" : undefined;
}

/** The lab that a block names: by the `for` of its `<step-command>`, or else by its scope. Empty if it names none. */
function labNameOf(command: Tag | undefined, scope: string): string {
  if (command) return command.getAttribute("for") ?? "";
  return NO_VALUE.includes(scope) ? "" : scope;
}

function markedFailure(fence: Fence): Block["mustFail"] {
  const value = attribute(fence, WRAPPER.fails);
  if (value === undefined) return undefined;
  return value === "compile" ? "compile" : "run";
}

/** Builds a chapter from its parts, which it must get in the order of the text. */
class ChapterBuilder {
  readonly #chapter: Chapter;
  readonly #pageScope: string;
  readonly #forKafka: Set<Fence>;
  /** The set-ups that have no block yet. Java ones go to the next listing, and shell ones to the next block. */
  readonly #javaSetup: Fence[] = [];
  readonly #shellSetup: Fence[] = [];
  /** The `<step-command>` elements that have their block already. */
  readonly #usedCommands = new Set<Tag>();
  #section: Tag | undefined;
  /** The block to which marked output would belong. */
  #lastBlock: Block | undefined;

  constructor(fences: Fence[], pageScope: string) {
    this.#chapter = { fences, blocks: [], java: [], skipped: [], unused: [] };
    this.#pageScope = pageScope;
    this.#forKafka = kafkaCommands(fences);
  }

  add(part: Fence | Tag): void {
    if (!("tags" in part)) this.#section = part;
    else if (part.tags.some(({ localName }) => localName === "step-lab")) this.#addLabContent(part);
    else if (attribute(part, WRAPPER.output) !== undefined) this.#addOutput(part);
    else if (part.text.trim() === "") this.#skip(part, "empty");
    else if (attribute(part, WRAPPER.setup) !== undefined) this.#addSetup(part);
    else this.#lastBlock = this.#addBlock(part);
  }

  finish(): Chapter {
    // A set-up that declares a class is in use, because any listing can use that class.
    const unusedJava = this.#javaSetup.filter(({ text }) => !TYPE_DECLARATION.test(text));
    for (const fence of [...unusedJava, ...this.#shellSetup]) this.#chapter.unused.push({ fence, reason: "setup" });
    return this.#chapter;
  }

  /** A code block inside a lab is the lab's file, or what the lab shows while it loads. */
  #addLabContent(fence: Fence): void {
    const looksRunnable = fence.language !== "toml" && !reasonToSkip(fence, "", this.#forKafka);
    if (looksRunnable) this.#skip(fence, "lab");
  }

  #scopeOf(fence: Fence): string {
    return attribute(fence, ALL_BLOCKS) ?? this.#pageScope;
  }

  #skip(fence: Fence, reason: Skipped["reason"]): void {
    const scope = this.#scopeOf(fence);
    const lab = labNameOf(commandOf(fence), scope);
    this.#chapter.skipped.push({ fence, reason, isExcluded: scope === "off", lab, section: this.#section });
  }

  #addOutput(fence: Fence): void {
    const block = this.#lastBlock;
    if (!block || block.expected) {
      this.#chapter.unused.push({ fence, reason: "output" });
      return;
    }

    block.expected = fence;
    if (attribute(block, WRAPPER.optional) === undefined) block.isOptional = false;
  }

  #addSetup(fence: Fence): void {
    if (fence.language === "java") {
      this.#javaSetup.push(fence);
      this.#chapter.java.push({ fence, setup: undefined });
    } else {
      this.#shellSetup.push(fence);
    }
  }

  /** Returns undefined if the code block gets no Run. */
  #addBlock(fence: Fence): Block | undefined {
    const chapter = this.#chapter;
    // A listing is recorded even if it is skipped below, because the other listings can use its classes.
    if (fence.language === "java") chapter.java.push({ fence, setup: this.#javaSetup.splice(0) });

    const command = commandOf(fence);
    const scope = this.#scopeOf(fence);
    const reason = command ? undefined : reasonToSkip(fence, scope, this.#forKafka);
    if (reason) {
      this.#skip(fence, reason);
      return undefined;
    }
    if (command && this.#usedCommands.has(command)) {
      chapter.unused.push({ fence, reason: "second" });
      return undefined;
    }
    if (command) this.#usedCommands.add(command);

    // The block is the same object as its fence, since the chapter's lists are searched by identity.
    const mustFail = markedFailure(fence);
    const block = Object.assign<Fence, Omit<Block, keyof Fence>>(fence, {
      lab: labNameOf(command, scope),
      section: this.#section,
      client: command?.getAttribute("as") ?? "",
      shellSetup: this.#shellSetup.splice(0),
      mustFail,
      stops: attribute(fence, WRAPPER.stops) !== undefined,
      getsSamples: attribute(fence, WRAPPER.samples) !== undefined,
      waits: attribute(fence, WRAPPER.waits) !== undefined,
      isOptional: !command && mustFail === undefined,
    });
    chapter.blocks.push(block);
    return block;
  }
}

/**
 * Reads a chapter from its code blocks, and from the elements between them that begin a section with a new cluster.
 * `pageScope` is the value of `data-step-commands` for the whole page.
 */
export function readChapter(parts: (Fence | Tag)[], pageScope = "off"): Chapter {
  const fences = parts.filter((part) => "tags" in part);
  const builder = new ChapterBuilder(fences, pageScope);
  for (const part of parts) builder.add(part);
  return builder.finish();
}
