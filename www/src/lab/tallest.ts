// Selects the few pictures of a lesson that the browser has to measure to find each card's greatest height.
// Rendering all pictures would be slow, so this file compares their Lit templates instead:
//
// 1. A part is a template with `data-part`, such as a card. Its content is flattened into a list of rows: one for each
//    nested template, and one for each value in a template. A row's size is roughly the length of its text.
// 2. If another picture has the same rows in that part, each at least as long, the part is at least as tall there.
// 3. A picture is dropped if that is true for all of its parts.
//
// The remaining pictures must still be measured, because only the browser knows where a row wraps.

import type { TemplateResult } from "lit";
import { isTemplateResult } from "lit/directive-helpers.js";

import { sum } from "../basics/sum.js";
import { columnsOf } from "../views/cluster/labels.js";

/** Where a `${value}` stands in its template: in the content, in a `height` attribute, or in another attribute. */
type Slot = "content" | "height" | "attribute";

/** Describes one template literal. All rows that it produces share this object. */
interface Kind {
  /** Whether the template is a part of the picture whose height is reserved. */
  isPart: boolean;
  slots: Slot[];
}

/** A whole template, or one value in it. */
interface Row {
  kind: Kind;
  /** The index of the value in the template. It is absent in the row for the whole template. */
  valueIndex?: number;
  /** The length of the text in monospace columns, or the value of a `height` attribute. */
  size: number;
}

const kinds = new Map<TemplateStringsArray, Kind>();

/** The slot of the value that follows this markup. */
function slotAfter(markup: string): Slot {
  if (/\sheight=$/.test(markup)) return "height";
  // After an unclosed `<`, the value is inside a tag.
  return markup.lastIndexOf("<") > markup.lastIndexOf(">") ? "attribute" : "content";
}

function kindOf({ strings }: TemplateResult): Kind {
  const kind = kinds.get(strings) ?? {
    isPart: strings.some((text) => text.includes("data-part=")),
    slots: strings.map((_, index) => slotAfter(strings.slice(0, index + 1).join(""))),
  };
  kinds.set(strings, kind);
  return kind;
}

/** The rows of each part of a picture, by the part's path in the templates. Paths are the same in all pictures. */
function partsOf(picture: TemplateResult): Map<string, Row[]> {
  const parts = new Map<string, Row[]>();

  /**
   * Appends the rows of a value to `outerRows`, or to a new list if the value is a part. Returns the value's size: the
   * length of its text, plus 1 for each template.
   */
  function flatten(value: unknown, path: string, outerRows: Row[]): number {
    if (typeof value === "number" || typeof value === "string") return columnsOf(String(value));
    if (Array.isArray(value)) return sum(value.map((item, index) => flatten(item, `${path} ${index}`, outerRows)));
    if (!isTemplateResult(value)) return 0;

    const template = value as TemplateResult;
    const kind = kindOf(template);
    const rows = kind.isPart ? [] : outerRows;
    if (kind.isPart) parts.set(path, rows);

    let total = 1;
    for (const [index, item] of template.values.entries()) {
      const slot = kind.slots[index];
      if (slot === "attribute") continue;

      const size = slot === "height" ? Number(item) : flatten(item, `${path} ${index}`, rows);
      if (size > 0) rows.push({ kind, valueIndex: index, size });
      total += size;
    }

    rows.push({ kind, size: total });
    return total;
  }

  flatten(picture, "", []);
  return parts;
}

/** Whether `otherRows` includes all of `rows` in their order, each at least as long, and so is at least as tall. */
function fitsInto(rows: Row[], otherRows: Row[] = []): boolean {
  let found = 0;
  for (const { kind, valueIndex, size } of otherRows) {
    const row = rows[found];
    if (row?.kind === kind && row.valueIndex === valueIndex && row.size <= size) found++;
  }
  return found === rows.length;
}

/** The pictures to measure. A picture is left out if each of its parts is at least as tall in some other picture. */
export function tallest(pictures: TemplateResult[]): TemplateResult[] {
  const kept = new Map(pictures.map((picture) => [picture, partsOf(picture)]));
  for (const [picture, parts] of kept) {
    const others = [...kept.values()].filter((other) => other !== parts);
    const isCovered = [...parts].every(([path, rows]) => others.some((other) => fitsInto(rows, other.get(path))));
    if (isCovered) kept.delete(picture);
  }
  return [...kept.keys()];
}
