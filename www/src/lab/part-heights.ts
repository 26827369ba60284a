// Gives the parts of a picture heights that do not change with their content, so that the cards after them stay in place.

import { render, type TemplateResult } from "lit";

import { Memo } from "../basics/memo.js";
import type { Samples } from "./lesson-samples.js";

/** About two rows of records. In a live run, a card that has held a burst of them does not stay that tall. */
const EMPTY_HEIGHT_MAX = 64;

/** sizes.css.ts uses it. */
const RESERVED = "data-reserved";

type Heights = Map<string | undefined, number>;

const partsIn = (root: Element): HTMLElement[] => [...root.querySelectorAll<HTMLElement>("[data-part]")];

function contentHeight(card: HTMLElement): number {
  const bottoms = [...card.children].map((child) => child.getBoundingClientRect().bottom);
  return Math.max(...bottoms) - card.getBoundingClientRect().top;
}

/** Renders each template in turn over `parent`. The browser never paints them. */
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
  do yield* items.splice(0, 1);
  while (items.length > 0 && performance.now() < end);
}

/** The greatest height that each part has in a lesson. */
export class ReservedHeights {
  readonly #lesson = new Memo<{ heights: Heights; unmeasured?: TemplateResult[] }>();

  #of(cluster: Element, { inputs, layout }: Samples) {
    return this.#lesson.of([...inputs, layout, cluster.clientWidth], () => ({ heights: new Map() }));
  }

  /** Goes on where the last call has stopped. Returns whether anything was left. */
  measure(cluster: Element, samples: Samples, budgetMs = Infinity): boolean {
    const lesson = this.#of(cluster, samples);
    if ((lesson.unmeasured ??= samples.pictures()).length === 0) return false;
    measureEach(cluster, takeFor(budgetMs, lesson.unmeasured), (sample) => {
      for (const part of partsIn(sample)) {
        const name = part.dataset["part"];
        const { height } = part.getBoundingClientRect();
        lesson.heights.set(name, Math.max(lesson.heights.get(name) ?? 0, Math.ceil(height)));
      }
    });
    return true;
  }

  /** Returns false, and changes nothing, until all samples are measured. */
  apply(cluster: Element, samples: Samples): boolean {
    const { heights, unmeasured } = this.#of(cluster, samples);
    if (unmeasured?.length !== 0) return false;
    for (const part of partsIn(cluster)) {
      part.style.minHeight = `${heights.get(part.dataset["part"]) ?? 0}px`;
      part.toggleAttribute(RESERVED, true);
    }
    return true;
  }
}

/** For a run whose future is unknown. */
export class KeptHeights {
  readonly #heights = new Memo<Heights>();

  /** The cards that match `selector` do not shrink until an item of `period` changes. */
  keep(cluster: Element, selector: string, period: unknown[]): void {
    const heights = this.#heights.of([...period, cluster.clientWidth, cluster.className], () => new Map());
    const parts = partsIn(cluster);
    for (const part of parts) part.toggleAttribute(RESERVED, false);
    const kept = parts.map((part) =>
      part.matches(selector)
        ? `${Math.min(heights.get(part.dataset["part"]) ?? 0, Math.ceil(contentHeight(part)) + EMPTY_HEIGHT_MAX)}px`
        : "",
    );
    // The layout is computed again only if a value differs from the last render's.
    for (const [index, part] of parts.entries()) part.style.minHeight = kept[index] ?? "";
    for (const part of parts) heights.set(part.dataset["part"], part.offsetHeight);
  }
}
