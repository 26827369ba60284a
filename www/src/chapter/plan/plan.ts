// The plan of one cluster: which of its blocks can run, why the others cannot, and what is prepared for them.
// It depends only on the author's text, so a reader's edit never changes it.
//
// The plan enters the commands into a console without a cluster (commands.ts), and compiles the listings. From both it
// lists each block's uses of brokers, topics and groups (uses.ts). What those uses assume becomes steps, which are
// commands that run before the blocks (preparation.ts). Each result is computed when it is first needed.
// A limit is a message that says why steplog cannot run something.

import type { Engine, JavaCheck, Message } from "../../engine/index.js";
import { nextTask } from "../../engine/scheduler.js";
import type { Block, Chapter, Fence, Tag } from "../blocks.js";
import { blocksOn } from "../labs.js";
import { compileBlock, type Compiler } from "../listings.js";
import { emptyCluster } from "./cluster-file.js";
import { CommandReader, type Call, type Commands } from "./commands.js";
import { listingLimit, splitTransactionLimit, transactionHalf } from "./listing-limit.js";
import { preparationOf, type Preparation, type Step } from "./preparation.js";
import { commandUses, listingUses, sampleLines, type Use } from "./uses.js";

/** A listing without any of these words has none of the calls that uses.ts looks for, and need not be compiled. */
const MAY_USE_CLUSTER = /Topic|Partition|ProducerRecord|subscribe|ConsumerGroup|ConfigResource|partitionsFor/;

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

export interface BlockPlan extends Assumed {
  /** Undefined for a listing. */
  commands?: Commands | undefined;
  /** Sample lines for the first producer to which the text gives none. */
  samples: string[];
}

const NOTHING_PLANNED: BlockPlan = { brokers: [1], start: [], own: [], samples: [] };

/** The first producer that reads the terminal, but has no input lines in the text. */
const waitingProducer = (commands: Commands | undefined): Call | undefined =>
  commands?.calls.find(({ readsTerminal, hasRecords }) => readsTerminal && !hasRecords);

class Plan {
  /** Whether the plan prepares the cluster. It does not if the author has given a lab, set-ups or expected results. */
  readonly isPrepared: boolean;
  readonly #host: PlanHost;
  readonly #chapter: Chapter;
  readonly #blocks: Block[];
  readonly #hasLab: boolean;
  readonly #checks = new Map<Block, JavaCheck>();
  #commands: Map<Tag, Commands> | undefined;
  #preparation: Preparation | undefined;

  constructor(host: PlanHost, chapter: Chapter, blocks: Block[], hasLab: boolean) {
    this.#host = host;
    this.#chapter = chapter;
    this.#blocks = blocks;
    this.#hasLab = hasLab;

    const hasMarkup = blocks.some(
      ({ shellSetup, expected, mustFail }) => shellSetup.length > 0 || expected || mustFail,
    );
    this.isPrepared = !hasLab && !hasMarkup;
  }

  /** Whether it is still the plan of a page that has been read again. */
  isFor(blocks: Block[]): boolean {
    const isSame = ({ tags, text }: Block, index: number): boolean =>
      tags[0] === blocks[index]?.tags[0] && text === blocks[index].text;
    return blocks.length === this.#blocks.length && this.#blocks.every(isSame);
  }

  /** Why a block gets no Run. Undefined if it gets one, as a block that the author has marked always does. */
  async limitOf(block: Block): Promise<Message | undefined> {
    if (!block.isOptional) return undefined;
    if (block.language !== "java") return (await this.#commandsOf(block))?.limit;
    return listingLimit(await this.#compile(block)) ?? (await this.#transactionLimit(block));
  }

  /** Whether its Run starts anything. A listing may not compile, or only declare a class. */
  async starts(block: Block): Promise<boolean> {
    if (await this.limitOf(block)) return false;
    if (block.language !== "java") return true;

    const { errors, canRun } = await this.#compile(block);
    return errors.length === 0 && canRun;
  }

  /** The plan for one block. */
  async of(block: Block): Promise<BlockPlan> {
    const hasPlannedCommands = block.language !== "java" && (block.isOptional || this.isPrepared);
    const commands = hasPlannedCommands ? await this.#commandsOf(block) : undefined;
    if (!this.isPrepared) return { ...NOTHING_PLANNED, commands };

    const producer = waitingProducer(commands);
    return { ...(await this.assumedBy(block)), commands, samples: producer ? sampleLines(producer) : [] };
  }

  /** What a block assumes of its cluster, whether or not the plan prepares that. */
  async assumedBy(block: Block): Promise<Assumed> {
    this.#preparation ??= await this.#derivePreparation();
    const { brokers, start, before } = this.#preparation;
    // The block's files are written before each Run, because another block may have given them other content.
    const files = (await this.#commandsOf(block))?.files.map((command) => ({ command, repeats: true })) ?? [];
    return { brokers, start, own: [...(before[this.#indexOf(block)] ?? []), ...files] };
  }

  #indexOf({ tags }: Block): number {
    return this.#blocks.findIndex((block) => block.tags[0] === tags[0]);
  }

  /** Compiles the author's text of a listing, once. */
  async #compile(block: Block): Promise<JavaCheck> {
    // The page may have been read again, which makes new objects for the same blocks. The cache has the original ones.
    const original = this.#blocks[this.#indexOf(block)] ?? block;
    const compiler = await this.#host.loadCompiler();

    // Compiling takes long, so the browser gets to run its other tasks first.
    if (!this.#checks.has(original)) await nextTask();
    const authorsText = ({ text }: Fence): string => text;
    const check = this.#checks.get(original) ?? compileBlock(compiler, this.#chapter, original, [], authorsText);
    this.#checks.set(original, check);
    return check;
  }

  async #transactionLimit(block: Block): Promise<Message | undefined> {
    const own = await this.#compile(block);
    if (!transactionHalf(own)) return undefined;

    const listings = [];
    for (const other of this.#blocks) if (other.language === "java") listings.push(await this.#compile(other));
    return splitTransactionLimit(own, listings);
  }

  async #commandsOf({ tags }: Fence): Promise<Commands | undefined> {
    const engine = await this.#host.loadEngine();
    this.#commands ??= this.#readCommands(engine);
    return this.#commands.get(tags[0]);
  }

  #readCommands(engine: Engine): Map<Tag, Commands> {
    const console = new engine.DryRun(emptyCluster(engine, [1]));
    const reader = new CommandReader(console, { fences: this.#chapter.fences, hasLab: this.#hasLab });

    const fences = this.#blocks
      .flatMap((block) => [...block.shellSetup, block])
      .filter(({ language }) => language !== "java");
    const commands = new Map(fences.map((fence) => [fence.tags[0], reader.read(fence)]));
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
      for (const call of commands?.calls ?? []) uses.push(...commandUses(call, call === producerWithSamples));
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

  const [key] = (blocks[0] ?? block).tags;
  const known = plans.get(key);
  const plan = known?.isFor(blocks) ? known : new Plan(host, chapter, blocks, host.labOf(block) !== undefined);
  plans.set(key, plan);
  return plan;
}
