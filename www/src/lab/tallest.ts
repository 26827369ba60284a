// Selects the few pictures of a lesson that the browser has to measure to find each card's greatest height.
// Rendering all pictures would be slow, so this file compares their Lit templates instead:
//
// 1. A part is a template with `data-part`, such as a card. Its content is flattened into a list of rows: one for each
//    nested template, and one for each value in a template. A row's size is roughly the length of its text.
// 2. If another picture has the same rows in that part, each at least as long, the part is at least as tall there.
// 3. A picture is dropped if that is true for all of its parts.
//
// For example, a card whose list is ["a", "b"] is no taller than one with ["a", "bb", "c"]. But if one picture has the
// list ["long value"] and another ["a", "b"], both are kept. The remaining pictures must still be measured, because
// only the browser knows where a row wraps.

import type { TemplateResult } from "lit";
import { isTemplateResult } from "lit/directive-helpers.js";

import { sum } from "../basics/sum.js";
import { columnsOf } from "../views/cluster/labels.js";

/** Where a `${value}` stands in its template: in the content, in a `height` attribute, or in another attribute. */
type Slot = "content" | "height" | "attribute";

/** Describes one template literal in the source code. All rows that it produces share this object. */
interface Literal {
  /** Whether the template is a part of the picture whose height is reserved. */
  isPart: boolean;
  /** The slot of each value, by the value's index. */
  slots: Slot[];
}

/** A whole template, or one value in it. */
interface Row {
  literal: Literal;
  /** The index of the value in the template. It is absent in the row for the whole template. */
  valueIndex?: number;
  /**
   * The length of the text in monospace columns, or the value of a `height` attribute. For a whole template, it is 1
   * plus the sizes of its values.
   */
  size: number;
}

/** JavaScript passes the same `strings` array each time that a template literal is evaluated, so that is the key. */
const literals = new Map<TemplateStringsArray, Literal>();

/** The slot of the value that follows this markup. */
function slotAfter(markup: string): Slot {
  if (/\sheight=$/.test(markup)) return "height";
  // After an unclosed `<`, the value is inside a tag.
  return markup.lastIndexOf("<") > markup.lastIndexOf(">") ? "attribute" : "content";
}

function literalOf({ strings }: TemplateResult): Literal {
  const literal = literals.get(strings) ?? {
    isPart: strings.some((text) => text.includes("data-part=")),
    slots: strings.map((_, index) => slotAfter(strings.slice(0, index + 1).join(""))),
  };
  literals.set(strings, literal);
  return literal;
}

/**
 * The rows of each part of a picture, by the part's path. A path lists the indexes of the values and array items that
 * lead to the part, such as " 2 0 1". It is the same in all pictures.
 */
function partsOf(picture: TemplateResult): Map<string, Row[]> {
  const parts = new Map<string, Row[]>();

  /** Appends the rows of any templates in a value to `rows`, and returns the value's size. */
  function flatten(value: unknown, path: string, rows: Row[]): number {
    if (typeof value === "number" || typeof value === "string") return columnsOf(String(value));
    if (Array.isArray(value)) return sum(value.map((item, index) => flatten(item, `${path} ${index}`, rows)));
    return isTemplateResult(value) ? flattenTemplate(value as TemplateResult, path, rows) : 0;
  }

  /** Appends a template's rows to `outerRows`, or to a new list if it is a part. Returns the template's size. */
  function flattenTemplate(template: TemplateResult, path: string, outerRows: Row[]): number {
    const literal = literalOf(template);
    const rows = literal.isPart ? [] : outerRows;
    if (literal.isPart) parts.set(path, rows);

    let total = 1;
    for (const [valueIndex, value] of template.values.entries()) {
      const slot = literal.slots[valueIndex];
      if (slot === "attribute") continue;

      const size = slot === "height" ? Number(value) : flatten(value, `${path} ${valueIndex}`, rows);
      if (size > 0) rows.push({ literal, valueIndex, size });
      total += size;
    }

    rows.push({ literal, size: total });
    return total;
  }

  // The rows outside any part are not needed.
  const discardedRows: Row[] = [];
  flatten(picture, "", discardedRows);
  return parts;
}

/** Whether `otherRows` includes all of `rows` in their order, each at least as long, and so is at least as tall. */
function fitsInto(rows: Row[], otherRows: Row[] = []): boolean {
  let matchedCount = 0;
  for (const other of otherRows) {
    const wanted = rows[matchedCount];
    const isSameRow = wanted?.literal === other.literal && wanted.valueIndex === other.valueIndex;
    if (isSameRow && wanted.size <= other.size) matchedCount++;
  }
  return matchedCount === rows.length;
}

/** The pictures to measure. A picture is left out if each of its parts is at least as tall in some other picture. */
export function tallest(pictures: TemplateResult[]): TemplateResult[] {
  const kept = new Map(pictures.map((picture) => [picture, partsOf(picture)]));
  // A picture is compared only with those that are still kept. So of two equal pictures, the later one stays.
  for (const [picture, parts] of kept) {
    const others = [...kept.values()].filter((other) => other !== parts);
    const isCovered = [...parts].every(([path, rows]) => others.some((other) => fitsInto(rows, other.get(path))));
    if (isCovered) kept.delete(picture);
  }
  return [...kept.keys()];
}
