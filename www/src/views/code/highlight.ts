// Syntax coloring for one line of generated Java. The generator emits no token that spans lines.

import { html, type TemplateResult } from "lit";

const KEYWORDS =
  "boolean break byte case catch class continue default do double else false final finally for if import instanceof int " +
  "long new null private public return static switch throw throws true try var void while";

/** The name of the group that matches is the token's CSS class. */
const TOKEN = new RegExp(
  [
    String.raw`(?<comment>//.*|/\*.*?\*/)`,
    String.raw`(?<string>"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])')`,
    String.raw`(?<number>\b\d[\d_]*L?\b)`,
    String.raw`(?<keyword>\b(?:${KEYWORDS.replaceAll(" ", "|")})\b)`,
  ].join("|"),
  "g",
);

export function highlight(line: string): (TemplateResult | string)[] {
  const parts: (TemplateResult | string)[] = [];
  let end = 0;
  for (const match of line.matchAll(TOKEN)) {
    const [kind] = Object.entries(match.groups ?? {}).find(([, text]) => text !== undefined) ?? [];
    parts.push(...breakable(line.slice(end, match.index)), html`<span class=${kind ?? ""}>${match[0]}</span>`);
    end = match.index + match[0].length;
  }
  return [...parts, ...breakable(line.slice(end))];
}

/** Lets a long line wrap after an opening parenthesis or between chained calls, instead of inside a name. */
function breakable(code: string): (TemplateResult | string)[] {
  const pieces = code.replace(/\((?!\))|\)(?=\.)/g, "$&\n").split("\n");
  return pieces.flatMap((piece, index) => (index === 0 ? [piece] : [html`<wbr />`, piece]));
}
