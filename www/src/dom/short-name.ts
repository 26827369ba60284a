// Names of topics, groups and clients mostly differ at their end, so a long one loses its middle.

import { html, type TemplateResult } from "lit";

/** It fits wherever a name is shown. */
const WHOLE_CHARACTERS_MAX = 14;
const LABEL_CHARACTERS_MAX = 32;

/** As much of the start as the element has room for, and always the last characters. theme.ts has the style. */
export function shortName(name: string, endCharacters: number): TemplateResult | string {
  const characters = [...name];
  if (characters.length <= Math.max(WHOLE_CHARACTERS_MAX, endCharacters + 2)) return name;
  const separator = characters.slice(-endCharacters, -endCharacters / 2).findIndex((one) => "-._".includes(one));
  const split = Math.max(0, separator) - endCharacters;
  const start = characters.slice(0, split).join("");
  const end = characters.slice(split).join("");
  return html`<span class="short-name"><span>${start}</span><span>${end}</span></span>`;
}

/** Shortens the generated names in a label, such as those of Kafka Streams' topics. */
export function shortNamesIn(label: string): string {
  return label.replace(/[\w.-]+/g, (word) => (word.includes("-") ? shortText(word, LABEL_CHARACTERS_MAX) : word));
}

/** For text that CSS cannot shorten. */
export function shortText(name: string, charactersMax: number): string {
  const characters = [...name];
  if (characters.length <= charactersMax) return name;
  const start = Math.floor(charactersMax / 3);
  return `${characters.slice(0, start).join("")}…${characters.slice(start + 1 - charactersMax).join("")}`;
}
