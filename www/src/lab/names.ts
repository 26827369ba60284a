// Gives each name in a caption, such as "broker 2", the colour of its shape in the picture. While the pointer is on the
// name, that shape is highlighted. name-finder.ts finds the names.

import { html, type TemplateResult } from "lit";

import type { LessonInfo, Scene } from "../engine/index.js";
import { keyClass } from "../views/cluster/keys.js";
import { shapesIn } from "../views/cluster/shapes.js";
import { nameFinder, shapesNamed } from "./name-finder.js";

/** Returns a function that marks the names in a piece of a caption. */
export function nameMarker(
  scene: Scene,
  lesson: LessonInfo,
  keys: string[],
): (text: string) => (TemplateResult | string)[] {
  const find = nameFinder(scene, lesson);
  return (text) => {
    const parts: (TemplateResult | string)[] = [];
    let end = 0;
    for (const { name, match } of find(text)) {
      // A record without an anomaly has the colour of its key, if the key has one.
      const keyColour = name.tone === "good" ? keyClass(name, { keys }) : "";
      parts.push(
        text.slice(end, match.index),
        html`<span
          class="name ${keyColour || name.tone}"
          @pointerenter=${(event: PointerEvent) => highlightOnly(event, name.shapes)}
          @pointerleave=${endHighlight}
          >${match[0]}</span
        >`,
      );
      end = match.index + match[0].length;
    }

    return [...parts, text.slice(end)];
  };
}

/** Replaces the highlights in the lab in which the event happened. */
function highlightOnly({ currentTarget }: PointerEvent, shapes: string[]): void {
  const lab = (currentTarget as Element).closest(".lab");
  if (!lab) return;

  clearHighlights(lab);
  highlight(lab, shapes);
}

function endHighlight(event: PointerEvent): void {
  // A touch raises `pointerleave` as soon as the finger is lifted, so its highlight stays until the next touch.
  if (event.pointerType !== "touch") highlightOnly(event, []);
}

function highlight(root: ParentNode, shapes: string[]): Element[] {
  const elements = shapes.flatMap((name) => shapesIn(root, name));
  for (const element of elements) element.classList.add("highlighted");
  return elements;
}

/**
 * Highlights the shapes with these names, which are written as in a caption. The highlights stay until the reader moves
 * to another position. Returns the names that have no shape.
 */
export function highlightNamed(root: ParentNode, names: string[], scene: Scene, lesson: LessonInfo): string[] {
  clearHighlights(root);
  return names.filter((name) => highlight(root, shapesNamed(name, scene, lesson)).length === 0);
}

/**
 * Removes all highlights. This is needed when the caption changes, because an element that is removed while the pointer
 * is on it gets no `pointerleave` event.
 */
export function clearHighlights(root: ParentNode): void {
  for (const element of root.querySelectorAll(".highlighted")) element.classList.remove("highlighted");
}
