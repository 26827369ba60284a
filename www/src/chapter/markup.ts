// Writes a chapter's markup as Markdown, for the chapter that a reader runs for real and for `check --update`.

import { escape } from "../basics/escape-html.js";
import { BROKERS, WRAPPER } from "./attributes.js";

/** An element's attributes. One whose value is undefined is left out. */
export type Attributes = Record<string, string | undefined>;

export function element(name: string, attributes: Attributes, content?: string): string {
  let startTag = name;
  for (const [key, value] of Object.entries(attributes)) {
    if (value === undefined) continue;
    startTag += value ? ` ${key}="${escape(value)}"` : ` ${key}`;
  }

  const body = content ? `\n\n${content}\n\n` : "";
  return `<${startTag}>${body}</${name}>`;
}

export function fenced(code: string, language?: string): string {
  const text = code.trimEnd();
  let marks = "```";
  while (text.includes(marks)) marks += "`";
  return `${marks}${language === "java" ? "java" : "sh"}\n${text}\n${marks}`;
}

export const setupMarkup = (code: string, language?: string): string =>
  element("div", { [WRAPPER.setup]: "", hidden: "" }, fenced(code, language));

export const brokersMarkup = (ids: number[], attributes: Attributes = {}): string =>
  element("div", { [BROKERS]: ids.join(), ...attributes });
