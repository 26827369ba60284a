// `steplog check --fix`: writes the engine's corrections into the blocks that pass with them.
//
// A draft is a block's corrected code. The chapter runs with its drafts in memory, and its file is written once, at the
// end. All drafts run together, because a block often needs an earlier one, such as the one that creates its topic.

import { usesEarlierPartitions } from "../../../pkg/steplog.js";
import type { Block, Chapter, Tag } from "../../chapter/blocks.js";
import { outcomeOf } from "../../chapter/runner.js";
import { verdictOf } from "../../chapter/verdict.js";
import { hasKafkaCommand } from "../../run/kafka-command.js";
import { FENCE } from "../markdown/fences.js";
import { printable } from "../output.js";
import { type BrokerAddress, brokerAddressOf } from "./broker-address.js";
import { correctedCode } from "./corrected-code.js";
import { type Proposal, type Update, updateFile } from "./edit-file.js";
import { FileLabs } from "./file-labs.js";
import { type MarkdownFile, lineOf, placeIn } from "./markdown.js";
import type { ChapterMessages } from "./messages.js";
import { isBlockIncluded } from "./parts.js";
import type { JudgedBlock } from "./report.js";
import { diffLines, linesOf } from "./revision.js";
import { type ReadOptions, chapterOf, readAgain, runBlocks } from "./run-blocks.js";

/** One correction can reveal the need for the next, as in `a && b`. Each round runs the whole chapter. */
const ROUNDS_MAX = 10;

interface Options extends ReadOptions {
  /** `--update` follows, so marked output that differs is no reason to drop a draft. */
  update: boolean;
}

type Refusal = keyof ChapterMessages["notFixed"];

/** The drafts, each by the `<pre>` of its block. */
type Drafts = Map<Tag, string>;

/** The line of the chapter's own file with this number. */
const lineAt = ({ source }: MarkdownFile, number: number): string =>
  source.lines.find(({ line }) => line === number)?.text ?? "";

/**
 * The indentation that a block's code has in the file beyond that of its fence. Undefined if the file does not have the
 * code as it runs, as for a diff or a `<pre>`.
 */
function marginOf(file: MarkdownFile, block: Block): string | undefined {
  const fenceIndent = FENCE.exec(lineAt(file, lineOf(block)))?.groups?.["indent"];
  if (fenceIndent === undefined) return undefined;

  let margin: string | undefined;
  for (const [index, code] of linesOf(block.text).entries()) {
    if (code.trim() === "") continue;

    const written = lineAt(file, lineOf(block) + 1 + index);
    const before = written.slice(0, -code.length);
    if (!written.endsWith(code) || /[^\s>]/.test(before)) return undefined;
    margin ??= before.slice(fenceIndent.length);
  }
  return margin;
}

/** Why a block cannot be rewritten. Such a block gets no draft, so that no other block comes to depend on one. */
function refusalOf(file: MarkdownFile, block: Block, files: MarkdownFile[]): Refusal | undefined {
  if (linesOf(block.text).some((_, index) => placeIn(block, index + 1).origin)) return "included";
  if (isBlockIncluded(file, lineOf(block), files)) return "shared";
  return marginOf(file, block) === undefined ? "notFence" : undefined;
}

/** Whether a later listing goes on with the partitions that a listing's poll has waited for. */
function waitsForLaterListing({ blocks }: Chapter, block: Block): boolean {
  const later = blocks.slice(blocks.findIndex(({ tags }) => tags[0] === block.tags[0]) + 1);
  const continuesConsumer = ({ language, text }: Block): boolean => language === "java" && usesEarlierPartitions(text);
  return block.language === "java" && /\bpoll\b/.test(block.text) && later.some(continuesConsumer);
}

/**
 * Whether a block prints the error of its old command, or the text already has the corrected command beside it: in the
 * same block, or in the one before or after.
 */
function showsOldFormOnPurpose(result: JudgedBlock, corrected: string, { blocks }: Chapter): boolean {
  const { text, tags } = result.block;
  const index = blocks.findIndex((block) => block.tags[0] === tags[0]);
  const neighbours = [blocks[index - 1], blocks[index + 1]].flatMap((block) => block?.text ?? []);
  const failed = outcomeOf(result).commands?.filter(({ failures }) => failures.length > 0) ?? [];
  const showsError = failed.some(({ lastLines: [error] }) => error !== undefined && text.includes(error));

  const repeatsIn = (code: string): number => {
    const commands = [code, ...neighbours].flatMap(linesOf).filter(hasKafkaCommand);
    const whole = commands.filter((line) => !line.endsWith("\\"));
    return whole.length - new Set(whole).size;
  };
  return showsError || repeatsIn(corrected) > repeatsIn(text);
}

function updateOf(file: MarkdownFile, block: Block, draft: string): Update {
  const margin = marginOf(file, block) ?? "";
  const indented = (code: string): string[] => linesOf(code).map((line) => line && margin + line);
  return { line: lineOf(block), written: indented(block.text), revised: indented(draft) };
}

class ChapterFix {
  readonly #labs: FileLabs;
  /** All chapters that are being checked. */
  readonly #files: MarkdownFile[];
  readonly #options: Options;
  readonly #brokers: BrokerAddress;
  readonly #drafts: Drafts = new Map();
  /** Why a block that has a correction is not fixed, by its `<pre>`. */
  readonly #refusals = new Map<Tag, Refusal>();

  constructor(labs: FileLabs, files: MarkdownFile[], options: Options, brokers: BrokerAddress) {
    this.#brokers = brokers;
    this.#labs = labs;
    this.#files = files;
    this.#options = options;
  }

  /** Corrects blocks until no correction is left, and then drops drafts until none fails. */
  async findDrafts(): Promise<void> {
    let judged = await this.#run();
    for (let round = 0; round < ROUNDS_MAX && this.#addDrafts(judged); round++) judged = await this.#run();
    while (this.#dropFailingDrafts(judged) && this.#drafts.size > 0) judged = await this.#run();
  }

  async #run(): Promise<JudgedBlock[]> {
    const { file, language } = this.#labs;
    const parts = file.parts.map((part) =>
      "tags" in part ? { ...part, text: this.#drafts.get(part.tags[0]) ?? part.text } : part,
    );

    const { judged } = await runBlocks(new FileLabs(file, chapterOf(parts, this.#options), language));
    return judged;
  }

  /** Returns whether any draft is new or has changed. */
  #addDrafts(judged: JudgedBlock[]): boolean {
    let hasChanged = false;
    for (const result of judged) {
      const corrected = correctedCode(result, this.#brokers.address);
      if (!corrected) continue;

      const [pre] = result.block.tags;
      const ofPlace = this.#drafts.has(pre) ? undefined : refusalOf(this.#labs.file, result.block, this.#files);
      const ofAddress = corrected.lacksAddress ? this.#brokers.refusal : undefined;
      const ofPurpose = showsOldFormOnPurpose(result, corrected.code, this.#labs.chapter) ? "shown" : undefined;
      const refusal = ofPlace ?? ofPurpose ?? ofAddress;
      if (refusal) {
        this.#refusals.set(pre, refusal);
      } else {
        this.#drafts.set(pre, corrected.code);
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  /** Returns whether it has dropped any. */
  #dropFailingDrafts(judged: JudgedBlock[]): boolean {
    const countBefore = this.#drafts.size;
    for (const result of judged) {
      const [pre] = result.block.tags;
      const refusal = this.#drafts.has(pre) ? this.#refusalFor(result) : undefined;
      if (!refusal) continue;

      this.#drafts.delete(pre);
      // A draft that has failed for lack of an address already has that reason.
      this.#refusals.set(pre, this.#refusals.get(pre) ?? refusal);
    }
    return this.#drafts.size < countBefore;
  }

  /** Why a draft with this result is dropped. Undefined if it is kept. */
  #refusalFor(result: JudgedBlock): Refusal | undefined {
    const { block } = result;
    // No correction depends on the cluster, so an earlier missed step is no reason to leave a block outdated.
    const outcome = { ...outcomeOf(result), missedStep: undefined };
    const { problems, repairs, gaps, caveats, hasOtherOutput } = verdictOf(block, outcome, this.#options.language);
    if (problems.length > 0 || repairs.length > 0) return "failed";

    // A listing without records may no longer mean the same, since `poll(long)` used to wait for its partitions.
    const hasReadNothing = block.language === "java" && caveats.includes("noData");
    if (gaps.length > 0 || hasReadNothing) return "notChecked";
    if (waitsForLaterListing(this.#labs.chapter, block)) return "needsPartitions";

    return hasOtherOutput && !this.#options.update ? "otherOutput" : undefined;
  }

  /** Writes the drafts into the file, and prints each diff and each refusal. */
  async writeDrafts(): Promise<void> {
    const { file, chapter } = this.#labs;
    const { say } = file.source;

    const proposals: Proposal<Refusal>[] = [];
    for (const block of chapter.blocks) {
      const draft = this.#drafts.get(block.tags[0]);
      const refusal = this.#refusals.get(block.tags[0]);
      if (draft) proposals.push(updateOf(file, block, draft));
      else if (refusal) proposals.push({ ...updateOf(file, block, block.text), refusal });
    }

    const results = await updateFile(file.source, proposals);
    for (const { line, written, revised, refusal } of results) {
      const diff = diffLines(written, revised).map((text) => `  ${text}`);
      const result = refusal ? say.notFixed[refusal] : [say.fixed, ...diff].join("\n");
      console.error(printable(`${file.path}:${line}: ${result}`));
    }
  }
}

/** Resolves to the chapters as they are afterwards. */
export async function fixChapters(chapters: FileLabs[], options: Options): Promise<FileLabs[]> {
  const files = chapters.map(({ file }) => file);
  for (const labs of chapters) {
    const fix = new ChapterFix(labs, files, options, brokerAddressOf(await labs.loadEngine(), labs.chapter));
    await fix.findDrafts();
    await fix.writeDrafts();
  }
  return chapters.map((labs) => readAgain(labs, options));
}
