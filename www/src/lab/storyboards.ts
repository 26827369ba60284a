// The storyboards that the build has stored for a built-in lesson, one for each choice of knobs.
// scripts/storyboards.ts writes them.

import { fetchGzippedText } from "../engine/assets.js";
import type { LessonInfo, Outcome, Position, Shot, TimelineInfo } from "../engine/index.js";

/** Defined in vite.config.ts. */
declare const STORYBOARDS: StoryboardIndex;

export interface StoryboardIndex {
  /** Identifies the engine and the experiments that they were made from. */
  version: string;
  lessons: string[];
}

export type Knobs = Record<string, string>;

/** A file is lines of JSON: this, then a storyboard for each variant. The first variant has the default knobs. */
export interface StoryboardsHeader {
  version: string;
  variants: { knobs: Knobs; seed: string }[];
}

export interface Storyboard {
  lesson: LessonInfo;
  timeline: TimelineInfo;
  outcome: Outcome | undefined;
  /** The lines of each client that processes records. The cluster view quotes them. */
  programs: Partial<Record<string, string[]>>;
  steps: { position: Position; shots: Shot[] }[];
}

export class Storyboards {
  readonly #header: StoryboardsHeader;
  /** Each is parsed on first use. */
  readonly #variants: (string | Storyboard)[];
  readonly #seed: bigint | undefined;

  /** `seed` replaces the experiment's own. */
  constructor(text: string, seed: bigint | undefined) {
    const [header = "", ...variants] = text.split("\n");
    this.#header = JSON.parse(header) as StoryboardsHeader;
    this.#variants = variants;
    this.#seed = seed;
  }

  /** Undefined if the lesson has none, or they cannot be used. The engine then makes them. */
  static async load(name: string, seed: bigint | undefined): Promise<Storyboards | undefined> {
    if (!STORYBOARDS.lessons.includes(name)) return undefined;
    try {
      const storyboards = new Storyboards(await fetchGzippedText(`storyboards/${name}.bin`), seed);
      return storyboards.#header.version === STORYBOARDS.version ? storyboards : undefined;
    } catch {
      return undefined;
    }
  }

  /** A knob that is not named has its default. */
  find(knobs: Knobs): Storyboard | undefined {
    const { variants } = this.#header;
    const wanted = Object.entries({ ...variants[0]?.knobs, ...knobs });
    const index = variants.findIndex(
      (variant) =>
        wanted.every(([name, value]) => variant.knobs[name] === value) &&
        (this.#seed === undefined || String(this.#seed) === variant.seed),
    );
    const found = this.#variants[index];
    return typeof found === "string" ? (this.#variants[index] = JSON.parse(found) as Storyboard) : found;
  }
}

export function knobsOf({ knobs }: LessonInfo): Knobs {
  return Object.fromEntries(knobs.map(({ name, value }) => [name, value]));
}
