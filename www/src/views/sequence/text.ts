// Measures and wraps text for SVG, which does neither itself.

import { columnsOf } from "../cluster/labels.js";

/** Lit's `isServer` cannot be used: it is true in the page too, which bundles Lit's build for Node. */
export const IS_BUILD_TIME = typeof getComputedStyle === "undefined";

/**
 * Matches a piece of text that is not broken across lines. The alternatives are:
 *
 * - One or two Chinese characters with the number after them, such as "位移 5".
 * - A single Chinese character.
 * - A word, with the number after it if there is one, such as "offset 5".
 * - Any other character.
 *
 * Spaces and punctuation that must not start a line stay with the piece before them.
 */
const UNBREAKABLE =
  /(?:[\u2e80-\u9fff]{1,2} \d[\d–.]*|[\u2e80-\u9fff]|[^\s\u2e80-\u9fff，：（]+(?: \d[\d–.,]*)?|.)[\s，。、：）]*/gu;
/** Bounds the cache: labels contain record values, so a long run keeps producing new ones. */
const MAX_CACHED_WIDTHS = 4096;
/** Estimates a width at build time, where there is no canvas. */
const COLUMN_PX = 6.6;

export class Font {
  readonly #context = IS_BUILD_TIME ? null : document.createElement("canvas").getContext("2d");
  readonly #widths = new Map<string, number>();

  /** `font` is a value of the CSS `font` property. */
  constructor(font: string) {
    if (this.#context) this.#context.font = font;
  }

  width(label: string): number {
    // All digits are measured as 0, since they are about equally wide. That keeps the number of distinct strings small,
    // which matters because Chromium keeps every string that it has measured.
    const text = label.replace(/\d/g, "0");
    let width = this.#widths.get(text);
    if (width === undefined) {
      if (this.#widths.size >= MAX_CACHED_WIDTHS) this.#widths.clear();
      width = this.#context?.measureText(text).width ?? columnsOf(text) * COLUMN_PX;
      this.#widths.set(text, width);
    }
    return width;
  }

  /** Lines no wider than `room`. A word that is wider is split. */
  wrap(text: string, room: number): string[] {
    if (this.width(text) <= room) return [text];

    const words = text.match(UNBREAKABLE) ?? [];
    const pieces = words.flatMap((word) => (this.width(word.trimEnd()) <= room ? [word] : this.#split(word, room)));

    const lines: string[] = [];
    let line = "";
    for (const piece of pieces) {
      if (line !== "" && this.width((line + piece).trimEnd()) > room) {
        lines.push(line.trimEnd());
        line = "";
      }
      line += piece;
    }
    return [...lines, line.trimEnd()];
  }

  /**
   * Splits an identifier after `_`, `.` and `(`, and at camel case. A part that is still too wide is split into
   * characters.
   */
  #split(word: string, room: number): string[] {
    const parts = word.replace(/[_.(]|[a-z](?=[A-Z])/g, "$&\n").split("\n");
    return parts.flatMap((part) => (this.width(part) <= room ? [part] : [...part]));
  }
}
