// A picture as a flat list of shapes and texts, and its two outputs: SVG and a canvas.

import { escape, escapeAttribute } from "../basics/escape-html.js";

/** The opacity, clipping and transform that a mark inherits from its element and that element's ancestors. */
export interface Placement {
  opacity: number;
  /** The rectangle outside which the mark is hidden, in the picture's coordinates. */
  clip: DOMRect | undefined;
  transform: DOMMatrix;
}

export interface Shape {
  /** SVG path data. */
  path: string;
  fill?: string | undefined;
  stroke?: { color: string; width: number; dashes: number[] } | undefined;
}

export interface Label {
  text: string;
  /** The start of the baseline. */
  x: number;
  y: number;
  width: number;
  color: string;
  font: { style: string; weight: string; size: number; family: string };
}

export type Mark = Placement & (Shape | Label);

/** Sizes are in CSS pixels. Later marks cover earlier ones. */
export interface Picture {
  width: number;
  height: number;
  background: string;
  marks: Mark[];
}

export const fontOf = ({ style, weight, size, family }: Label["font"]): string =>
  `${style} ${weight} ${size}px ${family}`;

export function newCanvas(width: number, height: number): CanvasRenderingContext2D {
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const context = canvas.getContext("2d", { willReadFrequently: true });
  if (!context) throw new Error(`the browser cannot make a canvas of ${width} × ${height} pixels`);
  return context;
}

export function rasterize({ width, height, background, marks }: Picture, scale: number): CanvasRenderingContext2D {
  const context = newCanvas(Math.round(width * scale), Math.round(height * scale));
  context.fillStyle = background;
  context.fillRect(0, 0, context.canvas.width, context.canvas.height);
  paint(context, marks, scale);
  return context;
}

/**
 * Draws the marks with the canvas's own commands, because a strict Content Security Policy would refuse an SVG image.
 */
export function paint(context: CanvasRenderingContext2D, marks: Mark[], scale: number): void {
  for (const mark of marks) {
    const { opacity, clip, transform } = mark;
    context.save();
    context.scale(scale, scale);
    if (clip) context.clip(new Path2D(`M${clip.x} ${clip.y}h${clip.width}v${clip.height}h${-clip.width}z`));
    context.setTransform(context.getTransform().multiply(transform));
    context.globalAlpha = opacity;
    if ("text" in mark) {
      Object.assign(context, { font: fontOf(mark.font), fillStyle: mark.color });
      context.fillText(mark.text, mark.x, mark.y, mark.width + 1);
    } else {
      paintShape(context, mark);
    }
    context.restore();
  }
}

function paintShape(context: CanvasRenderingContext2D, { path, fill, stroke }: Shape): void {
  const outline = new Path2D(path);
  if (fill) {
    context.fillStyle = fill;
    context.fill(outline);
  }

  if (!stroke) return;
  Object.assign(context, { strokeStyle: stroke.color, lineWidth: stroke.width });
  context.setLineDash(stroke.dashes);
  context.stroke(outline);
}

/** Writes a picture as SVG. Text stays text, and nothing is HTML, so the result also opens outside a browser. */
export function toSvg({ width, height, background, marks }: Picture): string {
  const clips = [...new Set(marks.flatMap(({ clip }) => clip ?? []))];
  const definitions = clips.map(({ x, y, width, height }, id) =>
    tag("clipPath", { id: `clip${id}` }, tag("rect", { x, y, width, height })),
  );

  const content = marks.map((mark) => {
    const element = markAsSvg(mark);
    return mark.clip ? tag("g", { "clip-path": `url(#clip${clips.indexOf(mark.clip)})` }, element) : element;
  });

  const size = { width, height, viewBox: `0 0 ${width} ${height}` };
  const all = [tag("rect", { width, height, fill: background }), ...definitions, ...content].join("\n");
  return tag("svg", { xmlns: "http://www.w3.org/2000/svg", ...size }, all);
}

function markAsSvg(mark: Mark): string {
  const { a, b, c, d, e, f, isIdentity } = mark.transform;
  const placement = {
    opacity: mark.opacity < 1 ? mark.opacity : undefined,
    transform: isIdentity ? undefined : `matrix(${[a, b, c, d, e, f].join(" ")})`,
  };
  if ("text" in mark) {
    const { x, y, width, color, font, text } = mark;
    const style = { "font-style": font.style, "font-weight": font.weight, "font-size": font.size };
    // With another machine's fonts, the text still fills its place.
    const fit = { textLength: width, lengthAdjust: "spacingAndGlyphs", "xml:space": "preserve" };
    // XML does not allow these characters.
    const content = escape(text.replace(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, "\uFFFD"));
    return tag("text", { x, y, fill: color, ...style, "font-family": font.family, ...fit, ...placement }, content);
  }

  const { path, fill = "none", stroke } = mark;
  const line = { stroke: stroke?.color, "stroke-width": stroke?.width, "stroke-dasharray": stroke?.dashes.join(" ") };
  return tag("path", { d: path, fill, ...line, ...placement });
}

function tag(name: string, attributes: Record<string, string | number | undefined>, content = ""): string {
  const written = Object.entries(attributes).map(([key, value = ""]) => {
    const text = typeof value === "number" ? String(Math.round(value * 100) / 100) : escapeAttribute(value);
    return text === "" ? "" : ` ${key}="${text}"`;
  });
  return `<${name}${written.join("")}${content ? `>${content}</${name}>` : "/>"}`;
}
