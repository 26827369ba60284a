// Opens the labs of a Markdown chapter for its runner, as <step-lab> does in a page.
//
// A lab's experiment is built in (`experiment`), in a file (`src`) or written inside the element. Its `state` attribute
// is a share link, which can replace the experiment, and says where the lab opens. A listing is a Java block of the
// chapter. If it names one of the lab's clients, it is compiled into the experiment as that client's program.

import { inflateRawSync } from "node:zlib";

import * as engine from "../../../pkg/steplog.js";
import type { Block, Chapter } from "../../chapter/blocks.js";
import { blocksOn, defaultLab, labsNamed } from "../../chapter/labs.js";
import type { Listing } from "../../chapter/listing-files.js";
import { clientListings } from "../../chapter/listings.js";
import { emptyCluster } from "../../chapter/plan/cluster-file.js";
import type { Host, Opened } from "../../chapter/runner.js";
import { dedent } from "../../dom/code-block.js";
import { loadEngine } from "../../engine/node.js";
import { FILE_CHARACTERS_MAX } from "../../lab/file-limit.js";
import { messageOf } from "../../messages/error-message.js";
import { labMessages } from "../../messages/lab.js";
import type { Language } from "../../messages/language.js";
import { proseMessages } from "../../messages/prose.js";
import { builtInName, parseKnobs, parseSeed, parseStep, parseView } from "../../run/attributes.js";
import { type Link, linkedUs, parseLink } from "../../run/parse-link.js";
import { compileFile, loadBuiltIn, loadJava } from "../experiment.js";
import { textContent } from "./html-text.js";
import { type MarkdownFile, type MarkdownTag, lineOf } from "./markdown.js";
import { chapterMessages } from "./messages.js";

/** In UTF-8, one code unit of a JavaScript string takes at most this many bytes. */
const BYTES_PER_CHARACTER_MAX = 3;

/** The share link in a lab's `state` attribute, which says where the lab opens. */
function stateOf(lab: MarkdownTag | undefined): Link | undefined {
  const state = lab?.getAttribute("state");
  return state ? parseLink(state) : undefined;
}

/** How a run that only informs `--update` differs from the reader's. */
export interface Trial {
  /** Replaces the seed of every cluster. */
  seed?: bigint;
  preparesDespiteMarks?: boolean;
}

export class FileLabs implements Host<MarkdownTag> {
  readonly file: MarkdownFile;
  readonly chapter: Chapter;
  readonly language: Language;
  /** Each lab's experiment, compiled with the author's listings. */
  readonly #compiled = new Map<MarkdownTag, Uint8Array>();
  readonly preparesDespiteMarks: boolean;
  readonly #seed: bigint | undefined;

  constructor(file: MarkdownFile, chapter: Chapter, language: Language, trial: Trial = {}) {
    this.preparesDespiteMarks = trial.preparesDespiteMarks ?? false;
    this.#seed = trial.seed;
    this.file = file;
    this.chapter = chapter;
    this.language = language;
    loadEngine();
    loadJava();
  }

  loadEngine(): Promise<typeof engine> {
    return Promise.resolve(engine);
  }

  loadCompiler(): Promise<typeof engine> {
    return Promise.resolve(engine);
  }

  labOf(block: Block): MarkdownTag | undefined {
    return block.lab ? this.nearest(block.lab, lineOf(block)) : defaultLab(this.file.labs, block);
  }

  /** The lab with this name that is nearest to a line. An empty name means any lab. A visible lab is preferred. */
  nearest(name: string, line: number): MarkdownTag {
    const distance = (lab: MarkdownTag): number =>
      lab.getAttribute("hidden") === null ? Math.abs(lab.line - line) : Infinity;
    const named = labsNamed(this.file.labs, name, proseMessages[this.language]);
    return named.reduce((nearest, lab) => (distance(lab) < distance(nearest) ? lab : nearest));
  }

  async open(lab: MarkdownTag | undefined, brokers: number[]): Promise<Opened> {
    const link = stateOf(lab);
    const session = lab
      ? this.#session(lab, this.compiled(lab), link)
      : new engine.Session(emptyCluster(engine, brokers), this.#seed, {});

    const isLesson = lab && lab.mode !== "playground" && !link?.playground && !session.exercise();
    if (isLesson) return this.#copyOfLesson(lab, session, link);

    // Any other cluster is computed only as far as its blocks need.
    session.runUntil(0);
    if (link?.actions.length) session.openLink(link.actions);
    return { kind: "hidden", session, us: linkedUs(link) };
  }

  /** Blocks run on a copy of a lesson. This computes the lesson, and goes to where the page would open it. */
  #copyOfLesson(lab: MarkdownTag, session: engine.Session, link: Link | undefined): Opened {
    if (link?.actions.length) session.openLink(link.actions);
    session.work(Infinity);

    const us = linkedUs(link);
    const step = this.#openingStep(lab, link);
    if (us === undefined) seekStep(session, step);
    else session.seek(us);
    return { ...session.position(), kind: "copy", session };
  }

  /** The step that a lab's `state` names, or else its `step` attribute. */
  #openingStep(lab: MarkdownTag, link: Link | undefined): number | "last" | undefined {
    const destination = link?.destination;
    if (destination === "last") return destination;
    if (typeof destination === "object" && "step" in destination) return destination.step;
    return parseStep(lab.getAttribute("step") ?? "", labMessages[this.language]);
  }

  async openScenario(lab: MarkdownTag, listings: Listing[]): Promise<Opened> {
    return { kind: "scenario", session: this.#session(lab, this.#compile(lab, listings)) };
  }

  /** Reports the labs that cannot open. If a lab's program is a listing, only the lab's file is checked here. */
  reportInvalid(): void {
    const { labs, project, listedClients } = this.file;
    const text = labMessages[this.language];
    // If a listing's `for` is misspelt, it belongs to no lab, and reports that itself. The lab that it was meant for
    // must not also be reported for lacking a program.
    const hasStrayListing = labs.flatMap((lab) => this.listingsOf(lab)).length < listedClients.length;

    for (const lab of labs)
      try {
        // The attributes are parsed, and the lab is opened or read, only to see whether that throws.
        parseStep(lab.getAttribute("step") ?? "", text);
        parseView(lab.getAttribute("view") ?? "", text);
        const path = project.find(lab.src);
        const dependsOnListing = !lab.experiment && (hasStrayListing || this.listingsOf(lab).length > 0);
        const isRemote = Boolean(lab.src) && !path;
        const canOpen = !dependsOnListing && !isRemote;
        if (canOpen) this.openLesson(lab).free();
        else if (path) project.readLab(path, listedClients);
      } catch (error) {
        this.file.report(lab.line, messageOf(error, this.language));
      }
  }

  listingsOf(lab: MarkdownTag): Block[] {
    return blocksOn(lab, this.chapter, (block) => this.labOf(block)).filter(({ client }) => client);
  }

  /** Opens a lab, with these knobs besides its own. */
  openLesson(lab: MarkdownTag, knobs?: Record<string, string>): engine.Session {
    return this.#session(lab, this.compiled(lab), undefined, knobs);
  }

  /** A lab's experiment, with the chapter's listings as its programs. A built-in lab keeps its own. */
  compiled(lab: MarkdownTag): Uint8Array {
    const listings = (): Listing[] =>
      lab.experiment ? [] : clientListings(engine, this.chapter, this.listingsOf(lab));
    const compiled = this.#compiled.get(lab) ?? this.#compile(lab, listings());
    this.#compiled.set(lab, compiled);
    return compiled;
  }

  #session(lab: MarkdownTag, compiled: Uint8Array, link?: Link, knobs?: Record<string, string>): engine.Session {
    const text = labMessages[this.language];
    const linkedExperiment = link && this.#linkedExperiment(link);
    // A link's seed and knobs win over the lab's attributes. If it has its own experiment, the attributes are ignored.
    const setting = (name: "seed" | "knobs"): string => {
      const fromLink = link?.[name];
      if (fromLink) return fromLink;
      return linkedExperiment ? "" : (lab.getAttribute(name) ?? "");
    };

    const seed = this.#seed ?? parseSeed(setting("seed"), text);
    return new engine.Session(linkedExperiment ?? compiled, seed, { ...parseKnobs(setting("knobs"), text), ...knobs });
  }

  /** The experiment that a share link has in place of the lab's: a compressed file, or a built-in one (`preset`). */
  #linkedExperiment({ file, preset }: Link): Uint8Array | undefined {
    if (!file) return preset ? loadBuiltIn(preset) : undefined;

    const maxOutputLength = FILE_CHARACTERS_MAX * BYTES_PER_CHARACTER_MAX;
    const toml = inflateRawSync(Buffer.from(file, "base64url"), { maxOutputLength }).toString();
    return compileFile("state", this.language, [], toml).compiled;
  }

  compileSource(src: string, listings: Listing[] = []): Uint8Array {
    const { project, listedClients } = this.file;
    const path = project.find(src);
    if (!path) throw new Error(chapterMessages[this.language].notLocal(src));
    return compileFile(path, this.language, listings, project.readLab(path, listedClients)).compiled;
  }

  #compile(lab: MarkdownTag, listings: Listing[]): Uint8Array {
    const { language } = this;
    // The lab's TOML can be in a <script> or a code block inside it. But if an attribute names the experiment, a code
    // block is only what the lab shows while it loads.
    const holders = lab.experiment || lab.src ? ["script"] : ["script", "pre"];
    const holder = lab.element.childNodes.find(({ nodeName }) => holders.includes(nodeName));
    const inline = holder ? dedent(textContent(holder)) : "";

    if (/[/\\.]/.test(lab.experiment)) throw new Error(chapterMessages[language].notName(lab.experiment));
    const name = builtInName(lab, inline, labMessages[language]);
    if (name) return loadBuiltIn(name, listings);
    return inline
      ? compileFile(`<step-lab id="${lab.id}">`, language, listings, inline).compiled
      : this.compileSource(lab.src, listings);
  }
}

/** Goes to a step of a lesson that has been computed. Without a step, it goes to where the lesson opens. */
export function seekStep(session: engine.Session, step: number | "last" | undefined): void {
  const count = session.timeline().steps.length;
  if (count > 0) {
    session.seekStep(step === "last" ? count - 1 : Math.min(step ?? 0, count - 1));
    return;
  }

  // In a lesson without steps, any step that is asked for means the end of the run.
  if (step === undefined) session.seek(session.lesson().opening?.us ?? 0);
  else session.seekEnd();
}
