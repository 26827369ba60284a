// Saves a file, and turns the cluster view into a standalone SVG.

const SVG = "http://www.w3.org/2000/svg";
const SHAPE_STYLES = ["fill", "stroke", "stroke-width", "stroke-dasharray", "stroke-linecap", "opacity"];
const TEXT_STYLES = ["font-family", "font-size", "font-weight", "font-style"];
const SVG_TEXT_STYLES = [...TEXT_STYLES, "text-anchor", "dominant-baseline"];
/** Controls are no part of the picture. */
const OMITTED = "form, .more, .transaction-commands";
const MARGIN = 12;

export function download(name: string, type: string, content: BlobPart): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([content], { type }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href));
}

/** Boxes become rectangles and text stays text, so the result also opens outside a browser. */
export function pictureAsSvg(view: HTMLElement, background: string): string {
  const boxes = [...view.children].map((child) => child.getBoundingClientRect());
  const left = Math.min(...boxes.map((box) => box.left)) - MARGIN;
  const top = Math.min(...boxes.map((box) => box.top)) - MARGIN;
  const width = Math.max(...boxes.map((box) => box.right)) + MARGIN - left;
  const height = Math.max(...boxes.map((box) => box.bottom)) + MARGIN - top;
  const picture = element("svg", { width, height, viewBox: `${left} ${top} ${width} ${height}` });
  picture.append(element("rect", { x: left, y: top, width, height, fill: background }));
  for (const child of view.childNodes) draw(child, picture);
  return new XMLSerializer().serializeToString(picture);
}

function element(name: string, attributes: Record<string, string | number>): Element {
  const created = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) created.setAttribute(key, String(value));
  return created;
}

function styles(from: Element, names: string[]): Record<string, string> {
  const style = getComputedStyle(from);
  return Object.fromEntries(names.map((name) => [name, style.getPropertyValue(name)]));
}

function draw(node: Node, picture: Element): void {
  if (node instanceof Text) return drawText(node, picture);
  if (!(node instanceof Element) || node.matches(OMITTED) || node.getClientRects().length === 0) return;
  const { x, y, width, height } = node.getBoundingClientRect();
  if (node instanceof SVGSVGElement) {
    const copy = element("svg", {
      x,
      y,
      width,
      height,
      viewBox: node.getAttribute("viewBox") ?? "",
      overflow: "visible",
    });
    for (const child of node.children) copy.append(copyShape(child));
    return picture.append(copy);
  }
  const style = getComputedStyle(node);
  picture.append(
    element("rect", {
      ...{ x, y, width, height, rx: Math.min(parseFloat(style.borderRadius), height / 2), fill: style.backgroundColor },
      stroke: style.borderLeftWidth === "0px" ? "none" : style.borderLeftColor,
      "stroke-dasharray": style.borderLeftStyle === "dashed" ? "4 3" : "none",
    }),
  );
  for (const child of node.childNodes) draw(child, picture);
}

function copyShape(shape: Element): Element {
  const geometry = [...shape.attributes].filter(({ name }) => /^([xy][12]?|rx|d|width|height|transform)$/.test(name));
  const copy = element(shape.localName, {
    ...Object.fromEntries(geometry.map(({ name, value }) => [name, value])),
    ...styles(shape, shape.localName === "text" ? [...SHAPE_STYLES, ...SVG_TEXT_STYLES] : SHAPE_STYLES),
  });
  if (shape.children.length === 0) copy.textContent = shape.textContent;
  for (const child of shape.children) copy.append(copyShape(child));
  return copy;
}

/** One element for each line that the text wraps to. */
function drawText(text: Text, picture: Element): void {
  const parent = text.parentElement;
  if (!parent) return;
  const range = document.createRange();
  let line: { y: number; element: Element } | undefined;
  for (const { 0: word, index } of text.data.matchAll(/\S+/g)) {
    range.setStart(text, index);
    range.setEnd(text, index + word.length);
    const { x, y, height } = range.getBoundingClientRect();
    if (line?.y === y) {
      line.element.append(` ${word}`);
      continue;
    }
    const attributes = { x, y: y + height / 2, "dominant-baseline": "central", fill: getComputedStyle(parent).color };
    line = { y, element: element("text", { ...attributes, ...styles(parent, TEXT_STYLES) }) };
    line.element.append(word);
    picture.append(line.element);
  }
}
