// Names of topics, groups and clients mostly differ at their end, so a long one loses its middle.

import { html, type TemplateResult } from "lit";

/** A name of this length fits wherever names are shown. */
const WHOLE_CHARACTERS_MAX = 14;
const LABEL_CHARACTERS_MAX = 32;

/** Shows as much of the start as the element has room for, and always the last characters. theme.ts has the style. */
export function shortName(name: string, endCharacters: number): TemplateResult | string {
  const characters = [...name];
  if (characters.length <= Math.max(WHOLE_CHARACTERS_MAX, endCharacters + 2)) return name;

  // The end begins at a separator, if there is one in its first half. `split` is negative, so it counts from the end.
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
