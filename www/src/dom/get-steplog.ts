// Tells the reader of a page where to get steplog. It is on no registry, so every `steplog` command in a page needs
// this.

import { html, type TemplateResult } from "lit";

import { DOWNLOAD, isDownloadAddress } from "../chapter/attributes.js";
import { siteUrl } from "../engine/assets.js";
import { installMessages, installPage } from "../messages/install.js";
import type { Language } from "../messages/language.js";

const writtenAddress = (): string | undefined =>
  document.querySelector(`[${DOWNLOAD}]`)?.getAttribute(DOWNLOAD) ?? undefined;

/** The download address that the page's author has given, if it is valid. */
export function downloadAddress(): URL | undefined {
  const address = writtenAddress();
  if (address === undefined || !isDownloadAddress(address)) return undefined;
  try {
    return new URL(address, document.baseURI);
  } catch {
    // A relative address cannot be resolved against a page such as about:blank.
    return undefined;
  }
}

export const hasInvalidAddress = (): boolean => writtenAddress() !== undefined && !downloadAddress();

/**
 * A link to the download or the manual. A single file and a bundler's output have no manual, so they may get a text.
 */
export function howToGetSteplog(language: Language): TemplateResult | string {
  const text = installMessages[language];
  const url = downloadAddress() ?? (globalThis.steplogFiles ? undefined : siteUrl(installPage(language)));
  return url ? html`<a href=${url.href} target="_blank">${text.link}</a>` : text.askAuthor;
}
