// Reads the text of parsed HTML, and the code that a `<pre>` runs. That code can differ from what the `<pre>` shows:
// a diff shows its removed lines, and so does markup such as `<del>`.

import type { DefaultTreeAdapterTypes as Html } from "parse5";

import { applyDiff, dedent, isKeptByDiff, isUnifiedDiff, marksRemoval } from "../../dom/code-block.js";

/** Stands for removed text. Parsed HTML never has this character. */
const REMOVED = "\0";

interface Code {
  text: string;
  /** For each line of `text`, its index among the lines that the `<pre>` shows. */
  shownIndexes: number[];
}

export function textContent(node: Html.Node): string {
  if ("value" in node) return node.value;
  return "childNodes" in node ? node.childNodes.map(textContent).join("") : "";
}

export const attributeOf = (element: Html.Element, name: string): string | undefined =>
  element.attrs.find((attribute) => attribute.name === name)?.value;

/** A node's text, in which each line of an element that is marked as removed becomes `REMOVED`. */
function markedText(node: Html.ChildNode): string {
  if (!("tagName" in node)) return textContent(node);

  const classes = attributeOf(node, "class") ?? "";
  const isRemoved = !/^(pre|code)$/.test(node.tagName) && marksRemoval(node.tagName, classes);
  return isRemoved ? textContent(node).replace(/^$|[^\n]+/g, REMOVED) : node.childNodes.map(markedText).join("");
}

/** Reads the code that a `<pre>` runs, as `CodeBlock` does in a page. `label` is its language, such as `diff-java`. */
export function readCode(pre: Html.Element, label: string | undefined): Code {
  // `dedent` drops a first empty line, which would move the others. So it gets one more to drop.
  const shown = dedent(`\n${textContent(pre)}`);
  if (isUnifiedDiff(shown, label)) {
    const shownIndexes = shown.split("\n").flatMap((line, index) => (isKeptByDiff(line) ? index : []));
    return { text: applyDiff(shown), shownIndexes };
  }

  let text = "";
  const shownIndexes = [];
  for (const [index, marked] of markedText(pre).split("\n").entries()) {
    const line = marked.replaceAll(REMOVED, "");
    const isWhollyRemoved = line !== marked && line.trim() === "";
    if (isWhollyRemoved) continue;

    text += `\n${line}`;
    shownIndexes.push(index);
  }
  return { text: dedent(text), shownIndexes };
}
