// Shortens the names of topics, groups and clients. They mostly differ at their end, so the middle is left out.

import { html, type TemplateResult } from "lit";

/** A name of this length fits wherever names are shown. */
const WHOLE_CHARACTERS_MAX = 14;
const LABEL_CHARACTERS_MAX = 32;

/**
 * Draws a name in two parts. CSS (in theme.ts) cuts the first part to the room that is available. The second part, of
 * up to `endCharacters` characters, is always shown.
 */
export function shortName(name: string, endCharacters: number): TemplateResult | string {
  const characters = [...name];
  if (characters.length <= Math.max(WHOLE_CHARACTERS_MAX, endCharacters + 2)) return name;

  // If the first half of that end has a separator, the second part begins there, so that it starts with a whole word.
  // `split` is negative, so it counts from the end of the name.
  const firstHalfOfEnd = characters.slice(-endCharacters, -endCharacters / 2);
  const separator = firstHalfOfEnd.findIndex((character) => "-._".includes(character));
  const split = Math.max(0, separator) - endCharacters;
  const start = characters.slice(0, split).join("");
  const end = characters.slice(split).join("");
  return html`<span class="short-name"><span>${start}</span><span>${end}</span></span>`;
}

/** Shortens the generated names in a label, such as those of Kafka Streams' topics. */
export function shortNamesIn(label: string): string {
  return label.replace(/[\w.-]+/g, (word) => (word.includes("-") ? shortText(word, LABEL_CHARACTERS_MAX) : word));
}

/** Replaces the middle of a long name with an ellipsis. This is for text that CSS cannot shorten. */
export function shortText(name: string, charactersMax: number): string {
  const characters = [...name];
  if (characters.length <= charactersMax) return name;

  const startLength = Math.floor(charactersMax / 3);
  const endLength = charactersMax - startLength - 1;
  return `${characters.slice(0, startLength).join("")}…${characters.slice(-endLength).join("")}`;
}
