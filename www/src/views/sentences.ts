// Draws a run's closing sentences. A click on one moves the timeline to its moment.

import { css, html, type TemplateResult } from "lit";

import type { Language } from "../messages/language.js";
import type { Sentence } from "../run/closing/facts.js";
import { withInlineCode } from "../dom/inline-code.js";

const GO_TO: Record<Language, string> = { en: "Show this moment", zh: "跳到这一时刻" };

export function sentencesView(sentences: Sentence[], language: Language, goTo: (us: number) => void): TemplateResult {
  // A <button> cannot wrap within a line of text, so an anchor stands in for it.
  const sentence = ({ text, us }: Sentence): TemplateResult => {
    const press = (event: KeyboardEvent): void => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      goTo(us);
    };
    return html`<a role="button" tabindex="0" title=${GO_TO[language]} @click=${() => goTo(us)} @keydown=${press}
      >${withInlineCode(text)}</a
    > `;
  };
  return html`<span class="sentences">${sentences.map(sentence)}</span>`;
}

export const sentenceStyles = css`
  .sentences a {
    color: inherit;
    text-decoration: underline dotted var(--_soft);
    text-underline-offset: 3px;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  .sentences a:hover {
    text-decoration-style: solid;
  }
`;
