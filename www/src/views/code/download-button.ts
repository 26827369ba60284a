// A link that saves a text file.

import { html, type TemplateResult } from "lit";

import type { TextFile } from "../../chapter/listing-files.js";
import { download } from "../../dom/download.js";
import { checksMessages } from "../../messages/checks.js";
import type { Language } from "../../messages/language.js";

export function downloadButton({ name, text }: TextFile, language: Language): TemplateResult {
  return html`<button class="link" @click=${() => download(new File([text], name))}>
    ${checksMessages[language].download(name)}
  </button>`;
}
