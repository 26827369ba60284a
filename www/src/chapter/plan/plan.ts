// The plan of one cluster: which of its blocks can run, why the others cannot, and what is prepared for them.
// It depends only on the author's text, so a reader's edit never changes it.
//
// The plan enters the commands into a console without a cluster (commands.ts), and compiles the listings. From both it
// lists each block's uses of brokers, topics and groups (uses.ts). What those uses assume becomes steps, which are
// commands that run before the blocks (preparation.ts). Each result is computed when it is first needed.
// The commands also show where the cluster stops being the one that the text describes (missed-steps.ts).
// A limit is a message that says why steplog cannot run something.
//
// The author's markup switches off two separate parts of the plan:
//
// - Skipping, for one block. Only an optional block (`isOptional`) is skipped for a limit. A block is required instead
//   if it is in a `<step-command>`, has expected output, or must fail.
// - Preparing, for the whole cluster (`isPrepared`). The plan prepares nothing if the cluster has a lab, or lists its
//   brokers, or if any of its blocks has a shell set-up, has expected output, or must fail. `check --update` then writes
//   what the plan would have prepared into the chapter (bin/chapter/preparation.ts).

import type { Engine, JavaCheck, Message } from "../../engine/index.js";
import { nextTask } from "../../engine/scheduler.js";
import { BROKERS } from "../attributes.js";
import { hasSuppliedMarkup, type Block, type Chapter, type Fence, type Tag } from "../blocks.js";
import { blocksOn } from "../labs.js";
import { compileBlock, type Compiler } from "../listings.js";
import { parseBrokers } from "./brokers.js";
import { withReader, type Call, type Commands } from "./commands.js";
import { isProse, listingLimit, splitTransactionLimit, transactionHalf } from "./listing-limit.js";
import { MissedSteps } from "./missed-steps.js";
import { preparationOf, type BlockPreparation, type Preparation } from "./preparation.js";
import { withProducerInput } from "./producer-input.js";
import { AWAIT_NODES, type Step } from "./steps.js";
import { commandUses, listingUses, takesEffectLater, topicsDeletedBy, type Use } from "./uses.js";

/** A listing without any of these words has none of the calls that uses.ts looks for, and need not be compiled. */
const MAY_USE_CLUSTER = /Topic|Partition|ProducerRecord|send|subscribe|poll|ConsumerGroup|ConfigResource|partitionsFor/;

export interface PlanHost {
  loadEngine(): Promise<Engine>;
  loadCompiler(): Promise<Compiler>;
  /** The block's lab, if it has one. Throws if it names a lab that the chapter lacks. */
  labOf(block: Block): Tag | undefined;
  /** Whether set-ups and expected results leave the preparation switched on, to find out what it would be. */
  readonly preparesDespiteMarks?: boolean;
}

/** What a block assumes of its cluster. */
export interface Assumed {
  brokers: number[];
  /** Whether the markup lists the brokers, so that they are not derived from the text. */
  areBrokersListed?: boolean | undefined;
  /** The steps at the cluster's start, which are the same for each of its blocks. */
  start: Step[];
  /** The steps that run just before this block. */
  own: Step[];
}

export interface BlockPlan extends Assumed, Omit<BlockPreparation, "steps"> {
  /** Undefined for a listing. */
  commands?: Commands | undefined;
  /** The topics that the plan or a set-up deletes before the block. A running client would create them again. */
  vacatedTopics: string[];
}

const NOTHING_PLANNED: BlockPlan = {
  brokers: [1],
  start: [],
  own: [],
  topics: [],
  deletedTopics: [],
  vacatedTopics: [],
  undoneSteps: [],
  getsSamples: false,
  awaitedTopics: [],
  readsOnlySamples: false,
};

/** A fence's identity. Reading the page again makes new objects for its fences, but keeps their `<pre>` elements. */
const preOf = ({ tags }: Fence): Tag => tags[0];

/**
 * Whether a block ends by starting or stopping a broker, or by moving replicas. The run is paused between
 * blocks, but the text expects the new state by the next one, since its reader takes some seconds to get there.
 */
function needsWait(commands: Commands | undefined): boolean {
  const last = commands?.calls.at(-1);
  return last !== undefined && !last.isRefused && takesEffectLater(last);
}

function withWait(commands: Commands): Commands {
  const lines = commands.lines.concat({ line: AWAIT_NODES, kind: "command", hasPrompts: false });
  return { ...commands, lines, hasAddedWait: true };
}

class Plan {
  /** Whether the plan's steps and sample lines are used on the cluster. */
  readonly isPrepared: boolean;
  /** Whether the cluster would be prepared, were it not for its set-ups and expected results. */
  readonly isSwitchedOffByMarks: boolean;
  /** The list of brokers in the cluster's markup, if it has one. */
  readonly #listedBrokers: string | undefined;
  readonly #host: PlanHost;
  readonly #chapter: Chapter;
  readonly #blocks: Block[];
  readonly #hasLab: boolean;
  /** The result of compiling each listing, by its object in `#blocks`. */
  readonly #compiled = new Map<Block, JavaCheck>();
  #commandsByPre: Map<Tag, Commands> | undefined;
  #preparation: Preparation | undefined;
  #missedSteps: MissedSteps | undefined;

  constructor(host: PlanHost, chapter: Chapter, blocks: Block[], hasLab: boolean) {
    this.#host = host;
    this.#chapter = chapter;
    this.#blocks = blocks;
    this.#hasLab = hasLab;

    const hasSetupOrExpectation = blocks.some(
      ({ shellSetup, expected, mustFail }) => shellSetup.length > 0 || expected || mustFail,
    );
    this.#listedBrokers = hasLab ? undefined : (blocks[0]?.section?.getAttribute(BROKERS) ?? undefined);
    const isWrittenDown = hasLab || this.#listedBrokers !== undefined;
    this.isSwitchedOffByMarks = !isWrittenDown && hasSetupOrExpectation && !host.preparesDespiteMarks;
    this.isPrepared = !isWrittenDown && !this.isSwitchedOffByMarks;
  }

  /** Whether the plan was made for these blocks, with the same text. They may have been read from the page again. */
  isFor(blocks: Block[]): boolean {
    const isUnchanged = (planned: Block, index: number): boolean => {
      const current = blocks[index];
      return current !== undefined && preOf(planned) === preOf(current) && planned.text === current.text;
    };
    return blocks.length === this.#blocks.length && this.#blocks.every(isUnchanged);
  }

  /** Why a block gets no Run. Undefined if it gets one, as a required block always does. */
  async limitOf(block: Block): Promise<Message | undefined> {
    if (!block.isOptional) return undefined;
    if (block.language !== "java") return (await this.#commandsOf(block))?.limit;
    return listingLimit(await this.#compile(block)) ?? (await this.#transactionLimit(block));
  }

  /** Whether a block is marked as Java, but is no code to run. */
  async isProse(block: Block): Promise<boolean> {
    return block.language === "java" && isProse(await this.#compile(block));
  }

  /** Whether a block's Run starts anything. A listing may not compile, or only declare a class. */
  async starts(block: Block): Promise<boolean> {
    if (await this.limitOf(block)) return false;
    if (block.language !== "java") return true;

    const { errors, canRun } = await this.#compile(block);
    return errors.length === 0 && canRun;
  }

  /** The plan for one block. */
  async of(block: Block): Promise<BlockPlan> {
    const plan = this.isPrepared ? await this.#assumedBy(block) : await this.#writtenFor(block);

    // A required block on a cluster without preparation is entered as it is written, and so need not be read.
    const isCompleted = this.isPrepared || block.isOptional || block.getsSamples || block.waits;
    const commands = isCompleted && block.language !== "java" ? await this.#commandsWithInput(block) : undefined;
    const waits = block.waits || (this.isPrepared && needsWait(commands));
    return {
      ...plan,
      commands: commands && waits ? withWait(commands) : commands,
      getsSamples: plan.getsSamples || block.getsSamples,
    };
  }

  async missedSteps(): Promise<MissedSteps> {
    const engine = await this.#host.loadEngine();
    const commandsOf = (fence: Fence): Commands | undefined => this.#readCommands(engine).get(preOf(fence));
    const text = { chapter: this.#chapter, blocks: this.#blocks, hasLab: this.#hasLab, commandsOf };
    return (this.#missedSteps ??= new MissedSteps(engine, text));
  }

  /** Whether the brokers on which a block runs, or the markup that prepares them, are steplog's guess. */
  async isGuessed(block: Block): Promise<boolean> {
    if (this.#hasLab) return false;
    if (hasSuppliedMarkup(block)) return true;

    const hasGuessedBrokers = this.isPrepared && (await this.#assumedBy(block)).brokers.join() !== "1";
    return hasGuessedBrokers || (await this.missedSteps()).hasStartedContainers(block);
  }

  /** What a block assumes of its cluster. */
  async #assumedBy(block: Block): Promise<BlockPlan> {
    this.#preparation ??= await this.#derivePreparation();
    const { brokers, start, blocks } = this.#preparation;
    const { steps, ...ofBlock } = blocks[this.#indexOf(block)] ?? { ...NOTHING_PLANNED, steps: [] };

    // The block's files are written before each Run, because another block may have given them other content.
    const files = (await this.#commandsOf(block))?.files.map((command) => ({ command, repeats: true })) ?? [];
    const own = [...steps, ...files];
    return { ...NOTHING_PLANNED, ...ofBlock, brokers, start, own, vacatedTopics: ofBlock.deletedTopics };
  }

  /** What the markup gives a block whose cluster is not prepared. Its set-ups are run by the runner. */
  async #writtenFor(block: Block): Promise<BlockPlan> {
    if (this.#listedBrokers === undefined) return NOTHING_PLANNED;

    return {
      ...NOTHING_PLANNED,
      brokers: parseBrokers(this.#listedBrokers),
      areBrokersListed: true,
      topics: (await this.#usesOf(block)).flatMap((use) => ("topic" in use ? use.topic : [])),
      vacatedTopics: (await this.#setupCalls(block)).flatMap(topicsDeletedBy),
    };
  }

  async #setupCalls({ shellSetup }: Block): Promise<Call[]> {
    const calls = [];
    for (const setup of shellSetup) calls.push(...((await this.#commandsOf(setup))?.calls ?? []));
    return calls;
  }

  #indexOf(block: Block): number {
    return this.#blocks.findIndex((planned) => preOf(planned) === preOf(block));
  }

  /** Compiles the author's text of a listing, once. */
  async #compile(block: Block): Promise<JavaCheck> {
    const planned = this.#blocks[this.#indexOf(block)] ?? block;
    const compiler = await this.#host.loadCompiler();

    // Compiling takes long, so the browser gets to run its other tasks first.
    if (!this.#compiled.has(planned)) await nextTask();
    const authorsText = ({ text }: Fence): string => text;
    const check = this.#compiled.get(planned) ?? compileBlock(compiler, this.#chapter, planned, [], authorsText);
    this.#compiled.set(planned, check);
    return check;
  }

  /** The limit of a listing that has one half of a transaction, if another listing has the other half. */
  async #transactionLimit(block: Block): Promise<Message | undefined> {
    const listing = await this.#compile(block);
    if (!transactionHalf(listing)) return undefined;

    const listings = [];
    for (const other of this.#blocks) if (other.language === "java") listings.push(await this.#compile(other));
    return splitTransactionLimit(listing, listings);
  }

  /** The commands of a block or a set-up. Undefined for a listing. */
  async #commandsOf(fence: Fence): Promise<Commands | undefined> {
    return this.#readCommands(await this.#host.loadEngine()).get(preOf(fence));
  }

  /** The commands of a block, in which no producer lacks input, unless markup has switched that off. */
  async #commandsWithInput(block: Block): Promise<Commands | undefined> {
    const commands = await this.#commandsOf(block);
    const getsInput = this.isPrepared || block.getsSamples;
    return commands && getsInput ? withProducerInput(commands, block, this.#chapter.fences) : commands;
  }

  /** Reads the commands of all blocks and set-ups, once. */
  #readCommands(engine: Engine): Map<Tag, Commands> {
    const surroundings = { fences: this.#chapter.fences, hasLab: this.#hasLab };
    return (this.#commandsByPre ??= withReader(engine, surroundings, (reader) => {
      const fences = this.#blocks
        .flatMap((block) => [...block.shellSetup, block])
        .filter(({ language }) => language !== "java");
      return new Map(fences.map((fence) => [preOf(fence), reader.read(fence)]));
    }));
  }

  async #derivePreparation(): Promise<Preparation> {
    const usesByBlock: Use[][] = [];
    for (const block of this.#blocks) usesByBlock.push(await this.#usesOf(block));

    return preparationOf(usesByBlock, (await this.#host.loadEngine()).isTypo);
  }

  /** What a block and its set-ups do with the cluster. */
  async #usesOf(block: Block): Promise<Use[]> {
    const calls = [...(await this.#setupCalls(block)), ...((await this.#commandsWithInput(block))?.calls ?? [])];
    const uses = calls.flatMap(commandUses);

    if (block.language === "java" && MAY_USE_CLUSTER.test(block.text))
      uses.push(...listingUses(await this.#compile(block)));
    return uses;
  }
}

/** The plans, by the `<pre>` of the first block of their cluster. */
const plans = new WeakMap<Tag, Plan>();

/** The plan of the block's cluster. */
export function planOf(host: PlanHost, chapter: Chapter, block: Block): Plan {
  const ownerOf = (other: Block): Tag | undefined => host.labOf(other) ?? other.section;
  const blocks = blocksOn(ownerOf(block), chapter, ownerOf);

  const key = preOf(blocks[0] ?? block);
  const known = plans.get(key);
  const plan = known?.isFor(blocks) ? known : new Plan(host, chapter, blocks, host.labOf(block) !== undefined);
  plans.set(key, plan);
  return plan;
}
