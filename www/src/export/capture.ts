// Reads what the browser has laid out as the marks of a picture. It knows only the CSS that the views use.
// An element with `data-control` is left out.

import { boxShapes, pseudoShapes, svgShape } from "./capture-shapes.js";
import { fieldLabel, labelsOf } from "./capture-text.js";
import type { Label, Mark, Placement, Shape } from "./picture.js";

/** `origin` is the top left corner of the picture in the viewport. */
export function capture(element: Element, origin: DOMPoint): Mark[] {
  const marks: Mark[] = [];

  const visit = (element: Element, outer: Placement): void => {
    const style = getComputedStyle(element);
    if (style.display === "none" || style.visibility !== "visible" || style.opacity === "0") return;
    if (element.hasAttribute("data-control")) return;
    const angle = style.rotate;
    if (angle !== "none" && element instanceof HTMLElement) return visitRotated(element, angle, outer);
    const box = boxOf(element);
    const own = { ...outer, opacity: outer.opacity * Number(style.opacity) };
    const add = (parts: (Shape | Label)[], placement = own): number =>
      marks.push(...parts.map((part) => ({ ...placement, ...part })));
    if (element instanceof SVGGeometryElement) {
      const { a, b, c, d, e, f } = element.getScreenCTM() ?? new DOMMatrix();
      const transform = own.transform.multiply(new DOMMatrix([a, b, c, d, e - origin.x, f - origin.y]));
      return void add([svgShape(element, style)], { ...own, transform });
    }
    // An inline element has a box on each of its lines.
    for (const rect of element.getClientRects()) add(boxShapes(relative(rect), style));
    const clips = style.overflow !== "visible" && style.display !== "contents";
    const inner = clips ? { ...own, clip: intersection(box, own.clip) } : own;
    if (inner.clip && Math.min(inner.clip.width, inner.clip.height) <= 1) return;
    if (element instanceof HTMLSelectElement || element instanceof HTMLInputElement)
      return void add(fieldLabel(element, box, style), inner);
    for (const child of inPaintOrder((element.shadowRoot ?? element).childNodes)) {
      if (child instanceof Text) add(labelsOf(child, style, relative).filter(isIn(inner.clip)), inner);
      else if (child instanceof Element && isIn(inner.clip)(boxOf(child))) visit(child, inner);
    }
    const after = getComputedStyle(element, "::after");
    add(pseudoShapes(box, style, after), { ...inner, opacity: inner.opacity * Number(after.opacity || 1) });
  };

  /** The browser measures only the bounds of a rotated element, so it is measured upright. */
  const visitRotated = (element: HTMLElement, angle: string, outer: Placement): void => {
    element.style.setProperty("rotate", "none", "important");
    const box = boxOf(element);
    const [left = 0, top = 0] = getComputedStyle(element).transformOrigin.split(" ").map(parseFloat);
    const x = box.x + left;
    const y = box.y + top;
    const rotation = new DOMMatrix(`translate(${x}px, ${y}px) rotate(${angle}) translate(${-x}px, ${-y}px)`);
    visit(element, { ...outer, transform: outer.transform.multiply(rotation) });
    element.style.removeProperty("rotate");
  };

  const relative = ({ x, y, width, height }: DOMRect): DOMRect =>
    new DOMRect(x - origin.x, y - origin.y, width, height);
  const boxOf = (element: Element): DOMRect => relative(element.getBoundingClientRect());

  visit(element, { opacity: 1, clip: undefined, transform: new DOMMatrix() });
  return marks;
}

function inPaintOrder(nodes: NodeListOf<ChildNode>): ChildNode[] {
  const level = (node: Node): number => (node instanceof Element && Number(getComputedStyle(node).zIndex)) || 0;
  return [...nodes].sort((one, other) => level(one) - level(other));
}

/** Leaves out what a list has scrolled far out of view. An element without a size may have content that has one. */
function isIn(clip: DOMRect | undefined): (part: { y: number; width: number; height?: number }) => boolean {
  const MARGIN = 30;
  return ({ y, width, height = 0 }) =>
    !clip || width === 0 || (y + height > clip.top - MARGIN && y < clip.bottom + MARGIN);
}

function intersection(box: DOMRect, other = box): DOMRect {
  const left = Math.max(box.left, other.left);
  const top = Math.max(box.top, other.top);
  return new DOMRect(left, top, Math.min(box.right, other.right) - left, Math.min(box.bottom, other.bottom) - top);
}
