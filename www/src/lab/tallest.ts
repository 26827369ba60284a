// Selects the few pictures of a lesson in which its parts are tallest, by their rows and without rendering them.
// The rows are read from the templates, so they follow any change of a card. Where a row wraps, only the browser knows.

import type { TemplateResult } from "lit";
import { isTemplateResult } from "lit/directive-helpers.js";

import { sum } from "../basics/sum.js";
import { columnsOf } from "../views/cluster/labels.js";

/** The place of a value in its template. Attributes other than `height` take no room. */
type Slot = "content" | "height" | "attribute";

/** One template, which is one kind of row. */
interface Kind {
  /** Whether the template is a part of the picture whose height is reserved. */
  isPart: boolean;
  slots: Slot[];
}

/** A row, or the content of one of its slots. */
interface Row {
  kind: Kind;
  slot?: number;
  /** Columns of text, or the value of a `height` attribute. */
  size: number;
}

const kinds = new Map<TemplateStringsArray, Kind>();

/** The slot of the value that follows this markup. */
function slotAfter(markup: string): Slot {
  if (/\sheight=$/.test(markup)) return "height";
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

  /** Adds a value's rows to `outer`. Returns the columns of its text, and one more for each template. */
  function add(value: unknown, path: string, outer: Row[]): number {
    if (typeof value === "number" || typeof value === "string") return columnsOf(String(value));
    if (Array.isArray(value)) return sum(value.map((item, index) => add(item, `${path} ${index}`, outer)));
    if (!isTemplateResult(value)) return 0;

    const template = value as TemplateResult;
    const kind = kindOf(template);
    const rows = kind.isPart ? [] : outer;
    if (kind.isPart) parts.set(path, rows);

    let total = 1;
    for (const [slot, item] of template.values.entries()) {
      if (kind.slots[slot] === "attribute") continue;
      const size = kind.slots[slot] === "height" ? Number(item) : add(item, `${path} ${slot}`, rows);
      if (size > 0) rows.push({ kind, slot, size });
      total += size;
    }

    rows.push({ kind, size: total });
    return total;
  }

  add(picture, "", []);
  return parts;
}

/** Whether `room` has these rows in their order, each at least as long. It then wraps into at least as many lines. */
function fitsInto(rows: Row[], room: Row[] = []): boolean {
  let found = 0;
  for (const { kind, slot, size } of room) {
    const row = rows[found];
    if (row?.kind === kind && row.slot === slot && row.size <= size) found++;
  }
  return found === rows.length;
}

/** The pictures to measure. A picture is left out if each of its parts has more and longer rows in another. */
export function tallest(pictures: TemplateResult[]): TemplateResult[] {
  const kept = new Map(pictures.map((picture) => [picture, partsOf(picture)]));
  for (const [picture, parts] of kept) {
    const others = [...kept.values()].filter((other) => other !== parts);
    const isCovered = [...parts].every(([path, rows]) => others.some((other) => fitsInto(rows, other.get(path))));
    if (isCovered) kept.delete(picture);
  }
  return [...kept.keys()];
}
