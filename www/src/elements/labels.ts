// Where labels stand: owns the rule that none overlaps another one or leaves the picture. In: what wants to be written, with the spots
// that would do, best first. Out: a spot for each that found one; what weighs more chooses first. A label keeps its spot while it can,
// so that nothing moves while the run plays.

export const LINE_PX = 14;

export interface Spot {
  x: number;
  /** Where the middle of the first line is. */
  y: number;
  anchor: "start" | "middle" | "end";
  lines: string[];
}

export interface Wanted {
  key: string;
  /** As CSS writes it. */
  font: string;
  weight: number;
  spots: Spot[];
  /** These say less, and do if nothing else has room. */
  shorter?: Spot[];
}

export interface Box {
  left: number;
  right: number;
  top: number;
  bottom: number;
}

/** A shaft that a label had better not hide, and whose own label may stand at it. */
export interface Shaft {
  key: string;
  x1: number;
  y1: number;
  x2: number;
  y2: number;
}

/** Between a label and whatever is beside it. */
const CLEAR_PX = 2;

export class Labels {
  readonly #known = new Map<string, number>();

  place(wanted: Wanted[], taken: readonly Box[], shafts: readonly Shaft[], width: number): Map<string, Spot> {
    const boxes = [...taken];
    const placed = new Map<string, Spot>();
    const isNew = ({ key }: Wanted): number => (this.#known.has(key) ? 0 : 1);
    for (const { key, font, spots, shorter } of [...wanted].sort(
      (a, b) => b.weight - a.weight || isNew(a) - isNew(b),
    )) {
      const fits = (box: Box): boolean =>
        box.left >= CLEAR_PX && box.right <= width - CLEAR_PX && !boxes.some((other) => overlap(other, box));
      const among = (some: Spot[] = []): { spot: Spot; index: number; box: Box }[] =>
        some.map((spot, index) => ({ spot, index, box: boxOf(spot, font) })).filter(({ box }) => fits(box));
      const whole = among(spots);
      const free = whole.length > 0 ? whole : among(shorter);
      const hides = (box: Box): number => shafts.filter((shaft) => shaft.key !== key && crosses(shaft, box)).length;
      const best =
        free.find(({ index }) => index === this.#known.get(key)) ??
        free.map((one) => ({ ...one, hidden: hides(one.box) })).sort((a, b) => a.hidden - b.hidden)[0];
      if (!best) continue;
      this.#known.set(key, best.index);
      boxes.push(best.box);
      placed.set(key, best.spot);
    }
    return placed;
  }
}

function boxOf({ x, y, anchor, lines }: Spot, font: string): Box {
  const width = Math.max(...lines.map((line) => widthOf(line, font)));
  const left = anchor === "start" ? x : anchor === "end" ? x - width : x - width / 2;
  return { left, right: left + width, top: y - LINE_PX / 2, bottom: y + LINE_PX * (lines.length - 0.5) };
}

function overlap(a: Box, b: Box): boolean {
  return (
    a.left < b.right + CLEAR_PX &&
    b.left < a.right + CLEAR_PX &&
    a.top < b.bottom - CLEAR_PX &&
    b.top < a.bottom - CLEAR_PX
  );
}

function crosses({ x1, y1, x2, y2 }: Shaft, box: Box): boolean {
  const [from, to] = [Math.max(box.left, Math.min(x1, x2)), Math.min(box.right, Math.max(x1, x2))];
  if (from > to) return false;
  const yAt = (x: number): number => (x1 === x2 ? y1 : y1 + ((y2 - y1) * (x - x1)) / (x2 - x1));
  const [a, b] = [yAt(from), yAt(to)];
  return Math.max(a, b) > box.top && Math.min(a, b) < box.bottom;
}

const context = document.createElement("canvas").getContext("2d");
const widths = new Map<string, number>();

export function widthOf(text: string, font: string): number {
  const key = `${font}\n${text}`;
  const known = widths.get(key);
  if (known !== undefined) return known;
  if (context) context.font = font;
  const width = context?.measureText(text).width ?? 0;
  widths.set(key, width);
  return width;
}

/** Words and Chinese signs, each with the number that belongs to it and with what must not begin a line. */
const PIECES =
  /(?:[\u2e80-\u9fff]{1,3}\s[−×]?\d\S*(?:\s[\u2e80-\u9fff])?|[\u2e80-\u9fff]|[^\s\u2e80-\u9fff]+(?:\s[−×]?\d\S*)*)[\s，。、：）]*/g;

/** The text in lines that are no wider than `room`, as far as its words allow. */
export function wrapped(text: string, font: string, room: number): string[] {
  const lines: string[] = [];
  let line = "";
  for (const piece of text.match(PIECES) ?? []) {
    if (line !== "" && widthOf((line + piece).trimEnd(), font) > room) {
      lines.push(line.trimEnd());
      line = "";
    }
    line += piece;
  }
  return [...lines, line];
}
