// While the engine loads, a playground shows a static picture of its opening. This records the reader's clicks on that
// picture, and repeats them once the playground is live.

import type { LitElement } from "lit";

import { nextTask } from "../engine/scheduler.js";

declare global {
  /** The picture in index.html, while it shows, and its clicked buttons. site/preload.ts sets it. */
  var steplogOpening: { picture: Element; clicked: Element[] } | undefined;
}

export function collectClicks(picture: ParentNode, clicked: Element[]): void {
  // Fields are disabled, because what is typed or chosen there would be lost.
  for (const field of picture.querySelectorAll<HTMLElement>("form, select")) field.inert = true;
  picture.addEventListener(
    "click",
    (event) => {
      event.stopPropagation();
      event.preventDefault();
      const button = (event.target as Element).closest("button");
      if (!button) return;
      button.ariaBusy = "true";
      clicked.push(button);
    },
    { capture: true },
  );
}

/** Removes the picture in index.html, and returns its clicked buttons. */
export function removeStaticOpening(): Element[] {
  const opening = globalThis.steplogOpening;
  opening?.picture.remove();
  return opening?.clicked.splice(0) ?? [];
}

const labelOf = (button: Element): string => (button.ariaLabel ?? button.textContent).replace(/\s/g, "");

function buttonsLabelled(root: ParentNode | null, label: string): HTMLElement[] {
  const buttons = [...(root?.querySelectorAll("button") ?? [])];
  return buttons.filter((button) => labelOf(button) === label);
}

/**
 * Clicks the live counterpart of each button. Resolves to false at the first that has none, since later clicks may
 * depend on it.
 */
export async function repeatClicks(clicked: Element[], live: LitElement): Promise<boolean> {
  for (const button of clicked) {
    await nextTask();

    // Buttons with the same label, such as a record in each replica, are told apart by their order.
    const label = labelOf(button);
    const index = buttonsLabelled(button.closest(".lab"), label).findIndex((other) => other === button);
    const counterpart = buttonsLabelled(live.renderRoot, label)[index];
    if (!counterpart) return false;
    counterpart.click();
  }
  return true;
}
