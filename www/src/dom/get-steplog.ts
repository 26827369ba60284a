// Tells the reader of a page where to get steplog. It is not in a package registry, so a page that shows a `steplog`
// command adds this link.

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
 * A link to the author's download address, or else to the manual's install page. A single HTML file and a bundler's
 * output (which set `steplogFiles`) have no manual, so without an address they get the advice to ask the author.
 */
export function howToGetSteplog(language: Language): TemplateResult | string {
  const text = installMessages[language];
  const url = downloadAddress() ?? (globalThis.steplogFiles ? undefined : siteUrl(installPage(language)));
  return url ? html`<a href=${url.href} target="_blank">${text.link}</a>` : text.askAuthor;
}
