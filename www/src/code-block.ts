// Reads a host page's code block as the reader sees it, in the markup of any highlighter.
// It goes by structure, because a lab's children are not rendered and so have no computed styles.

/** What highlighters put around a `<pre>`, for a caption, a copy button or a column of line numbers. */
const FRAME =
  'div.highlight, figure.highlight, table.highlighttable, .expressive-code, .code-toolbar, div[class^="language-"]:has(> .copy)';
/** `language-sh`, Sphinx's `highlight-sh`, and Hexo's `highlight sh`. */
const LANGUAGE_CLASS = /(?:^|\s)(?:lang|language|highlight)-([\w-]+)|^highlight ([\w-]+)$/i;
const LINE_NUMBER = /^\s*\d+\s*$/;

export class CodeBlock {
  /** The element with the text. */
  readonly code: HTMLElement;
  /** The outermost element that belongs to the block. */
  readonly frame: Element;
  readonly #pre: HTMLElement;

  constructor(pre: HTMLElement) {
    this.#pre = pre;
    this.code = pre.querySelector("code") ?? pre;
    this.frame = outerFrame(pre);
  }

  /** The blocks that have text. A `<pre>` with only line numbers has none. */
  static inside(parent: ParentNode): CodeBlock[] {
    const blocks = [...parent.querySelectorAll("pre")].map((pre) => new CodeBlock(pre));
    return blocks.filter(({ text }) => text.trim() !== "");
  }

  /** In lower case. Undefined if the markup names none. */
  get language(): string | undefined {
    for (const element of [this.code, this.#pre, this.frame, this.frame.parentElement]) {
      const [, prefixed, bare] = LANGUAGE_CLASS.exec(element?.getAttribute("class") ?? "") ?? [];
      const named = element?.getAttribute("data-language") ?? prefixed ?? bare;
      if (named) return named.toLowerCase();
    }
    return undefined;
  }

  /** Whether it is the hidden set-up of the next Java block. */
  get isSetup(): boolean {
    return this.code.closest("[data-step-setup]") !== null;
  }

  get text(): string {
    const lines = linesOf(this.code);
    const first = Number(lines[0]?.[0]);
    const isNumbered = lines.every(([piece], index) =>
      piece === undefined ? index === lines.length - 1 : LINE_NUMBER.test(piece) && Number(piece) === first + index,
    );
    return dedent(lines.map((pieces) => pieces.slice(isNumbered ? 1 : 0).join("")).join("\n"));
  }
}

function outerFrame(element: Element): Element {
  const frame = element.parentElement?.closest(FRAME);
  return frame ? outerFrame(frame) : element;
}

/** The text nodes of each line. A line ends at a newline, a `<br>`, or the end of a row or of a top-level `<div>`. */
function linesOf(code: Element): string[][] {
  const lines: string[][] = [[]];
  const visit = (node: Node): void => {
    const count = lines.length;
    if (node instanceof Text)
      for (const [index, piece] of node.data.split("\n").entries()) {
        if (index > 0) lines.push([]);
        if (piece) lines.at(-1)?.push(piece);
      }
    node.childNodes.forEach(visit);
    const endsLine = /^(BR|TR|LI)$/.test(node.nodeName) || (node.nodeName === "DIV" && node.parentNode === code);
    if (endsLine && lines.length === count) lines.push([]);
  };
  visit(code);
  return lines;
}

/** Removes the indentation that a text has from the HTML around it. */
export function dedent(text: string): string {
  const lines = text.replace(/^\r?\n/, "").split("\n");
  const indents = lines.map((line) => line.search(/\S/)).filter((indent) => indent >= 0);
  const common = indents.reduce((a, b) => Math.min(a, b), Infinity);
  return lines.map((line) => line.slice(common)).join("\n");
}
