// The HTML of a chapter's page, for `steplog lab` and `steplog html`.

import { type DefaultTreeAdapterTypes as Html, serializeOuter } from "parse5";

import { escape } from "../../basics/escape-html.js";
import { ALL_BLOCKS } from "../../chapter/attributes.js";
import type { Language } from "../../messages/language.js";
import { textContent } from "./html-text.js";
import type { MarkdownFile, MarkdownTag } from "./markdown.js";
import { PAGE_STYLES } from "./page.css.js";

/** Marks the files that `steplog html` may replace without being told to. */
export const GENERATOR = '<meta name="generator" content="steplog">';
/** An exercise, or a lesson that continues in the playground, needs the whole width. */
const MARK_PLAYGROUNDS = `for (const type of ["step-ready", "step-change"])
  addEventListener(type, ({ target, detail }) => target.classList.toggle("playground", detail.mode === "playground"));`;

export interface Page {
  title: string;
  language: Language;
  /** The page's content, as HTML. */
  main: string;
}

/** `head` is the HTML that loads the page's icon and steplog's script. */
export function pageHtml({ title, language, main }: Page, head: string): string {
  return `<!doctype html>
<html lang="${language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
${GENERATOR}
<title>${escape(title)}</title>
<style>${PAGE_STYLES}</style>
${head}
<script>${MARK_PLAYGROUNDS}</script>
</head>
<body ${ALL_BLOCKS}><main>${main}</main></body>
</html>
`;
}

/**
 * Divides a chapter into sections. Each has at most one lesson, which a wide window shows beside its text.
 * A heading ends a section, unless a later block names its lab.
 */
export function sections({ root, labs, tags }: MarkdownFile): string {
  // The top-level node of the chapter that contains this node.
  const topOf = (node: Html.ChildNode): Html.ChildNode =>
    node.parentNode === root ? node : topOf(node.parentNode as Html.Element);
  // Markdown wraps an element on a line of its own in a paragraph, so a lab stands alone if that has no other text.
  const standsAlone = ({ element }: MarkdownTag): boolean =>
    textContent(topOf(element)).trim() === textContent(element).trim();
  const lessons = labs.filter(
    (lab) => lab.mode !== "playground" && lab.getAttribute("hidden") === null && standsAlone(lab),
  );

  let html = "<section>";
  /** The index of the last node that uses the section's lesson, if the section has one. */
  let lastUse: number | undefined;
  for (const [index, node] of root.childNodes.entries()) {
    const lab = lessons.find(({ element }) => topOf(element) === node);
    const isHeading = /^h[12]$/.test(node.nodeName);
    // A second lesson always begins a section. A heading does so once the section's lesson is no longer used.
    const isLessonNeeded = lastUse !== undefined && index <= lastUse;
    const beginsSection = lab ? lastUse !== undefined : isHeading && !isLessonNeeded;
    if (beginsSection) {
      html += "</section><section>";
      lastUse = undefined;
    }

    if (lab) {
      const lastUser = tags.findLast((tag) => tag.getAttribute("for") === lab.id) ?? lab;
      lastUse = Math.max(index, root.childNodes.indexOf(topOf(lastUser.element)));
      html += `<div class="beside">${serializeOuter(node)}</div>`;
    } else {
      html += serializeOuter(node);
    }
  }
  return `${html}</section>`;
}
