// Converts the backgrounds and borders of a CSS box, and SVG elements, to paths. capture.ts puts them into a picture.

import type { Shape } from "./picture.js";

const SIDES = ["top", "right", "bottom", "left"] as const;
const CORNERS = ["top-left", "top-right", "bottom-right", "bottom-left"] as const;
/** Matches each colour in a computed style, such as the stops of a gradient. */
const COLOR = /(?:rgba?|color|oklab)\([^)]*\)/g;
/** The distance between hatching lines, and their width, in pixels. */
const HATCH = { gap: 7, width: 2 };

const px = (style: CSSStyleDeclaration, property: string): number => parseFloat(style.getPropertyValue(property)) || 0;
const round = (value: number): number => Math.round(value * 100) / 100;

/** The computed colours that draw nothing: `none`, `rgba(…, 0)` and `…(… / 0)`. */
const TRANSPARENT = /^none$|^rgba\(.*, 0\)$|\/ 0\)$/;

/** Returns the colour, or undefined if it is transparent. */
const visible = (color: string): string | undefined => (TRANSPARENT.test(color) ? undefined : color);

/** A template tag for SVG path data, which rounds each number. */
function path(strings: TemplateStringsArray, ...numbers: number[]): string {
  return String.raw(strings, ...numbers.map(round));
}

/** The path of a box with rounded corners, drawn `inset` pixels inside its edge. A negative `inset` is outside. */
function roundedBox(box: DOMRect, radii: number[], inset = 0): string {
  const left = box.left + inset;
  const top = box.top + inset;
  const right = box.right - inset;
  const bottom = box.bottom - inset;

  // A square corner stays square. A round one shrinks by the inset, and takes at most half of a side.
  const fit = (radius: number): number =>
    radius === 0 ? 0 : Math.max(0, Math.min(radius - inset, (right - left) / 2, (bottom - top) / 2));
  const [topLeft = 0, topRight = 0, bottomRight = 0, bottomLeft = 0] = radii.map(fit);

  const arc = (radius: number, x: number, y: number): string =>
    radius ? path`A${radius} ${radius} 0 0 1 ${x} ${y}` : "";
  return [
    path`M${left + topLeft} ${top}H${right - topRight}` + arc(topRight, right, top + topRight),
    path`V${bottom - bottomRight}` + arc(bottomRight, right - bottomRight, bottom),
    path`H${left + bottomLeft}` + arc(bottomLeft, left, bottom - bottomLeft),
    path`V${top + topLeft}` + arc(topLeft, left + topLeft, top),
    "Z",
  ].join("");
}

/** The line that the properties with this prefix draw, such as `outline` or `border-top`. Undefined if invisible. */
function strokeOf(style: CSSStyleDeclaration, prefix: string): Shape["stroke"] {
  const width = px(style, `${prefix}-width`);
  const kind = style.getPropertyValue(`${prefix}-style`);
  const color = visible(style.getPropertyValue(`${prefix}-color`));
  const dashes = { dashed: [3 * width, 2 * width], dotted: [width, width] }[kind] ?? [];
  return color && width > 0 && kind !== "none" ? { color, width, dashes } : undefined;
}

/** The shapes of a box in painting order: background, gradient, inset shadow, borders and outline. */
export function boxShapes(box: DOMRect, style: CSSStyleDeclaration): Shape[] {
  // An elliptical corner is drawn with its vertical radius.
  const radiusOf = (value: string): number => parseFloat(value.split(" ").at(-1) ?? "") || 0;
  const radii = CORNERS.map((corner) => radiusOf(style.getPropertyValue(`border-${corner}-radius`)));
  const fill = visible(style.backgroundColor);
  const outline = strokeOf(style, "outline");
  const borders = SIDES.map((side) => strokeOf(style, `border-${side}`));
  const [top] = borders;
  const isUniform = borders.every((border) => JSON.stringify(border) === JSON.stringify(top));

  // A stroke is centred on its path, so the path lies half of the stroke's width from the stroke's edge.
  const ringInside = (stroke: Shape["stroke"]): Shape[] =>
    stroke ? [{ path: roundedBox(box, radii, stroke.width / 2), stroke }] : [];
  const ringOutside = (stroke: Shape["stroke"], gap: number): Shape[] =>
    stroke ? [{ path: roundedBox(box, radii, -(gap + stroke.width / 2)), stroke }] : [];

  return [
    ...(fill ? [{ path: roundedBox(box, radii), fill }] : []),
    ...gradientShapes(box, style.backgroundImage),
    ...ringInside(insetShadow(style.boxShadow)),
    ...(isUniform ? ringInside(top) : sideShapes(box, style, borders)),
    ...ringOutside(outline, px(style, "outline-offset")),
  ];
}

/** Reads a shadow that acts as an inner border, such as `rgb(0, 0, 0) 0px 0px 0px 2px inset`. Others are ignored. */
function insetShadow(shadow: string): Shape["stroke"] {
  const [, color, spread] = /^(.*\)) 0px 0px 0px ([\d.]+)px inset$/.exec(shadow) ?? [];
  return color ? { color, width: Number(spread), dashes: [] } : undefined;
}

/**
 * Draws each border separately. Solid sides meet at the diagonals of the corners, which is how CSS makes arrowheads.
 */
function sideShapes(box: DOMRect, style: CSSStyleDeclaration, borders: Shape["stroke"][]): Shape[] {
  const [top = 0, right = 0, bottom = 0, left = 0] = SIDES.map((side) => px(style, `border-${side}-width`));

  // Corners count clockwise from the top left, so side `n` runs from corner `n` to corner `n + 1`.
  // `depth` is 0 at the border's outer edge, 0.5 in its middle, and 1 at its inner edge.
  const corner = (index: number, depth: number): string => {
    const name = CORNERS[index % CORNERS.length] ?? "";
    const x = name.endsWith("right") ? box.right - right * depth : box.left + left * depth;
    const y = name.startsWith("top") ? box.top + top * depth : box.bottom - bottom * depth;
    return path`${x} ${y}`;
  };

  return borders.flatMap((stroke, side): Shape[] => {
    if (!stroke) return [];

    // A dashed side is a line along the middle of the border. A solid side is a filled trapezoid.
    if (stroke.dashes.length > 0) return [{ path: `M${corner(side, 0.5)}L${corner(side + 1, 0.5)}`, stroke }];
    const points = [corner(side, 0), corner(side + 1, 0), corner(side + 1, 1), corner(side, 1)];
    return [{ path: `M${points.join("L")}Z`, fill: stroke.color }];
  });
}

/**
 * Draws a gradient as lines. The views use gradients for only two things: a repeating gradient is hatching, and a plain
 * gradient is one diagonal line that crosses a box out.
 */
function gradientShapes({ left, top, bottom, width, height }: DOMRect, image: string): Shape[] {
  const color = image.match(COLOR)?.find(visible);
  if (!color) return [];

  if (!image.startsWith("repeating"))
    return [{ path: path`M${left} ${bottom}l${width} ${-height}`, stroke: { color, width: 1, dashes: [] } }];

  // Each hatching line has the points with `x + y = distance`, measured from the top left, that lie inside the box.
  const lines = Array.from({ length: Math.floor((width + height) / HATCH.gap) }, (_, line) => {
    const distance = (line + 1) * HATCH.gap;
    const startX = Math.min(distance, width);
    const endY = Math.min(distance, height);
    return path`M${left + startX} ${top + distance - startX}L${left + distance - endY} ${top + endY}`;
  });
  return [{ path: lines.join(""), stroke: { color, width: HATCH.width, dashes: [] } }];
}

/** The shapes of a pseudo-element, which can be measured only if it is positioned absolutely. */
export function pseudoShapes(
  parentBox: DOMRect,
  parentStyle: CSSStyleDeclaration,
  style: CSSStyleDeclaration,
): Shape[] {
  if (style.content === "none" || style.position !== "absolute") return [];

  const x = parentBox.left + px(parentStyle, "border-left-width") + px(style, "left");
  const y = parentBox.top + px(parentStyle, "border-top-width") + px(style, "top");
  return boxShapes(new DOMRect(x, y, px(style, "width"), px(style, "height")), style);
}

/** The shape of an SVG element, in the element's own coordinates. */
export function svgShape(element: SVGGeometryElement, style: CSSStyleDeclaration): Shape {
  const color = visible(style.stroke);
  const dashes = style.strokeDasharray.match(/[\d.]+/g)?.map(Number) ?? [];
  const stroke = color ? { color, width: px(style, "stroke-width"), dashes } : undefined;
  return { path: geometryOf(element, style), fill: visible(style.fill), stroke };
}

function geometryOf(element: SVGGeometryElement, style: CSSStyleDeclaration): string {
  if (element instanceof SVGPathElement) return element.getAttribute("d") ?? "";
  if (element instanceof SVGLineElement) {
    const { x1, y1, x2, y2 } = element;
    return path`M${x1.baseVal.value} ${y1.baseVal.value}L${x2.baseVal.value} ${y2.baseVal.value}`;
  }

  // What remains is a rectangle or a circle. A circle is drawn as a box whose corners are fully rounded.
  const box = DOMRect.fromRect(element.getBBox());
  const radius = element instanceof SVGRectElement ? element.rx.baseVal.value || px(style, "rx") : box.width;
  return roundedBox(box, [radius, radius, radius, radius]);
}
