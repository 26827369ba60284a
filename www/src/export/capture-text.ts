// Converts a DOM text node to the labels of a picture (picture.ts). A label is one line of text with its position and
// font, so a text that the browser has wrapped becomes several.

import { fontOf, newCanvas, type Label } from "./picture.js";

/** A canvas that is used only to measure text. */
let ruler: CanvasRenderingContext2D | undefined;

function fontIn({ fontStyle, fontWeight, fontSize, fontFamily }: CSSStyleDeclaration): Label["font"] {
  return { style: fontStyle, weight: fontWeight, size: parseFloat(fontSize), family: fontFamily };
}

function measure(text: string, font: Label["font"]): TextMetrics {
  ruler ??= newCanvas(1, 1);
  ruler.font = fontOf(font);
  return ruler.measureText(text);
}

/** Makes a label whose text is centred vertically in `box`. The label's `y` is the text's baseline. */
function label(text: string, box: DOMRect, font: Label["font"], color: string): Label {
  const { fontBoundingBoxAscent: ascent, fontBoundingBoxDescent: descent } = measure(text, font);
  return { text, x: box.x, y: box.y + (box.height + ascent - descent) / 2, width: box.width, color, font };
}

/** The labels of a text node. `style` is its element's, and `relative` converts a box to the picture's coordinates. */
export function labelsOf(node: Text, style: CSSStyleDeclaration, relative: (rect: DOMRect) => DOMRect): Label[] {
  if (node.data.trim() === "") return [];
  const color = node.parentElement instanceof SVGElement ? style.fill : style.color;
  const isStruck = style.textDecorationLine.includes("line-through");
  return linesOf(node).flatMap(({ text, box }) => {
    const line = label(text, relative(box), fontIn(style), color);
    // A label has no decorations, so a row of dashes is drawn over text that is struck through.
    return isStruck ? [line, { ...line, text: "—".repeat(text.length) }] : [line];
  });
}

/** Finds the lines character by character, because Chinese wraps anywhere. Collapsed spaces have no width. */
function linesOf(node: Text): { text: string; box: DOMRect }[] {
  // SVG does not wrap, and WebKit misplaces the ranges of its text.
  if (node.parentElement instanceof SVGTextElement)
    return [{ text: node.data.trim().replace(/\s+/g, " "), box: node.parentElement.getBoundingClientRect() }];

  const range = document.createRange();
  const lines: { text: string; box: DOMRect }[] = [];
  // Spaces are kept only if another character follows on the same line.
  let spaces = "";
  for (const { segment, index } of new Intl.Segmenter().segment(node.data)) {
    range.setStart(node, index);
    range.setEnd(node, index + segment.length);
    const box = [...range.getClientRects()].findLast(({ width }) => width > 0);
    if (!box) continue;
    if (/^\s+$/.test(segment)) {
      spaces += " ";
      continue;
    }

    const line = lines.at(-1);
    const isOnSameLine = line !== undefined && Math.abs(line.box.y - box.y) < box.height / 2;
    if (isOnSameLine) {
      line.text += spaces + segment;
      line.box.width = Math.max(line.box.width, box.right - line.box.x);
    } else {
      lines.push({ text: segment, box: DOMRect.fromRect(box) });
    }
    spaces = "";
  }
  return lines;
}

/** The label for a field's value, which has no text node. */
export function fieldLabel(
  field: HTMLSelectElement | HTMLInputElement,
  box: DOMRect,
  style: CSSStyleDeclaration,
): Label[] {
  if (["checkbox", "radio"].includes(field.type)) return [];
  const text = field instanceof HTMLSelectElement ? (field.selectedOptions[0]?.text ?? "") : field.value;
  const font = fontIn(style);
  const place = new DOMRect(box.x + parseFloat(style.paddingLeft), box.y, measure(text, font).width, box.height);
  return text ? [label(text, place, font, style.color)] : [];
}
