// Keeps the heights of cards steady while their content changes, so that the cards after them do not move.
//
// A part is an element of the picture with the attribute `data-part`, such as a card. In a lesson, all pictures are
// known in advance, and `ReservedHeights` gives each part the greatest height that it will need. In any other run,
// `KeptHeights` keeps a part from shrinking.

import { render, type TemplateResult } from "lit";

import { Memo } from "../basics/memo.js";
import type { Samples } from "./lesson-samples.js";

/**
 * The most empty space that a card keeps below its content, in pixels: about two rows of records. Without this limit, a
 * card would stay tall after a single burst of records.
 */
const EMPTY_HEIGHT_MAX = 64;

/** The attribute of a part whose height is reserved. sizes.css.ts uses it. */
const RESERVED = "data-reserved";

/** Heights in pixels, by the value of `data-part`. */
type Heights = Map<string | undefined, number>;

interface Measurement {
  heights: Heights;
  /** The samples that remain to be measured. This is undefined until the measuring begins. */
  unmeasured?: TemplateResult[];
}

const partsIn = (root: Element): HTMLElement[] => [...root.querySelectorAll<HTMLElement>("[data-part]")];

function contentHeight(card: HTMLElement): number {
  const bottoms = [...card.children].map((child) => child.getBoundingClientRect().bottom);
  return Math.max(...bottoms) - card.getBoundingClientRect().top;
}

/** Renders each template in turn in a temporary child of `parent`, and measures it. The browser never paints them. */
export function measureEach<Result>(
  parent: Element,
  templates: Iterable<TemplateResult>,
  measure: (sample: HTMLElement) => Result,
): Result[] {
  const box = parent.appendChild(Object.assign(document.createElement("div"), { className: "sample" }));
  const sample = box.appendChild(document.createElement("div"));

  const results = Array.from(templates, (template) => {
    render(template, sample);
    return measure(sample);
  });

  box.remove();
  return results;
}

/** Removes and yields the first of `items`, and more until `budgetMs` have passed. */
function* takeFor<Item>(budgetMs: number, items: Item[]): Generator<Item> {
  const end = performance.now() + budgetMs;
  do {
    yield* items.splice(0, 1);
  } while (items.length > 0 && performance.now() < end);
}

/** The greatest height that each part has in a lesson. */
export class ReservedHeights {
  readonly #measurement = new Memo<Measurement>();

  #measurementOf(cluster: Element, { inputs, layout }: Samples): Measurement {
    return this.#measurement.of([...inputs, layout, cluster.clientWidth], () => ({ heights: new Map() }));
  }

  /** Measures further samples for up to `budgetMs`. Returns false if all had been measured before this call. */
  measure(cluster: Element, samples: Samples, budgetMs = Infinity): boolean {
    const measurement = this.#measurementOf(cluster, samples);
    measurement.unmeasured ??= samples.pictures();
    const { heights, unmeasured } = measurement;
    if (unmeasured.length === 0) return false;

    measureEach(cluster, takeFor(budgetMs, unmeasured), (sample) => {
      for (const part of partsIn(sample)) {
        const name = part.dataset["part"];
        const { height } = part.getBoundingClientRect();
        heights.set(name, Math.max(heights.get(name) ?? 0, Math.ceil(height)));
      }
    });
    return true;
  }

  /** Gives each part its greatest height. Returns false, and changes nothing, until all samples are measured. */
  apply(cluster: Element, samples: Samples): boolean {
    const { heights, unmeasured } = this.#measurementOf(cluster, samples);
    const isComplete = unmeasured !== undefined && unmeasured.length === 0;
    if (!isComplete) return false;

    for (const part of partsIn(cluster)) {
      part.style.minHeight = `${heights.get(part.dataset["part"]) ?? 0}px`;
      part.toggleAttribute(RESERVED, true);
    }
    return true;
  }
}

/** The heights that the parts had in the previous render. They serve a run whose later pictures are unknown. */
export class KeptHeights {
  readonly #heights = new Memo<Heights>();

  /**
   * Keeps the cards that match `selector` from shrinking. The heights are forgotten when one of `cacheKeys` changes.
   */
  keep(cluster: Element, selector: string, cacheKeys: unknown[]): void {
    const heights = this.#heights.of([...cacheKeys, cluster.clientWidth, cluster.className], () => new Map());
    const parts = partsIn(cluster);
    for (const part of parts) part.toggleAttribute(RESERVED, false);

    // All parts are read before any is written, so the layout is computed again only if a height has changed.
    const minHeights = parts.map((part) => {
      if (!part.matches(selector)) return "";
      const previous = heights.get(part.dataset["part"]) ?? 0;
      const limit = Math.ceil(contentHeight(part)) + EMPTY_HEIGHT_MAX;
      return `${Math.min(previous, limit)}px`;
    });
    for (const [index, part] of parts.entries()) part.style.minHeight = minHeights[index] ?? "";

    for (const part of parts) heights.set(part.dataset["part"], part.offsetHeight);
  }
}
