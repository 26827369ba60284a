// Draws a message whose code is between backticks.

import { html, type TemplateResult } from "lit";

import { languageOf } from "../messages/language.js";
import { howToGetSteplog } from "./get-steplog.js";

function inlineCode(code: string): TemplateResult {
  return /^(npx )?steplog /.test(code)
    ? html`<code>${code}</code> (${howToGetSteplog(languageOf(document.body))})`
    : html`<code>${code}</code>`;
}

export function withInlineCode(text: string): (string | TemplateResult)[] {
  // `split` puts the captured code at the odd indexes.
  return text.split(/`([^`]+)`/).map((part, index) => (index % 2 === 1 ? inlineCode(part) : part));
}
