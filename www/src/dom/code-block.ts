// Reads a host page's code block as the reader sees it, in the markup of any highlighter. It uses only elements and
// their classes, because a block inside a lab is not rendered and so has no computed styles.
//
// `linesOf` first splits the markup into lines of pieces, which are parts of text nodes. Line numbers are then dropped.
// In a diff, the removed text is dropped too. A block's "frame" is the markup around its `<pre>`.

/** What highlighters put around a `<pre>`, for a caption, a copy button or a column of line numbers. */
const FRAME =
  'div.highlight, figure.highlight, table.highlighttable, .expressive-code, .code-toolbar, .theme-code-block, div[class^="language-"]:has(> .copy)';
/** `language-sh`, Sphinx's `highlight-sh`, and Hexo's `highlight sh`. */
const LANGUAGE_CLASS = /(?:^|\s)(?:lang|language|highlight)-([\w-]+)|^highlight ([\w-]+)$/i;
const LINE_NUMBER = /^\s*\d+\s*$/;
/**
 * Shiki's `diff remove`, Expressive Code's `del`, Pygments' `gd`, and the usual classes of Docusaurus' magic comments.
 */
const REMOVED_CLASS = /(?:^|[\s_-])(?:gd|del|deleted|deletion|removed?)(?:$|[\s_-])/;
/** Prism's `diff-java` also names the language of the lines. */
const DIFF_LANGUAGE = /^(?:u?diff|patch)(?:$|-)/;
const DIFF_HEADER = /^(?:@@|\+\+\+ |diff -|index \w+\.\.|\\ No newline)/;

/** The part of a text node that is in one line. */
interface Piece {
  text: string;
  isRemoved: boolean;
}

export class CodeBlock {
  /** The element with the text. */
  readonly code: HTMLElement;
  /** The outermost element that belongs to the block. */
  readonly frame: Element;
  readonly pre: HTMLElement;

  constructor(pre: HTMLElement) {
    this.pre = pre;
    this.code = pre.querySelector("code") ?? pre;
    this.frame = outerFrame(pre);
  }

  /** The blocks that have text. That excludes a `<pre>` with only line numbers. */
  static inside(parent: ParentNode): CodeBlock[] {
    const blocks = [...parent.querySelectorAll("pre")].map((pre) => new CodeBlock(pre));
    return blocks.filter(({ text }) => text.trim() !== "");
  }

  /** The block's language in lower case, or undefined if the markup names none. */
  get language(): string | undefined {
    return this.#label?.replace(/^diff-/, "");
  }

  /** The language as the markup names it, such as `diff-java`. The innermost element that names one decides. */
  get #label(): string | undefined {
    for (const element of [this.code, this.pre, this.frame, this.frame.parentElement]) {
      const [, prefixed, bare] = LANGUAGE_CLASS.exec(element?.getAttribute("class") ?? "") ?? [];
      const named = element?.getAttribute("data-language") ?? prefixed ?? bare;
      if (named) return named.toLowerCase();
    }
    return undefined;
  }

  /** Whether this block is the hidden set-up of the next one. */
  get isSetup(): boolean {
    return this.code.closest("[data-step-setup]") !== null;
  }

  /** The block's text. For a diff, that is the text after the change. */
  get text(): string {
    const lines = withoutNumbers(linesOf(this.code));
    const shown = dedent(lines.map(textOf).join("\n"));

    // A diff marks what it removes with a leading `-`, with a class (as Expressive Code does), or with both:
    //
    // - If the signs mark every removal, the text is applied as a unified diff.
    // - Otherwise the pieces that a class marks are dropped. A block that is no diff has none, and stays as it is.
    const removedByClass = lines.filter((line) => line.some(({ text, isRemoved }) => isRemoved && text));
    const signsMarkEveryRemoval = removedByClass.every((line) => textOf(line).startsWith("-"));
    if (signsMarkEveryRemoval && isUnifiedDiff(shown, this.#label)) return applyDiff(shown);
    return dedent(lines.flatMap(withoutRemoved).join("\n"));
  }
}

const textOf = (line: Piece[]): string => line.map(({ text }) => text).join("");

/** Removes the line numbers, if every line begins with its number. The last line may be empty instead. */
function withoutNumbers(lines: Piece[][]): Piece[][] {
  const firstPieces = lines.map((line) => line.find(({ text }) => text));
  const firstNumber = Number(firstPieces[0]?.text);
  const isNumbered = firstPieces.every((piece, index) => {
    if (!piece) return index === lines.length - 1;
    return LINE_NUMBER.test(piece.text) && Number(piece.text) === firstNumber + index;
  });

  return isNumbered ? lines.map((line, index) => line.filter((piece) => piece !== firstPieces[index])) : lines;
}

/**
 * A line's text without its removed pieces. A wholly removed line gives no entry, because a blank line would end a
 * continued command or be sent as a record.
 */
function withoutRemoved(line: Piece[]): string[] {
  const kept = textOf(line.filter(({ isRemoved }) => !isRemoved));
  return kept.trim() === "" && line.some(({ isRemoved }) => isRemoved) ? [] : [kept];
}

/** Whether a block is a unified diff. `label` is its language, which some highlighters do not name. */
export function isUnifiedDiff(text: string, label: string | undefined): boolean {
  // A line that begins with an option, such as `--topic`, is not a removed line.
  const hasChangedLine = /^(?!--\w)[-+]/m.test(text);
  if (!hasChangedLine) return false;

  if (label) return DIFF_LANGUAGE.test(label);
  return text.split("\n").every((line) => /^([-+ ]|$)/.test(line) || DIFF_HEADER.test(line));
}

export const isKeptByDiff = (line: string): boolean => !line.startsWith("-") && !DIFF_HEADER.test(line);

export function applyDiff(diff: string): string {
  const kept = diff.split("\n").filter(isKeptByDiff);
  return dedent(kept.map((line) => line.replace(/^[+ ]/, "")).join("\n"));
}

function outerFrame(element: Element): Element {
  const frame = element.parentElement?.closest(FRAME);
  return frame ? outerFrame(frame) : element;
}

/** Whether a line ends with this node: a `<br>`, a table's row, a list item, or a `<div>` directly inside `code`. */
function endsLine(node: Node, code: Element): boolean {
  return /^(BR|TR|LI)$/.test(node.nodeName) || (node.nodeName === "DIV" && node.parentNode === code);
}

/** Splits code into lines. A line ends at a newline, or at the end of a node for which `endsLine` holds. */
function linesOf(code: Element): Piece[][] {
  const lines: Piece[][] = [[]];
  const beginLine = (): void => void lines.push([]);
  const append = (piece: Piece): void => void lines.at(-1)?.push(piece);

  const visit = (node: Node, parent: { isRemoved: boolean }): void => {
    const lineCountBefore = lines.length;
    const beginsRemoval = node !== code && node instanceof HTMLElement && marksRemoval(node.localName, node.className);
    const isRemoved = parent.isRemoved || beginsRemoval;
    // An empty piece records the removal even if the line has no text.
    if (beginsRemoval) append({ text: "", isRemoved });

    if (node instanceof Text) {
      for (const [index, text] of node.data.split("\n").entries()) {
        if (index > 0) beginLine();
        if (text) append({ text, isRemoved });
      }
    }
    node.childNodes.forEach((child) => visit(child, { isRemoved }));

    // An element that already contains a line break does not add another.
    const containsLineBreak = lines.length > lineCountBefore;
    if (endsLine(node, code) && !containsLineBreak) beginLine();
  };

  visit(code, { isRemoved: false });
  return lines;
}

/** Whether an element with this tag name and `class` attribute holds text that a diff removes. */
export const marksRemoval = (tagName: string, classes: string): boolean =>
  /^(del|s)$/.test(tagName) || REMOVED_CLASS.test(classes);

/** Removes the indentation that a text has from the HTML around it. */
export function dedent(text: string): string {
  const lines = text.replace(/^\r?\n/, "").split("\n");
  const indents = lines.map((line) => line.search(/\S/)).filter((indent) => indent >= 0);
  const common = indents.reduce((a, b) => Math.min(a, b), Infinity);
  return lines.map((line) => line.slice(common)).join("\n");
}
