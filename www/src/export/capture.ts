// Converts elements that the browser has laid out to the marks (shapes and labels) of a picture; see picture.ts.
// It supports only the CSS that the views use.
// An element with `data-control` is left out.

import { boxShapes, pseudoShapes, svgShape } from "./capture-shapes.js";
import { fieldLabel, labelsOf } from "./capture-text.js";
import type { Label, Mark, Placement, Shape } from "./picture.js";

/** How far outside its clip a part may be, in pixels, and still be captured. */
const CLIP_MARGIN = 30;

/** Captures an element with its descendants. `origin` is the top left corner of the picture in the viewport. */
export function capture(element: Element, origin: DOMPoint): Mark[] {
  const collector = new MarkCollector(origin);
  collector.visit(element, { opacity: 1, clip: undefined, transform: new DOMMatrix() });
  return collector.marks;
}

class MarkCollector {
  readonly marks: Mark[] = [];
  readonly #origin: DOMPoint;

  constructor(origin: DOMPoint) {
    this.#origin = origin;
  }

  /** Adds the marks of an element. `outer` is the placement that it inherits. */
  visit(element: Element, outer: Placement): void {
    const style = getComputedStyle(element);
    if (style.display === "none" || style.visibility !== "visible" || style.opacity === "0") return;
    if (element.hasAttribute("data-control")) return;

    const placement = { ...outer, opacity: outer.opacity * Number(style.opacity) };
    if (style.rotate !== "none" && element instanceof HTMLElement) this.#visitRotated(element, style.rotate, outer);
    else if (element instanceof SVGGeometryElement) this.#addSvgShape(element, style, placement);
    else this.#addBox(element, style, placement);
  }

  /** The browser measures only the bounds of a rotated element, so it is measured upright. */
  #visitRotated(element: HTMLElement, angle: string, outer: Placement): void {
    element.style.setProperty("rotate", "none", "important");

    const box = this.#boxOf(element);
    const [left = 0, top = 0] = getComputedStyle(element).transformOrigin.split(" ").map(parseFloat);
    const x = box.x + left;
    const y = box.y + top;
    const rotation = new DOMMatrix(`translate(${x}px, ${y}px) rotate(${angle}) translate(${-x}px, ${-y}px)`);
    this.visit(element, { ...outer, transform: outer.transform.multiply(rotation) });

    element.style.removeProperty("rotate");
  }

  #addSvgShape(element: SVGGeometryElement, style: CSSStyleDeclaration, placement: Placement): void {
    const { a, b, c, d, e, f } = element.getScreenCTM() ?? new DOMMatrix();
    const toPicture = new DOMMatrix([a, b, c, d, e - this.#origin.x, f - this.#origin.y]);
    this.#add([svgShape(element, style)], { ...placement, transform: placement.transform.multiply(toPicture) });
  }

  /** Adds an element's background and borders, then its content, and then its `::after`. */
  #addBox(element: Element, style: CSSStyleDeclaration, placement: Placement): void {
    // An inline element has a box on each of its lines.
    for (const rect of element.getClientRects()) this.#add(boxShapes(this.#relative(rect), style), placement);

    const box = this.#boxOf(element);
    const clips = style.overflow !== "visible" && style.display !== "contents";
    const inner = clips ? { ...placement, clip: intersection(box, placement.clip) } : placement;
    // Content that is clipped to a pixel cannot be seen, as with the class `visually-hidden`.
    if (inner.clip && Math.min(inner.clip.width, inner.clip.height) <= 1) return;

    if (element instanceof HTMLSelectElement || element instanceof HTMLInputElement) {
      this.#add(fieldLabel(element, box, style), inner);
      return;
    }
    this.#addChildren(element, style, inner);

    const after = getComputedStyle(element, "::after");
    this.#add(pseudoShapes(box, style, after), { ...inner, opacity: inner.opacity * Number(after.opacity || 1) });
  }

  #addChildren(element: Element, style: CSSStyleDeclaration, placement: Placement): void {
    for (const child of inPaintOrder((element.shadowRoot ?? element).childNodes)) {
      if (child instanceof Text) {
        const labels = labelsOf(child, style, (rect) => this.#relative(rect));
        const shown = labels.filter((label) => isNearClip(label, placement.clip));
        this.#add(shown, placement);
      } else if (child instanceof Element && isNearClip(this.#boxOf(child), placement.clip)) {
        this.visit(child, placement);
      }
    }
  }

  #add(parts: (Shape | Label)[], placement: Placement): void {
    for (const part of parts) this.marks.push({ ...placement, ...part });
  }

  /** Converts a rectangle from the viewport's coordinates to the picture's. */
  #relative({ x, y, width, height }: DOMRect): DOMRect {
    return new DOMRect(x - this.#origin.x, y - this.#origin.y, width, height);
  }

  #boxOf(element: Element): DOMRect {
    return this.#relative(element.getBoundingClientRect());
  }
}

function inPaintOrder(nodes: NodeListOf<ChildNode>): ChildNode[] {
  return [...nodes].sort((left, right) => zIndexOf(left) - zIndexOf(right));
}

/** Text, and an element with `z-index: auto`, count as 0. */
function zIndexOf(node: Node): number {
  return node instanceof Element ? Number(getComputedStyle(node).zIndex) || 0 : 0;
}

/** False for a part that a list has scrolled far out of view. */
function isNearClip(part: { y: number; width: number; height?: number }, clip: DOMRect | undefined): boolean {
  const { y, width, height = 0 } = part;
  // An element without a size may have content that has one.
  if (!clip || width === 0) return true;
  return y + height > clip.top - CLIP_MARGIN && y < clip.bottom + CLIP_MARGIN;
}

function intersection(box: DOMRect, other = box): DOMRect {
  const left = Math.max(box.left, other.left);
  const top = Math.max(box.top, other.top);
  return new DOMRect(left, top, Math.min(box.right, other.right) - left, Math.min(box.bottom, other.bottom) - top);
}
