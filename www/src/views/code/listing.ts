// Draws a program's lines, with the current one marked and kept in view.

import { css, html, nothing, type TemplateResult } from "lit";
import { guard } from "lit/directives/guard.js";

import { highlight } from "./highlight.js";

/** The room that is kept visible above and below the current line. */
const CONTEXT_PX = 30;

export interface Listing {
  label: string;
  lines: string[];
  isJava: boolean;
  /** The index of the current line in `lines`. */
  current: number | undefined;
  /** What is drawn before the line with this index. */
  gutter?: (index: number) => unknown;
  /** What is written after the line with this index. */
  note: (index: number) => string | undefined;
}

export function listing({ label, lines, isJava, current, gutter, note }: Listing): TemplateResult {
  const contents = lines.map((line) => line.trimStart());
  const text = lines.join("\n");

  // Highlighting is done only if a line's `guard` needs it, which is when the text has changed.
  let highlighted: ReturnType<typeof highlight> | undefined;
  const code = (index: number): unknown => {
    if (!isJava) return contents[index];
    highlighted ??= highlight(contents);
    return highlighted[index];
  };

  const items = lines.map((line, index) => {
    const indent = line.slice(0, line.length - line.trimStart().length);
    const lineNote = note(index);
    return html`<li aria-current=${index === current ? "step" : nothing}>
      ${gutter?.(index)}
      <span class="indent">${indent}</span>
      <code>${guard([text, isJava], () => code(index))}</code>
      ${lineNote ? html`<span class="waiting" title=${lineNote}>${lineNote}</span>` : nothing}
    </li>`;
  });

  return html`<div class="listing" role="group" tabindex="0" aria-label=${label} @keydown=${keepScrollKeys}>
    <ol>
      ${items}
    </ol>
  </div>`;
}

/**
 * Keeps a listing's current line in view. It scrolls only when that line changes, so that the reader can scroll
 * elsewhere.
 */
export class ListingScroll {
  /** The program and the position of the line that was last scrolled to. */
  #revealed = "";

  /** Call after each render. `key` names the program. */
  follow(root: ParentNode, key: string): void {
    const listing = root.querySelector(".listing");
    const line = listing?.querySelector<HTMLElement>("[aria-current]");
    const position = `${key} ${line?.offsetTop}`;
    if (!listing || position === this.#revealed) return;

    this.#revealed = position;
    if (!line) return;

    // Scrolls only the listing. `scrollIntoView` would also scroll the host page.
    const top = line.offsetTop - CONTEXT_PX;
    const bottom = line.offsetTop + line.offsetHeight + CONTEXT_PX;
    const isInView = top >= listing.scrollTop && bottom <= listing.scrollTop + listing.clientHeight;
    if (!isInView) listing.scrollTop = line.offsetTop - listing.clientHeight / 2;
  }
}

/** Lets these keys scroll the listing, instead of reaching the lab's shortcuts. */
function keepScrollKeys(event: KeyboardEvent): void {
  if (["ArrowUp", "ArrowDown", "PageUp", "PageDown", "Home", "End"].includes(event.key)) event.stopPropagation();
}

export const listingStyles = css`
  .listing {
    position: relative;
    flex: 1;
    min-height: 0;
    border-radius: 6px;
    background: var(--_panel);
    overflow: auto;
    scrollbar-width: thin;
  }
  .listing:focus-visible {
    outline-offset: -2px;
  }
  .listing ol {
    margin: 0;
    padding: 6px 0;
    list-style: none;
    font: 12px/1.65 var(--_mono);
  }
  .listing li {
    display: flex;
    min-height: 1.65em;
    padding: 0 8px;
    border-inline-start: 3px solid transparent;
  }
  .listing li[aria-current] {
    border-color: var(--_accent);
    background: var(--_mark);
  }
  .listing li[aria-current] span {
    color: var(--_ink);
  }
  .indent {
    white-space: pre;
  }
  .listing code {
    min-width: 0;
    padding: 0 0 0 2ch;
    background: none;
    font: inherit;
    text-indent: -2ch;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .keyword {
    color: var(--_ack);
  }
  .string {
    color: var(--_data);
  }
  .number {
    color: var(--_fetch);
  }
  .comment {
    color: var(--_soft);
  }
  .waiting {
    flex: none;
    max-width: 30%;
    overflow: hidden;
    white-space: nowrap;
    text-overflow: ellipsis;
    margin-inline-start: auto;
    padding-inline-start: 1ch;
    font-family: var(--_sans);
    font-style: italic;
  }
`;
