// The stored storyboards of a lesson, one for each choice of knobs. bin/storyboard-file.ts writes them.
// A storyboard has the scenes ("shots") of every step, so that the lesson can play before the engine has loaded.

import { fetchGzippedText, gunzip } from "../engine/assets.js";
import type { LessonInfo, RunSummary, Position, SequenceView, Shot, TimelineInfo } from "../engine/index.js";
import { fetchFile } from "../engine/load.js";
import { loadShares } from "../views/cluster/load-shares.js";
import { comparable } from "./comparable.js";

/** vite.config.ts defines this constant. */
declare const STORYBOARDS: StoryboardIndex;

export interface StoryboardIndex {
  /** Identifies the engine and the experiments from which the built-in storyboards were made. */
  version: string;
  /** The names of the built-in lessons that have storyboards. */
  lessons: string[];
}

export type Knobs = Record<string, string>;

/**
 * The first line of a storyboard file. Each line of that file is a JSON value. After the header comes one `Storyboard`
 * for each variant, which is a choice of knob values. The first variant has the default values.
 */
export interface StoryboardsHeader {
  version: string;
  /** The file of an author's lesson, as `comparable` gives it. */
  file?: string;
  hasShareConsumers: boolean;
  variants: { knobs: Knobs; seed: string }[];
}

export interface Storyboard {
  lesson: LessonInfo;
  timeline: TimelineInfo;
  outcome: RunSummary | undefined;
  /** The lines of each client that processes records. The cluster view quotes them. */
  programs: Partial<Record<string, string[]>>;
  steps: { position: Position; shots: Shot[]; sequence?: SequenceView }[];
}

export class Storyboards {
  readonly #header: StoryboardsHeader;
  /** The storyboards, in the order of the header's `variants`. Each stays a line of JSON until its first use. */
  readonly #storyboards: (string | Storyboard)[];
  readonly #seed: bigint | undefined;

  /** With `seed`, only the variants that were made with that seed are found. */
  constructor(text: string, seed: bigint | undefined) {
    const [header = "", ...storyboards] = text.split("\n");
    this.#header = JSON.parse(header) as StoryboardsHeader;
    this.#storyboards = storyboards;
    this.#seed = seed;
  }

  /** Resolves to undefined if the lesson has no usable storyboards. The engine then makes them. */
  static async ofBuiltIn(name: string, seed: bigint | undefined): Promise<Storyboards | undefined> {
    if (!STORYBOARDS.lessons.includes(name)) return undefined;
    return Storyboards.#read(fetchGzippedText(`storyboards/${name}.bin`), seed).catch(() => undefined);
  }

  /** Loads the storyboards of an author's lesson. If they cannot be used, the browser's console says why. */
  static async ofFile(url: URL, file: Promise<string>, seed: bigint | undefined): Promise<Storyboards | undefined> {
    try {
      const [storyboards, text] = await Promise.all([Storyboards.#read(fetchFile(url).then(gunzip), seed), file]);
      if (storyboards.#header.file !== comparable(text)) throw new Error("the lesson's file has changed");
      return storyboards;
    } catch (error) {
      console.warn(`steplog: ${url.href} is not used. Write it again with \`steplog export\`.`, error);
      return undefined;
    }
  }

  static async #read(text: Promise<string>, seed: bigint | undefined): Promise<Storyboards> {
    const storyboards = new Storyboards(await text, seed);
    if (storyboards.#header.version !== STORYBOARDS.version) throw new Error("it is of another version of steplog");
    if (storyboards.#header.hasShareConsumers) await loadShares();
    return storyboards;
  }

  /** The storyboard for these knob values. A knob that is not named has its default. */
  find(knobs: Knobs): Storyboard | undefined {
    const { variants } = this.#header;
    const defaults = variants[0]?.knobs;
    const wanted = Object.entries({ ...defaults, ...knobs });
    const index = variants.findIndex((variant) => {
      const hasSeed = this.#seed === undefined || String(this.#seed) === variant.seed;
      return hasSeed && wanted.every(([name, value]) => variant.knobs[name] === value);
    });
    return index < 0 ? undefined : this.#parsed(index);
  }

  /** The storyboard at an index. Every call returns the same object, so that callers can compare by identity. */
  #parsed(index: number): Storyboard | undefined {
    const stored = this.#storyboards[index];
    if (typeof stored !== "string") return stored;

    const storyboard = JSON.parse(stored) as Storyboard;
    this.#storyboards[index] = storyboard;
    return storyboard;
  }
}

export function knobsOf({ knobs }: LessonInfo): Knobs {
  return Object.fromEntries(knobs.map(({ name, value }) => [name, value]));
}
