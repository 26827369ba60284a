// Finds layout faults in a lab. These functions run in the page, so each must be self-contained.

export interface LayoutRules {
  heightMax: number;
  /** Whether the cluster view or chart must fit without scrolling. */
  fits: boolean;
  /** Whether lost, duplicated and other marked records must be visible without scrolling. */
  marksVisible: boolean;
}

/** One line for each fault in what the lab shows, once it has stopped rendering. */
export async function layoutFaults(host: Element, { heightMax, fits, marksVisible }: LayoutRules): Promise<string[]> {
  const TOLERANCE_PX = 1;
  /** The box of a line of text is taller than its letters. */
  const LEADING_PX = 3;
  const MARKED = ".record:is(.lost, .skipped, .duplicate, .reordered, .aborted, .written, .diverged)";

  // The lab measures its room after a render, and may render again.
  await new Promise(requestAnimationFrame);
  do await new Promise(requestAnimationFrame);
  while (host.shadowRoot?.querySelector(".cluster[aria-busy]"));
  const lab = host.shadowRoot?.querySelector(".lab");
  const view = lab?.querySelector("#view") ?? lab?.querySelector("#picture");
  if (!lab || !view) return [`no lab: ${host.shadowRoot?.querySelector(".failure")?.textContent}`];
  const faults: string[] = [];
  const frame = lab.getBoundingClientRect();

  const parentOf = ({ parentNode }: Node): Element | null =>
    parentNode instanceof ShadowRoot ? parentNode.host : (parentNode as Element | null);
  const textsIn = (node: Node): Text[] => {
    if (node instanceof Text) return node.data.trim() ? [node] : [];
    return [...((node instanceof Element && node.shadowRoot) || node).childNodes].flatMap(textsIn);
  };
  /** The boxes of a text's lines, without what an ancestor within the lab cuts off with an ellipsis or by scrolling. */
  const boxesOf = (text: Text): DOMRect[] => {
    const range = new Range();
    range.selectNode(text);
    let boxes = [...range.getClientRects()];
    for (let outer = parentOf(text); outer && outer !== lab && boxes.length > 0; outer = parentOf(outer)) {
      const scrollsPicture = outer.matches(".cluster, .scroller, svg");
      if (scrollsPicture || getComputedStyle(outer).overflowX === "visible") continue;
      const clip = outer.getBoundingClientRect();
      boxes = boxes.flatMap(({ left, top, right, bottom }) => {
        const x = Math.max(left, clip.left);
        const y = Math.max(top, clip.top);
        const width = Math.min(right, clip.right) - x;
        const height = Math.min(bottom, clip.bottom) - y;
        return width > 0 && height > 0 ? [new DOMRect(x, y, width, height)] : [];
      });
    }
    return boxes;
  };
  const labelsIn = (element: Element): { text: Text; name: string; box: DOMRect }[] =>
    textsIn(element).flatMap((text) => boxesOf(text).map((box) => ({ text, name: `"${text.data.trim()}"`, box })));

  const height = Math.max(frame.height, lab.scrollHeight);
  if (height > heightMax) faults.push(`the lab is ${height} px tall`);
  if (lab.scrollHeight > lab.clientHeight + TOLERANCE_PX) faults.push("the controls stick out below the lab");

  const picture = view.querySelector(".cluster, .chart");
  for (const box of [document.documentElement, lab, ...(picture ? [picture] : [])])
    if (box.scrollWidth > box.clientWidth + TOLERANCE_PX)
      faults.push(`${box.className || "the page"} is ${box.scrollWidth - box.clientWidth} px too wide`);
  for (const { name, box } of labelsIn(lab)) {
    if (box.left < frame.left || box.right > frame.right) faults.push(`${name} sticks out sideways`);
    if (/\b(undefined|NaN)\b|\[object /.test(name)) faults.push(`${name} is shown`);
  }

  // The sequence view's headings cover the diagram that scrolls below them, so each of its pictures is checked alone.
  const sequence = view.querySelector("step-sequence")?.shadowRoot?.querySelectorAll("svg");
  for (const part of sequence ?? [view]) {
    const labels = labelsIn(part);
    if (labels.length === 0 && part === (sequence?.[0] ?? view)) faults.push("the view has no text");
    for (const [index, { text, name, box }] of labels.entries())
      for (const other of labels.slice(index + 1)) {
        const across = Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left);
        const down = Math.min(box.bottom, other.box.bottom) - Math.max(box.top, other.box.top);
        if (text !== other.text && across > TOLERANCE_PX && down > LEADING_PX)
          faults.push(`${name} overlaps ${other.name}`);
      }
  }

  for (const text of [...view.querySelectorAll(".card h3")].flatMap(textsIn))
    for (const { 0: word, index } of text.data.matchAll(/[A-Za-z][a-z]+/g)) {
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) faults.push(`"${word}" is broken`);
    }

  if (fits && picture && picture.scrollHeight > picture.clientHeight + TOLERANCE_PX)
    faults.push(`the picture is ${picture.scrollHeight - picture.clientHeight} px too tall`);
  const stage = view.getBoundingClientRect();
  const hidden = [...view.querySelectorAll(MARKED)].filter((record) => {
    const { top, bottom } = record.getBoundingClientRect();
    return top < stage.top - TOLERANCE_PX || bottom > stage.bottom + TOLERANCE_PX;
  });
  if (marksVisible && hidden.length > 0)
    faults.push(`${hidden.length} marked records are out of view, such as "${hidden[0]?.ariaLabel}"`);
  return [...new Set(faults)];
}
