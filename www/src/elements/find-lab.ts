// Which lab of the page an element in the text refers to.

import { labsNamed } from "../chapter/labs.js";
import type { ProseMessages } from "../messages/prose.js";
import type { StepLab } from "./step-lab.js";

/** All labs in the element's document or shadow root. */
export function labsAround(element: Element): StepLab[] {
  return [...(element.getRootNode() as ParentNode).querySelectorAll<StepLab>("step-lab")];
}

/**
 * The lab that `name` refers to, by its id, or else by its experiment or file. If several match, or `name` is empty,
 * this is the one nearest to `from` on the screen.
 */
export function findLab(from: Element, name: string, text: ProseMessages): StepLab {
  const named = labsNamed(labsAround(from), name, text);
  return named.reduce((nearest, lab) => (distance(from, lab) < distance(from, nearest) ? lab : nearest));
}

/** In a page with two columns, the lab that is shown beside the element, if any. */
export function labBeside(element: Element): StepLab | undefined {
  const box = element.getBoundingClientRect();
  return labsAround(element).find((lab) => {
    const { left, right, width } = lab.getBoundingClientRect();
    const isInOtherColumn = width > 0 && (left >= box.right || right <= box.left);
    // A sticky lab is beside everything that its container is beside.
    return isInOtherColumn && distance(element, stickyContainerOf(lab) ?? lab) === 0;
  });
}

/** If the element or an ancestor is sticky, the parent within which it moves. Otherwise null. */
function stickyContainerOf(element: Element): Element | null {
  const parent = element.parentElement;
  return parent && getComputedStyle(element).position !== "sticky" ? stickyContainerOf(parent) : parent;
}

/** The vertical gap between two elements. A lab that is not shown is the farthest. */
function distance(from: Element, lab: Element): number {
  const box = from.getBoundingClientRect();
  const { top, bottom, height } = lab.getBoundingClientRect();
  return height === 0 ? Number.MAX_VALUE : Math.max(0, top - box.bottom, box.top - bottom);
}
