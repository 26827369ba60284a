// Finds the missed steps (departures.ts) of one cluster that are known before any run: the brokers' settings that the
// text prints, the commands that the plan leaves out, and those of code blocks without Run, such as `java -jar shop.jar`.
// A listing that is only printed, such as Spring's or Python's, is no step. Nor is a block that the author has excluded.

import type { Engine, Message } from "../../engine/index.js";
import { inBoth } from "../../messages/error-message.js";
import { planMessages } from "../../messages/plan.js";
import { hasKafkaCommand } from "../../run/kafka-command.js";
import { rootTranscript } from "../../run/transcript.js";
import { isShell, type Block, type Chapter, type Fence, type Skipped, type Tag } from "../blocks.js";
import { leftOutMessage } from "../departures.js";
import { endsWithRecords, withReader, type Call, type Commands } from "./commands.js";
import { startsProgram } from "./other-commands.js";
import { commandUses } from "./uses.js";

/** A container with Kafka in a compose file, or in one for Kubernetes. */
const KAFKA_IMAGE = /\bimage: *\S*(kafka|cp-server|confluent-local)/i;
/** A broker's variable in an excerpt of such a file. The excluded ones are no settings of a broker. */
const BROKER_VARIABLE =
  /^[\s-]*(ENV |export )?KAFKA_(?!\w*(BOOTSTRAP|BROKERS\b|CLUSTER_ID|HOME|OPTS|TOPIC\b|VERSION))\w+ *[:=]/m;

const mayHaveCommands = (fence: Fence): boolean => isShell(fence) || startsProgram(fence.text);
const isComposeUp = ({ program, operands: [verb] }: Call): boolean => program === "docker" && verb === "up";
const stopsBroker = (call: Call): boolean => commandUses(call).some(({ kind }) => kind === "stopBroker");

const missedCommand = (command: string): Message =>
  leftOutMessage({ command, why: inBoth((language) => planMessages[language].blockHasNoRun) });

/** The first command of a block that could change the cluster, and that no Run carries out. */
function missedCommandOf({ leftOut, limit, firstChange }: Commands): Message | undefined {
  const change = leftOut.find(({ mayChangeCluster }) => mayChangeCluster);
  if (change) return leftOutMessage(change);
  return limit && firstChange !== undefined ? missedCommand(firstChange) : undefined;
}

/**
 * In a text with root's prompt, `# java -jar shop.jar` is a command. A Run reads `#` as a prompt only before Kafka's
 * tools, and takes such a line for a comment. This finds the first of them in each code block, by the block's `<pre>`.
 */
function rootCommandsIn(engine: Engine, fences: Fence[]): Map<Tag, Message> {
  const found = new Map<Tag, Message>();
  const shellFences = fences.filter(isShell);
  if (!shellFences.some(({ text }) => rootTranscript(text))) return found;

  const why = inBoth((language) => planMessages[language].readAsComment);
  withReader(engine, { fences: [], hasLab: false }, (reader) => {
    for (const { text, tags } of shellFences) {
      const comments = text.split("\n").filter((line) => line.startsWith("# ") && !hasKafkaCommand(line));
      const uncommented = comments.map((line) => line.slice("# ".length)).join("\n");
      const { firstChange: command } = reader.read({ text: uncommented, language: undefined, tags, isOptional: true });
      if (command !== undefined) found.set(tags[0], leftOutMessage({ command, why }));
    }
  });
  return found;
}

/** Gives `use` a test for code with a broker's setting, its key, or a command that could change a cluster. */
export function withStepTest<Result>(engine: Engine, use: (isStep: (code: Fence) => boolean) => Result): Result {
  return withReader(engine, { fences: [], hasLab: false }, (reader) =>
    use((code) => {
      // A sentence or a table may give a key's value apart from the key, as in "Set `num.partitions` to 2".
      if (engine.isClusterSetting(code.text) || engine.brokerSettingIn(code.text) !== undefined) return true;
      return mayHaveCommands(code) && reader.read({ ...code, isOptional: true }).firstChange !== undefined;
    }),
  );
}

export interface ClusterText {
  chapter: Chapter;
  blocks: Block[];
  /** Whether the cluster has a lab, whose file then has its settings. */
  hasLab: boolean;
  /** The commands of one of `blocks`. Undefined for a listing, and for any other code block. */
  commandsOf: (fence: Fence) => Commands | undefined;
}

/** Whether a code block without Run may have a step for this cluster. */
function concerns({ chapter, blocks }: ClusterText, { fence, reason, isExcluded, lab, section }: Skipped): boolean {
  // Authors mark settings and commands with any language, `java` included.
  const mayBeSettings = reason === "language" || reason === "java";
  if (isExcluded || (reason !== "shell" && !mayBeSettings)) return false;
  if (blocks.some((block) => block.lab === lab && block.section === section)) return true;

  // A text prints its settings before its first block, and so perhaps before the markup that begins the cluster.
  const index = chapter.fences.indexOf(fence);
  const nextBlock = chapter.blocks.find((block) => chapter.fences.indexOf(block) > index);
  return mayBeSettings && nextBlock === blocks[0];
}

export class MissedSteps {
  readonly #engine: Engine;
  readonly #text: ClusterText;
  /** The cluster's blocks and its code blocks without Run, in the order of the text. */
  readonly #fences: Fence[];
  /** The commands of each code block that no Run enters into a console. */
  readonly #unrunCommands = new Map<Fence, Commands>();
  readonly #rootCommands: Map<Tag, Message>;

  constructor(engine: Engine, text: ClusterText) {
    this.#engine = engine;
    this.#text = text;

    const { chapter, blocks, hasLab } = text;
    const unrun = chapter.skipped.filter((skipped) => concerns(text, skipped)).map(({ fence }) => fence);
    const own = new Set([...blocks, ...unrun]);
    this.#fences = chapter.fences.filter((fence) => own.has(fence));
    this.#rootCommands = rootCommandsIn(engine, this.#fences);

    const listings = blocks.filter(({ language }) => language === "java");
    const shellFences = [...unrun, ...listings].filter(mayHaveCommands);
    if (shellFences.length === 0) return;
    // These blocks get a console of their own, because no Run sets their variables or writes their files.
    withReader(engine, { fences: chapter.fences, hasLab }, (reader) => {
      for (const fence of shellFences) {
        const mayBeRecords = this.#followsRecordsTool(fence);
        this.#unrunCommands.set(fence, reader.read({ ...fence, isOptional: true }, { mayBeRecords }));
      }
    });
  }

  /**
   * The first missed step before the Run of `last`, or else in the whole text. If the cluster is new for a block, that
   * block is `first`.
   */
  find({ first, last }: { first?: Block | undefined; last?: Block } = {}): Message | undefined {
    const start = first ? this.#indexOf(first) : 0;
    const end = last ? this.#indexOf(last) : this.#fences.length;
    for (const fence of this.#fences.slice(start, end)) {
      const missed = this.#missedIn(fence);
      if (missed) return missed;
    }
    // The commands of `last` are part of its own outcome.
    return last && this.#unreadIn(last);
  }

  /** Whether the text has started containers by the end of this block. Their file may have any settings. */
  hasStartedContainers(last: Block): boolean {
    return this.#callsUpTo(last).some(isComposeUp);
  }

  /** Reading the page again makes new objects for its blocks, but keeps their `<pre>` elements. */
  #indexOf(fence: Fence): number {
    return this.#fences.findIndex(({ tags }) => tags[0] === fence.tags[0]);
  }

  #followsRecordsTool(fence: Fence): boolean {
    const { chapter, commandsOf } = this.#text;
    const previous = chapter.fences[chapter.fences.indexOf(fence) - 1];
    const commands = previous && commandsOf(previous);
    return commands !== undefined && endsWithRecords(commands);
  }

  #callsIn(fence: Fence): Call[] {
    return (this.#unrunCommands.get(fence) ?? this.#text.commandsOf(fence))?.calls ?? [];
  }

  #callsUpTo(last: Fence): Call[] {
    return this.#fences.slice(0, this.#indexOf(last) + 1).flatMap((fence) => this.#callsIn(fence));
  }

  #callsFrom(first: Fence): Call[] {
    return this.#fences.slice(this.#indexOf(first)).flatMap((fence) => this.#callsIn(fence));
  }

  #missedIn(fence: Fence): Message | undefined {
    const unread = this.#unreadIn(fence);
    const block = this.#text.blocks.find((block) => block === fence);
    if (!block || block.language === "java") return unread ?? this.#settingIn(fence) ?? this.#unrunCommandIn(fence);

    // Nothing is left out of a required block before it runs.
    const commands = block.isOptional ? this.#text.commandsOf(block) : undefined;
    return unread ?? (commands && missedCommandOf(commands));
  }

  /** A step that no Run would notice in this code block. */
  #unreadIn(fence: Fence): Message | undefined {
    return this.#containersIn(fence) ?? this.#rootCommands.get(fence.tags[0]);
  }

  #containersIn(fence: Fence): Message | undefined {
    if (this.#text.hasLab) return undefined;

    // A compose file can take its values from the shell's variables.
    const mayHaveVariables = (): boolean =>
      isShell(fence) ? this.#callsFrom(fence).some(isComposeUp) : fence.language !== "java";
    const definesBroker = KAFKA_IMAGE.test(fence.text) || (BROKER_VARIABLE.test(fence.text) && mayHaveVariables());
    return definesBroker ? inBoth((language) => planMessages[language].containersNotRead) : undefined;
  }

  #settingIn({ text }: Fence): Message | undefined {
    const key = this.#text.hasLab ? undefined : this.#engine.brokerSettingIn(text);
    return key === undefined ? undefined : inBoth((language) => planMessages[language].settingNotRead(key));
  }

  #unrunCommandIn(fence: Fence): Message | undefined {
    const { firstChange, calls = [] } = this.#unrunCommands.get(fence) ?? {};
    if (firstChange !== undefined) return missedCommand(firstChange);

    // A start changes nothing, unless the text has stopped a broker.
    const start = calls.find(isComposeUp);
    return start && this.#callsUpTo(fence).some(stopsBroker) ? missedCommand(start.command) : undefined;
  }
}
