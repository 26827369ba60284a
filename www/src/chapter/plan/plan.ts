// The plan of one cluster: which of its blocks can run, why the others cannot, and what is prepared for them.
// It depends only on the author's text, so a reader's edit never changes it.
//
// The plan enters the commands into a console without a cluster (commands.ts), and compiles the listings. From both it
// lists each block's uses of brokers, topics and groups (uses.ts). What those uses assume becomes steps, which are
// commands that run before the blocks (preparation.ts). Each result is computed when it is first needed.
// A limit is a message that says why steplog cannot run something.
//
// The author's markup switches off two separate parts of the plan:
//
// - Skipping, for one block. Only an optional block (`isOptional`) is skipped for a limit. A block is required instead
//   if it is in a `<step-command>`, has expected output, or must fail.
// - Preparing, for the whole cluster (`isPrepared`). The plan prepares nothing if the cluster has a lab, or if any of
//   its blocks has a shell set-up, has expected output, or must fail.

import type { Engine, JavaCheck, Message } from "../../engine/index.js";
import { nextTask } from "../../engine/scheduler.js";
import type { Block, Chapter, Fence, Tag } from "../blocks.js";
import { blocksOn } from "../labs.js";
import { compileBlock, type Compiler } from "../listings.js";
import { emptyCluster } from "./cluster-file.js";
import { CommandReader, type Call, type Commands } from "./commands.js";
import { listingLimit, splitTransactionLimit, transactionHalf } from "./listing-limit.js";
import { preparationOf, type BlockPreparation, type Preparation } from "./preparation.js";
import { AWAIT_NODES, type Step } from "./steps.js";
import { commandUses, listingUses, sampleLines, takesEffectLater, type Use } from "./uses.js";

/** A listing without any of these words has none of the calls that uses.ts looks for, and need not be compiled. */
const MAY_USE_CLUSTER = /Topic|Partition|ProducerRecord|send|subscribe|poll|ConsumerGroup|ConfigResource|partitionsFor/;

export interface PlanHost {
  loadEngine(): Promise<Engine>;
  loadCompiler(): Promise<Compiler>;
  /** The block's lab, if it has one. Throws if it names a lab that the chapter lacks. */
  labOf(block: Block): Tag | undefined;
}

/** What a block assumes of its cluster. */
export interface Assumed {
  brokers: number[];
  /** The steps at the cluster's start, which are the same for each of its blocks. */
  start: Step[];
  /** The steps that run just before this block. */
  own: Step[];
}

export interface BlockPlan extends Assumed, Omit<BlockPreparation, "steps"> {
  /** Undefined for a listing. */
  commands?: Commands | undefined;
  /** Sample lines for the first producer to which the text gives none. */
  samples: string[];
}

const NOTHING_PLANNED: BlockPlan = {
  brokers: [1],
  start: [],
  own: [],
  samples: [],
  topics: [],
  deletedTopics: [],
  undoneSteps: [],
  getsSamples: false,
  awaitedTopics: [],
  readsOnlySamples: false,
};

/** A fence's identity. Reading the page again makes new objects for its fences, but keeps their `<pre>` elements. */
const preOf = ({ tags }: Fence): Tag => tags[0];

/** The first producer that reads the terminal, but has no input lines in the text. */
const waitingProducer = (commands: Commands | undefined): Call | undefined =>
  commands?.calls.find(({ readsTerminal, hasRecords }) => readsTerminal && !hasRecords);

/**
 * Adds a wait to a block that ends by starting or stopping a broker, or by moving replicas. The run is paused between
 * blocks, but the text expects the new state by the next one, since its reader takes some seconds to get there.
 */
function withFinalWait(commands: Commands): Commands {
  const last = commands.calls.at(-1);
  if (!last || last.isRefused || !takesEffectLater(last)) return commands;

  const lines = commands.lines.concat({ line: AWAIT_NODES, kind: "command", hasPrompts: false });
  return { ...commands, lines, hasAddedWait: true };
}

class Plan {
  /** Whether the plan's steps and sample lines are used on the cluster. */
  readonly isPrepared: boolean;
  readonly #host: PlanHost;
  readonly #chapter: Chapter;
  readonly #blocks: Block[];
  readonly #hasLab: boolean;
  /** The result of compiling each listing, by its object in `#blocks`. */
  readonly #compiled = new Map<Block, JavaCheck>();
  #commandsByPre: Map<Tag, Commands> | undefined;
  #preparation: Preparation | undefined;

  constructor(host: PlanHost, chapter: Chapter, blocks: Block[], hasLab: boolean) {
    this.#host = host;
    this.#chapter = chapter;
    this.#blocks = blocks;
    this.#hasLab = hasLab;

    const hasSetupOrExpectation = blocks.some(
      ({ shellSetup, expected, mustFail }) => shellSetup.length > 0 || expected || mustFail,
    );
    this.isPrepared = !hasLab && !hasSetupOrExpectation;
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

  /** Whether a block's Run starts anything. A listing may not compile, or only declare a class. */
  async starts(block: Block): Promise<boolean> {
    if (await this.limitOf(block)) return false;
    if (block.language !== "java") return true;

    const { errors, canRun } = await this.#compile(block);
    return errors.length === 0 && canRun;
  }

  /** The plan for one block. */
  async of(block: Block): Promise<BlockPlan> {
    const isShell = block.language !== "java";
    if (!this.isPrepared) {
      // Without preparation, all that the plan does is to leave out commands and fill in addresses. It does that only
      // in an optional block, so a required one is entered as it is written.
      const commands = isShell && block.isOptional ? await this.#commandsOf(block) : undefined;
      return { ...NOTHING_PLANNED, commands, getsSamples: block.getsSamples };
    }

    const commands = isShell ? await this.#commandsOf(block) : undefined;
    const producer = waitingProducer(commands);
    const assumed = await this.assumedBy(block);
    const getsSamples = assumed.getsSamples || block.getsSamples;
    const samples = producer ? sampleLines(producer) : [];
    return { ...assumed, getsSamples, commands: commands && withFinalWait(commands), samples };
  }

  /** What a block assumes of its cluster, whether or not the plan prepares that. */
  async assumedBy(block: Block): Promise<Omit<BlockPlan, "commands" | "samples">> {
    this.#preparation ??= await this.#derivePreparation();
    const { brokers, start, blocks } = this.#preparation;
    const { steps, ...ofBlock } = blocks[this.#indexOf(block)] ?? { ...NOTHING_PLANNED, steps: [] };

    // The block's files are written before each Run, because another block may have given them other content.
    const files = (await this.#commandsOf(block))?.files.map((command) => ({ command, repeats: true })) ?? [];
    return { ...ofBlock, brokers, start, own: [...steps, ...files] };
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
    const engine = await this.#host.loadEngine();
    this.#commandsByPre ??= this.#readCommands(engine);
    return this.#commandsByPre.get(preOf(fence));
  }

  #readCommands(engine: Engine): Map<Tag, Commands> {
    const brokerIds = [1];
    const console = new engine.DryRun(emptyCluster(engine, brokerIds));
    const reader = new CommandReader(console, { fences: this.#chapter.fences, hasLab: this.#hasLab });

    const fences = this.#blocks
      .flatMap((block) => [...block.shellSetup, block])
      .filter(({ language }) => language !== "java");
    const commands = new Map(fences.map((fence) => [preOf(fence), reader.read(fence)]));
    console.free();
    return commands;
  }

  async #derivePreparation(): Promise<Preparation> {
    const usesByBlock: Use[][] = [];
    for (const block of this.#blocks) usesByBlock.push(await this.#usesOf(block));

    return preparationOf(usesByBlock, (await this.#host.loadEngine()).isTypo);
  }

  /** What a block and its set-ups do with the cluster. */
  async #usesOf(block: Block): Promise<Use[]> {
    const uses: Use[] = [];
    for (const fence of [...block.shellSetup, block]) {
      const commands = await this.#commandsOf(fence);
      const producerWithSamples = this.isPrepared ? waitingProducer(commands) : undefined;
      for (const call of commands?.calls ?? [])
        uses.push(...commandUses(call, { getsSamples: call === producerWithSamples }));
    }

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
