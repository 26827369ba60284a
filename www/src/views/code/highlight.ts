// Syntax coloring for Java.

import { html, type TemplateResult } from "lit";

const KEYWORDS =
  "abstract boolean break byte case catch char class continue default do double else enum extends false final finally " +
  "float for if implements import instanceof int interface long new null package private protected public return short " +
  "static super switch synchronized this throw throws true try var void volatile while";

/** The name of the group that matches is the token's CSS class. */
const TOKEN = new RegExp(
  [
    String.raw`(?<comment>//.*|/\*[^]*?(?:\*/|$))`,
    String.raw`(?<string>"""[^]*?(?:"""|$)|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])')`,
    String.raw`(?<number>\b\d[\d_]*L?\b)`,
    String.raw`(?<keyword>\b(?:${KEYWORDS.replaceAll(" ", "|")})\b)`,
  ].join("|"),
  "g",
);

type Part = TemplateResult | string;

/**
 * Highlights a program, and returns the parts of each line. All lines are scanned together, because a comment or a text
 * block can span several.
 */
export function highlight(lines: string[]): Part[][] {
  const text = lines.join("\n");
  const parts: Part[][] = [[]];
  // Appends a piece of text to the last line, and begins a new line at each line break in it.
  const add = (piece: string, draw: (line: string) => Part[]): void => {
    for (const [index, line] of piece.split("\n").entries()) {
      if (index > 0) parts.push([]);
      parts.at(-1)?.push(...draw(line));
    }
  };

  let end = 0;
  for (const match of text.matchAll(TOKEN)) {
    const [kind = ""] = Object.entries(match.groups ?? {}).find(([, token]) => token !== undefined) ?? [];
    add(text.slice(end, match.index), breakable);
    add(match[0], (token) => [html`<span class=${kind}>${token}</span>`]);
    end = match.index + match[0].length;
  }

  add(text.slice(end), breakable);
  return parts;
}

/** Lets a long line wrap after an opening parenthesis or between chained calls, instead of inside a name. */
function breakable(code: string): Part[] {
  // A line break is inserted as a separator after each such parenthesis. `code` has none of its own.
  const pieces = code.replace(/\((?!\))|\)(?=\.)/g, "$&\n").split("\n");
  return pieces.flatMap((piece, index) => (index === 0 ? [piece] : [html`<wbr />`, piece]));
}
