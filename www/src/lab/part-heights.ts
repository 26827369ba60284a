// Gives the parts of a picture heights that do not change with their content, so that the cards after them stay in place.

import { render, type TemplateResult } from "lit";

import { Memo } from "../memo.js";
import type { Samples } from "./lesson-samples.js";

/** About two rows of records. In a live run, a card that has held a burst of them does not stay that tall. */
const EMPTY_HEIGHT_MAX = 64;

type Heights = Map<string | undefined, number>;

const partsIn = (root: Element): HTMLElement[] => [...root.querySelectorAll<HTMLElement>("[data-part]")];

function contentHeight(card: HTMLElement): number {
  const bottoms = [...card.children].map((child) => child.getBoundingClientRect().bottom);
  return Math.max(...bottoms) - card.getBoundingClientRect().top;
}

/** Renders each template in turn over `parent`. The browser never paints them. */
export function measureEach<Result>(
  parent: Element,
  templates: TemplateResult[],
  measure: (sample: HTMLElement) => Result,
): Result[] {
  const sample = parent.appendChild(Object.assign(document.createElement("div"), { className: "sample" }));
  const results = templates.map((template) => {
    render(template, sample);
    return measure(sample);
  });
  sample.remove();
  return results;
}

export class PartHeights {
  readonly #heights = new Memo<Heights>();

  /** Each part gets the greatest height that it has in the lesson. Returns whether it had to measure them. */
  reserve(cluster: Element, samples: Samples): boolean {
    let hasMeasured = false;
    const heights = this.#heights.of([...samples.inputs, samples.layout, cluster.clientWidth], () => {
      const heights: Heights = new Map();
      measureEach(cluster, samples.pictures(), (sample) => {
        for (const part of partsIn(sample)) {
          const [name, { height }] = [part.dataset["part"], part.getBoundingClientRect()];
          heights.set(name, Math.max(heights.get(name) ?? 0, Math.ceil(height)));
        }
      });
      hasMeasured = true;
      return heights;
    });
    for (const part of partsIn(cluster)) part.style.minHeight = `${heights.get(part.dataset["part"]) ?? 0}px`;
    return hasMeasured;
  }

  /** Where the future is unknown, the cards that match `selector` do not shrink until an item of `period` changes. */
  keep(cluster: Element, selector: string, period: unknown[]): void {
    const heights = this.#heights.of([...period, cluster.clientWidth, cluster.className], () => new Map());
    const parts = partsIn(cluster);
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
