// Positions the popover. It loads on first use.

import { computePosition, flip, offset, shift, size } from "@floating-ui/dom";

const MARGIN = 8;
const ANCHOR_GAP = 6;
/** A popover may extend above or below a lab that is lower than this, such as the picture of a code block. */
const HEIGHT_WANTED = 400;

/** Lays an element over a pane of the lab. */
export function dock(element: HTMLElement, pane: Element, lab: Element): void {
  const { x, y, width, height } = pane.getBoundingClientRect();
  const origin = lab.getBoundingClientRect();
  const box = {
    left: x - origin.x - lab.clientLeft,
    top: y - origin.y - lab.clientTop,
    width,
    height,
    maxHeight: height,
  };
  for (const [name, px] of Object.entries(box)) Object.assign(element.style, { [name]: `${px}px` });
}

/**
 * Puts an element above or below `anchor`, which is relative to the lab, and keeps it in the visible part of the lab.
 */
export async function place(element: HTMLElement, anchor: DOMRect, lab: Element): Promise<void> {
  Object.assign(element.style, { width: "", height: "", maxHeight: "" });

  const origin = lab.getBoundingClientRect();
  const bounds = new DOMRect(anchor.x + origin.x, anchor.y + origin.y, anchor.width, anchor.height);
  const overhang = Math.max(0, HEIGHT_WANTED - origin.height);
  const extended = { x: origin.x, y: origin.y - overhang, width: origin.width, height: origin.height + 2 * overhang };
  const inside = { boundary: overhang > 0 ? extended : lab, padding: MARGIN } as const;

  const position = await computePosition({ getBoundingClientRect: () => bounds }, element, {
    middleware: [
      offset(ANCHOR_GAP),
      flip({ ...inside, crossAxis: false }),
      // Without room beside its anchor, the popover covers the anchor.
      shift({ ...inside, crossAxis: true }),
      size({
        ...inside,
        apply: ({ availableHeight }) => element.style.setProperty("--available", `${availableHeight}px`),
      }),
    ],
  });

  Object.assign(element.style, { left: `${position.x}px`, top: `${position.y}px` });
}
