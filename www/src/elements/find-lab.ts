// Which lab of the page an element in the text refers to.

import { labsNamed } from "../chapter/labs.js";
import type { ProseMessages } from "../messages/prose.js";
import type { StepLab } from "./step-lab.js";

export function labsAround(element: Element): StepLab[] {
  return [...(element.getRootNode() as ParentNode).querySelectorAll<StepLab>("step-lab")];
}

/** `name` is the id of a lab, or else its experiment or file. Without one, the nearest lab on the screen is taken. */
export function findLab(from: Element, name: string, text: ProseMessages): StepLab {
  const named = labsNamed(labsAround(from), name, text);
  return named.reduce((nearest, lab) => (distance(from, lab) < distance(from, nearest) ? lab : nearest));
}

/** The lab in the other column of a page that has two. */
export function labBeside(element: Element): StepLab | undefined {
  const own = element.getBoundingClientRect();
  return labsAround(element).find((lab) => {
    const { left, right, width } = lab.getBoundingClientRect();
    const isInOtherColumn = width > 0 && (left >= own.right || right <= own.left);
    return isInOtherColumn && distance(element, trackOf(lab) ?? lab) === 0;
  });
}

/** The element within which a sticky one moves. */
function trackOf(element: Element): Element | null {
  const parent = element.parentElement;
  return parent && getComputedStyle(element).position !== "sticky" ? trackOf(parent) : parent;
}

/** The vertical gap between two elements. A lab that is not shown is the farthest. */
function distance(from: Element, lab: Element): number {
  const own = from.getBoundingClientRect();
  const { top, bottom, height } = lab.getBoundingClientRect();
  return height === 0 ? Number.MAX_VALUE : Math.max(0, top - own.bottom, own.top - bottom);
}
