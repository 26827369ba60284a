// An include can name a part of its file. This finds such parts: VitePress' regions, which lie between `#region name`
// and `#endregion`, and mdBook's anchors, which lie between `ANCHOR: name` and `ANCHOR_END: name`.

/** An editor's fold, such as `// #region send`. `style` is how its comment begins. */
const REGION = /^[ \t]*(?<style>\/\/|\/\*|<!--|--|::|#pragma|#|REM)[ \t]*#?(?<end>end ?)?region\b(?<rest>.*)/i;
const COMMENT_END = /(\*\/|-->)\s*$/;
const ANCHOR = /ANCHOR(?<end>_END)?:\s*(?<name>[\p{L}\w-]+?)(?:-->|(?![\p{L}\w-]))/u;

export interface TextLine {
  text: string;
}

interface Marker {
  style: string;
  /** Empty for an end marker without a name. */
  name: string;
  isEnd: boolean;
}

export interface Region<Line> {
  /** Its lines, without its own markers. */
  lines: Line[];
  style: string;
}

export function regionMarker(text: string): Marker | undefined {
  const { style, end, rest = "" } = REGION.exec(text)?.groups ?? {};
  if (style === undefined) return undefined;
  return { style, name: rest.replace(COMMENT_END, "").trim(), isEnd: end !== undefined };
}

/**
 * Whether an end marker can close a region. One with a name needs the same name, and any other the same comment style.
 */
const closes = (end: Marker, start: Marker): boolean =>
  end.name ? end.name === start.name : end.style === start.style;

/** Every region with this name, as VitePress finds them. */
export function regionsNamed<Line extends TextLine>(lines: Line[], name: string): Region<Line>[] | "unclosedRegion" {
  const regions: Region<Line>[] = [];
  const open: (Marker & { index: number })[] = [];
  const isOpen = (): boolean => open.some((start) => start.name === name);

  for (const [index, { text }] of lines.entries()) {
    const marker = regionMarker(text);
    if (!marker) continue;
    if (!marker.isEnd) {
      open.push({ ...marker, index });
      continue;
    }

    const depth = open.findLastIndex((start) => closes(marker, start));
    if (depth < 0) continue;

    // This also closes any regions inside it. A region within another of the same name is not listed separately.
    const [start] = open.splice(depth);
    if (start?.name === name && !isOpen())
      regions.push({ lines: lines.slice(start.index + 1, index), style: start.style });
  }

  return isOpen() ? "unclosedRegion" : regions;
}

/** The lines between an anchor's first start and its next end, without other anchors' marker lines, as in mdBook. */
export function anchorNamed<Line extends TextLine>(lines: Line[], name: string): Line[] | undefined {
  const anchors = lines.map(({ text }) => ANCHOR.exec(text)?.groups);
  const start = anchors.findIndex((anchor) => anchor?.["name"] === name && !anchor["end"]);
  if (start < 0) return undefined;

  const selected: Line[] = [];
  for (const [index, line] of lines.entries()) {
    if (index <= start) continue;

    const anchor = anchors[index];
    if (anchor?.["end"] && anchor["name"] === name) break;
    if (!anchor) selected.push(line);
  }
  return selected;
}
