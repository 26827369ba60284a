// Reads a Markdown file as the HTML that a site generator would make of it, with the line of each element.
//
// `Source` reads the lines and expands the includes. `render` makes HTML of them, in which `data-line` has the index of
// an element's line. This file parses that HTML, and wraps each element in a `MarkdownTag`. On the way it collects the
// code blocks, and reports steplog's markup where that is mistyped or not closed.
//
// A line has two positions. Its index counts the lines of the `Source`, from 0 and after the includes are expanded.
// Its place is where the author has written it, which may be in an included file.

import { distance } from "fastest-levenshtein";
import { type DefaultTreeAdapterTypes as Html, defaultTreeAdapter, parseFragment } from "parse5";

import { escape } from "../../basics/escape-html.js";
import {
  ALL_BLOCKS,
  BROKERS,
  DOWNLOAD,
  NEW_CLUSTER,
  SUPPLIED,
  isDownloadAddress,
  WRAPPER,
} from "../../chapter/attributes.js";
import type { Fence, Tag } from "../../chapter/blocks.js";
import type { Lab } from "../../chapter/labs.js";
import { PREFETCH } from "../../dom/prefetch.js";
import type { Language } from "../../messages/language.js";
import { LAB_ATTRIBUTES } from "../../run/attributes.js";
import { didYouMean } from "../command.js";
import { commandMessages } from "../messages.js";
import { printable } from "../output.js";
import { attributeOf, readCode, textContent } from "./html-text.js";
import type { Project } from "./project.js";
import { type Place, Source } from "./source.js";
import type { CodePlaces, Highlight } from "../markdown/code.js";
import { OPAQUE } from "../markdown/prose.js";
import { render } from "../markdown/render.js";

const WRAPPER_ATTRIBUTES: string[] = Object.values(WRAPPER);
const ATTRIBUTES = [...WRAPPER_ATTRIBUTES, ALL_BLOCKS, NEW_CLUSTER, BROKERS, SUPPLIED, PREFETCH, DOWNLOAD];
const GLOBAL_ATTRIBUTES = ["id", "class", "style", "lang", "title", "hidden", "slot", "dir", "role"];
const ATTRIBUTES_BY_ELEMENT: Partial<Record<string, string[]>> = {
  "step-command": ["for", "as"],
  "step-link": ["for", "knobs", "step", "view", "highlight"],
  "step-fact": ["for", "experiment", "src", "name"],
  "step-lab": LAB_ATTRIBUTES,
};
const ELEMENTS = ["step-command", "step-lab", "step-link", "step-fact", "step-index"];

/** Whether a name is unknown, but has steplog's prefix or is within two edits of a known name. */
const isMistyped = (name: string, known: string[]): boolean =>
  !known.includes(name) && (/^(data-)?step-/.test(name) || known.some((other) => distance(name, other) <= 2));

/** An element of the chapter, with its place in the Markdown. Any element can be read as a `Lab`. */
export class MarkdownTag implements Lab {
  readonly element: Html.Element;
  /** The index of its line among the lines of the source. */
  readonly index: number;
  readonly place: Place;
  /** Where each line of the runnable text is written, if the element is a `<pre>`. */
  codePlaces: Place[] = [];

  /** An element without a `data-line` gets the line of `parent`. The attribute is removed once it has been read. */
  constructor(element: Html.Element, parent: MarkdownTag | undefined, source: Source) {
    this.element = element;
    this.index = Number(this.getAttribute("data-line") ?? parent?.index ?? 0);
    this.place = source.placeOf(this.index);
    this.setAttributes({ "data-line": "" });
  }

  getAttribute(name: string): string | null {
    return attributeOf(this.element, name) ?? null;
  }

  /** Sets attributes. An empty value removes the attribute. */
  setAttributes(values: Record<string, string>): void {
    const added = Object.entries(values)
      .map(([name, value]) => ({ name, value }))
      .filter(({ value }) => value);
    this.element.attrs = [...this.element.attrs.filter(({ name }) => !Object.hasOwn(values, name)), ...added];
  }

  rename(name: string): void {
    Object.assign(this.element, { tagName: name, nodeName: name });
  }

  /** Whether it is steplog's markup around a code block. */
  get isWrapper(): boolean {
    return this.localName === "step-command" || WRAPPER_ATTRIBUTES.some((name) => this.getAttribute(name) !== null);
  }

  get line(): number {
    return this.place.line;
  }

  get localName(): string {
    return this.element.tagName;
  }

  get id(): string {
    return this.getAttribute("id") ?? "";
  }

  get experiment(): string {
    return this.getAttribute("experiment") ?? "";
  }

  get src(): string {
    return this.getAttribute("src") ?? "";
  }

  get mode(): string {
    return this.getAttribute("mode") ?? "";
  }
}

export const lineOf = ({ tags }: Fence): number => (tags[0] as MarkdownTag).line;

/**
 * Where a line of a block's text is written, with `line` counted from 1. It must be looked up, because the block can
 * have included lines, and lines that are marked as removed.
 */
export function placeIn({ tags }: Fence, line: number): Place {
  const { codePlaces, place } = tags[0] as MarkdownTag;
  return codePlaces[Math.min(line, codePlaces.length) - 1] ?? place;
}

export const printWarning = (text: string, language: Language): void =>
  console.error(`steplog: ${commandMessages[language].warning(printable(text))}`);

/** Whether an attribute is not one of this element's, and looks as if it was meant to be. */
function isUnknownAttribute(name: string, element: string): boolean {
  if (isMistyped(name, ATTRIBUTES)) return true;
  // Any element may have a global attribute, or one such as `aria-label` or `v-if`.
  if (!/^\w+$/.test(name) || GLOBAL_ATTRIBUTES.includes(name)) return false;

  const known = ATTRIBUTES_BY_ELEMENT[element] ?? [];
  // <step-command> accepts no other attribute. On other elements, only a name that resembles a known one is reported.
  if (element === "step-command") return !known.includes(name);
  return isMistyped(name, known);
}

/** HTML hides the content of a `<template>`, but Vue shows that of `<template #slot>` or `<template v-if>`. */
function showVueTemplate(tag: MarkdownTag): void {
  const { element } = tag;
  if (!("content" in element) || !element.attrs.some(({ name }) => /^(#|v-)/.test(name))) return;

  tag.rename("div");
  for (const child of (element as Html.Template).content.childNodes) defaultTreeAdapter.appendChild(element, child);
}

/** The language in a class such as `language-java`, on a `<pre>` or on its `<code>`. */
function languageLabel(pre: Html.Element): string | undefined {
  const attributes = [...pre.childNodes, pre].flatMap((node) => ("attrs" in node ? node.attrs : []));
  return /\blang(?:uage)?-([\w-]+)/.exec(attributes.map(({ value }) => value).join(" "))?.[1];
}

export class MarkdownFile {
  readonly path: string;
  readonly source: Source;
  readonly project: Project;
  readonly root: Html.DocumentFragment;
  /** Every element, in order. */
  readonly tags: MarkdownTag[] = [];
  /** The code blocks and the beginnings of sections, for `readChapter`. */
  readonly parts: (Fence | Tag)[] = [];
  /** For each code block that is written in Markdown, by its index: the places of its lines. */
  readonly #codePlaces: CodePlaces;

  /** `given` and `markdown` are as for a `Source`. */
  constructor(path: string, language: Language, given?: string[], highlight: Highlight = escape, markdown?: string) {
    const source = new Source(path, language, given, markdown);
    const { html, places } = render(source, highlight);
    this.path = path;
    this.source = source;
    this.project = source.project;
    this.#codePlaces = places;
    this.root = parseFragment(html, { sourceCodeLocationInfo: true });
    this.#visit(this.root, []);
    this.#reportHiddenFence();
  }

  /** Reports the first code block that Markdown has made, but that an unclosed tag or comment hides in the HTML. */
  #reportHiddenFence(): void {
    const { source } = this;
    const found = new Set(this.tags.filter(({ localName }) => localName === "pre").map(({ index }) => index));
    const hidden = [...this.#codePlaces.keys()].find((index) => !found.has(index));
    if (hidden !== undefined) source.report(source.placeOf(hidden), source.say.lostFence);
  }

  /** Markup that cannot mean what its author wanted, each as `FILE:LINE: why`. */
  get mistakes(): string[] {
    return [...new Set(this.source.mistakes)];
  }

  get labs(): MarkdownTag[] {
    return this.tags.filter(({ localName }) => localName === "step-lab");
  }

  /** The language of its page, unless the author says otherwise. */
  get textLanguage(): Language {
    const paragraphs = this.tags.filter(({ localName }) => /^(p|h\d)$/.test(localName));
    const prose = paragraphs.map(({ element }) => textContent(element)).join("");
    const isChinese = (prose.match(/\p{Script=Han}/gu)?.length ?? 0) > prose.length / 10;
    return isChinese ? "zh" : "en";
  }

  /** The clients whose program is a listing, in any lab. */
  get listedClients(): string[] {
    const commands = this.tags.filter(({ localName }) => localName === "step-command");
    return commands.flatMap((command) => command.getAttribute("as") || []);
  }

  report(line: number, mistake: string): void {
    this.source.report({ line }, mistake);
  }

  printWarnings(): void {
    for (const warning of this.source.warnings) printWarning(warning, this.source.language);
  }

  /** Collects and checks the elements below `parent`. `ancestors` begin with the nearest. */
  #visit(parent: Html.ParentNode, ancestors: MarkdownTag[]): void {
    for (const element of parent.childNodes.filter((node) => "tagName" in node)) {
      const tag = new MarkdownTag(element, ancestors[0], this.source);
      showVueTemplate(tag);
      this.tags.push(tag);
      if ([NEW_CLUSTER, BROKERS].some((name) => tag.getAttribute(name) !== null)) this.parts.push(tag);

      const partsBefore = this.parts.length;
      if (tag.localName === "pre") this.#addFence(tag, ancestors);
      else this.#visit(element, [tag, ...ancestors]);

      this.#checkNames(tag);
      this.#checkContent(tag, { hasCode: this.parts.length > partsBefore });
    }
  }

  #addFence(pre: MarkdownTag, ancestors: MarkdownTag[]): void {
    const { element } = pre;
    const label = languageLabel(element);
    // `text` may leave out lines of the block. `shownIndexes` has the number within the block of each line that it
    // keeps.
    const { text, shownIndexes: keptLines } = readCode(element, label);

    const markdownPlaces = this.#codePlaces.get(pre.index);
    if (markdownPlaces) {
      pre.codePlaces = keptLines.flatMap((line) => markdownPlaces[line] ?? []);
    } else {
      // The author has written this <pre> in HTML. A line break right after the tag is dropped, so the text may begin
      // on the next line.
      const tagLine = element.sourceCodeLocation?.startLine ?? 0;
      const textLine = element.childNodes[0]?.sourceCodeLocation?.startLine ?? 0;
      const firstIndex = pre.index + textLine - tagLine;
      pre.codePlaces = keptLines.map((line) => this.source.placeOf(firstIndex + line));
    }

    this.parts.push({ text, language: label?.replace(/^diff-/, ""), tags: [pre, ...ancestors] });
  }

  /** Reports a mistyped element or attribute, and an invalid address for downloads. */
  #checkNames(tag: MarkdownTag): void {
    const { element, localName } = tag;
    const { say, language } = this.source;
    const report = (mistake: string): void => this.source.report(tag.place, mistake);
    const hint = (name: string, known: string[]): string => didYouMean(name, known, commandMessages[language]);

    if (isMistyped(localName, ELEMENTS)) report(say.unknownElement(localName, hint(localName, ELEMENTS)));

    const known = [...ATTRIBUTES, ...(ATTRIBUTES_BY_ELEMENT[localName] ?? [])];
    for (const { name } of element.attrs) {
      if (isUnknownAttribute(name, localName)) report(say.unknownAttribute(name, hint(name, known)));
    }

    const download = tag.getAttribute(DOWNLOAD);
    if (download !== null && !isDownloadAddress(download)) report(say.invalidDownload);
  }

  /** Reports an element that lacks its end tag, or the code block that it is meant to wrap. */
  #checkContent(tag: MarkdownTag, { hasCode }: { hasCode: boolean }): void {
    const { element, localName } = tag;
    const { say } = this.source;
    const report = (mistake: string): void => this.source.report(tag.place, mistake);

    // The markup by which this element wraps a code block, if it has any.
    const wrapper =
      localName === "step-command"
        ? "<step-command>"
        : element.attrs.find(({ name }) => WRAPPER_ATTRIBUTES.includes(name))?.name;
    const isOurs = wrapper !== undefined || Boolean(ATTRIBUTES_BY_ELEMENT[localName]?.length);
    const isUnclosed = !element.sourceCodeLocation?.endTag;

    if (isOurs && isUnclosed) {
      const isInParagraph = element.parentNode?.nodeName === "p";
      report(isInParagraph ? say.inParagraph(localName) : say.unclosed(localName));
    } else if (wrapper && !hasCode) {
      report(say.noCode(wrapper));
    } else if (OPAQUE.includes(localName) && isUnclosed) {
      report(say.hidesRest(`<${localName}>`));
    }
  }
}
