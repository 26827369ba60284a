// Where the reader of a page gets steplog. It is on no registry, so every `steplog` command in a page comes with this.

import { html, type TemplateResult } from "lit";

import { DOWNLOAD, isDownloadAddress } from "../chapter/attributes.js";
import { siteUrl } from "../engine/assets.js";
import { installMessages, installPage } from "../messages/install.js";
import type { Language } from "../messages/language.js";

const writtenAddress = (): string | undefined =>
  document.querySelector(`[${DOWNLOAD}]`)?.getAttribute(DOWNLOAD) ?? undefined;

/** The author's address, if it is valid. */
export function downloadAddress(): URL | undefined {
  const address = writtenAddress();
  if (address === undefined || !isDownloadAddress(address)) return undefined;
  try {
    return new URL(address, document.baseURI);
  } catch {
    // Nothing is relative to a page such as about:blank.
    return undefined;
  }
}

export const hasInvalidAddress = (): boolean => writtenAddress() !== undefined && !downloadAddress();

/** For a text that only mentions a command. A single file and a bundler's output have no manual. */
export function howToGetSteplog(language: Language): TemplateResult | string {
  const text = installMessages[language];
  const url = downloadAddress() ?? (globalThis.steplogFiles ? undefined : siteUrl(installPage(language)));
  return url ? html`<a href=${url.href} target="_blank">${text.link}</a>` : text.askAuthor;
}
