// Reads the page's code blocks into a `Chapter`, which is the form that the runner in chapter/ works on.

import { ALL_BLOCKS, BROKERS, NEW_CLUSTER } from "../chapter/attributes.js";
import { readChapter, type Block, type Chapter, type Fence, type Tag } from "../chapter/blocks.js";
import { CodeBlock } from "../dom/code-block.js";

/** The reader's edits, by the element that has the author's text. */
export const edits = new WeakMap<Element, string>();

/** The block's `<pre>`. A block's `tags` are that element, followed by its ancestors. */
export const preOf = ({ tags }: Block): HTMLElement => tags[0] as HTMLElement;

function fenceOf(pre: HTMLElement, withEdits: boolean): Fence | undefined {
  const { text, language, code } = new CodeBlock(pre);
  // A highlighter may have a `<pre>` with only line numbers. An empty block with a Copy button is not one of those.
  if (text.trim() === "" && /\d/.test(pre.textContent)) return undefined;

  const tags: Fence["tags"] = [pre];
  for (let tag = pre.parentElement; tag; tag = tag.parentElement) tags.push(tag);
  return { text, language, tags, edited: withEdits ? edits.get(code) : undefined };
}

export function pageChapter(root: ParentNode = document, withEdits = true): Chapter {
  const parts: (Fence | Tag)[] = [];
  for (const element of root.querySelectorAll<HTMLElement>(`pre, [${NEW_CLUSTER}], [${BROKERS}]`)) {
    if (element.hasAttribute(NEW_CLUSTER) || element.hasAttribute(BROKERS)) parts.push(element);

    const fence = element.localName === "pre" ? fenceOf(element, withEdits) : undefined;
    if (fence) parts.push(fence);
  }

  const pageScope = document.querySelector(`script[${ALL_BLOCKS}]`)?.getAttribute(ALL_BLOCKS) ?? undefined;
  return readChapter(parts, pageScope);
}
