// Opens the clusters of a chapter's blocks in Node, as <step-lab> does in a page.

import * as engine from "../../../pkg/steplog.js";
import type { Block, Chapter, Tag } from "../../chapter/blocks.js";
import { EMPTY_CLUSTER, defaultLab, labsNamed } from "../../chapter/labs.js";
import { clientListings } from "../../chapter/listings.js";
import type { Host } from "../../chapter/runner.js";
import { dedent } from "../../code-block.js";
import { loadEngine } from "../../engine/node.js";
import { DEFAULT_PLAYGROUND, parseKnobs, parseSeed, parseStep } from "../../lab/attributes.js";
import { labMessages } from "../../messages/lab.js";
import type { Language } from "../../messages/language.js";
import { proseMessages } from "../../messages/prose.js";
import { LiveRun } from "../../playground/live-run.js";
import { goToStart } from "../../playground/start.js";
import { compileFile, loadExperiment, loadJava } from "../experiment.js";
import { type MarkdownFile, type MarkdownTag, lineOf, textContent } from "./markdown.js";
import { chapterMessages } from "./messages.js";

const UNWATCHED = { moved: () => undefined, progressed: () => undefined };

export class Clusters implements Host {
  readonly chapter: Chapter;
  readonly language: Language;
  readonly #file: MarkdownFile;
  /** By lab, or else by section. A copy of a lesson is not among them. */
  readonly #current = new Map<Tag | undefined, LiveRun>();
  readonly #opened: LiveRun[] = [];

  constructor(file: MarkdownFile, chapter: Chapter, language: Language) {
    [this.#file, this.chapter, this.language] = [file, chapter, language];
    loadEngine();
    loadJava();
  }

  loadCompiler(): Promise<typeof engine> {
    return Promise.resolve(engine);
  }

  labOf(block: Block): MarkdownTag | undefined {
    const { labs } = this.#file;
    if (!block.lab) return defaultLab(labs, block);
    const distance = ({ line }: MarkdownTag): number => Math.abs(line - lineOf(block));
    return labsNamed(labs, block.lab, proseMessages[this.language]).sort((a, b) => distance(a) - distance(b))[0];
  }

  async open(block: Block): Promise<LiveRun> {
    const lab = this.labOf(block);
    if (block.client && !lab) throw new Error(proseMessages[this.language].clientNeedsLab(block.client));
    const known = block.client ? undefined : this.#current.get(lab ?? block.section);
    if (known) return known;
    const [attribute, text] = [(name: string): string => lab?.getAttribute(name) ?? "", labMessages[this.language]];
    const compiled = lab ? this.#compile(lab, block) : loadExperiment(EMPTY_CLUSTER).compiled;
    const session = new engine.Session(
      compiled,
      parseSeed(attribute("seed"), text),
      parseKnobs(attribute("knobs"), text),
    );
    const run = new LiveRun(session, UNWATCHED);
    this.#opened.push(run);
    if (lab && lab.mode !== "playground" && !block.client) {
      await goToStart(run, { stopsAtEvent: eventAt(session, parseStep(attribute("step"), text)) }, false);
      return run;
    }
    session.runUntil(0);
    await (block.client ? run.seek(0) : goToStart(run, { runsProgramsFirst: true }, false));
    this.#current.set(lab ?? block.section, run);
    return run;
  }

  #compile(lab: MarkdownTag, block: Block): Uint8Array {
    const { chapter, language } = this;
    const others =
      lab.experiment && !block.client
        ? []
        : chapter.blocks.filter((other) => other.client && this.labOf(other) === lab);
    const listings = clientListings(engine, chapter, [block, ...others]);
    const path = this.#file.fileOf(lab);
    if (path) return compileFile(path, language, listings).compiled;
    if (lab.src) throw new Error(chapterMessages[language].notLocal(lab.src));
    const inline = lab.element.childNodes.find(({ nodeName }) => nodeName === "script" || nodeName === "pre");
    if (inline && !lab.experiment)
      return compileFile(`<step-lab id="${lab.id}">`, language, listings, dedent(textContent(inline))).compiled;
    return loadExperiment(lab.experiment || DEFAULT_PLAYGROUND, language, listings).compiled;
  }

  close(): void {
    for (const run of this.#opened) run.close();
  }
}

/** Where a lesson opens. */
function eventAt(session: engine.Session, step: number | "last" | undefined): number {
  session.work(Infinity);
  const count = session.timeline().steps.length;
  if (count > 0) session.seekStep(step === "last" ? count - 1 : Math.min(step ?? 0, count - 1));
  else if (step === undefined) session.seek(session.lesson().opening?.us ?? 0);
  else session.seekEnd();
  return session.position().event;
}
