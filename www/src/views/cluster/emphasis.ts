// Briefly enlarges what has changed between two scenes of a storyboard.

const APPEAR_MS = 260;

/** The elements that are emphasized when they change: records, badges, counters and the bars of a log. */
const CHANGING = "[data-record], .cluster .pill, .assignment, .problem, .counters b, .boundary";

/** A key that is equal in two scenes if the element has the same text, and is in the same card and log or list. */
function keyOf(element: Element): string {
  const owner = element.closest(".strip, .card, .counters p");
  const place = element.getAttribute("data-place") ?? owner?.getAttribute("data-shape") ?? owner?.textContent;
  return `${owner?.closest(".card")?.getAttribute("data-shape")} ${place} ${element.textContent}`;
}

export class Emphasis {
  #drawn = new Set<string>();

  /** Call this after each change of scene. It enlarges the new elements, unless `animates` is false. */
  update(root: ParentNode, animates: boolean): void {
    const elements = [...root.querySelectorAll(CHANGING)].map((element) => ({ element, key: keyOf(element) }));
    const changed = animates ? elements.filter(({ key }) => !this.#drawn.has(key)) : [];
    this.#drawn = new Set(elements.map(({ key }) => key));

    for (const { element } of changed) {
      // Wide elements are enlarged less.
      const scale = element.matches(".assignment, .problem, .boundary") ? 1.1 : 1.45;
      const centred = { transformBox: "fill-box", transformOrigin: "center" };
      element.animate(
        [
          { ...centred, opacity: 0.3, scale },
          { ...centred, opacity: 1, scale: 1 },
        ],
        { duration: APPEAR_MS, easing: "ease-out" },
      );
    }
  }
}
