// Indents JSON token by token. `JSON.parse` and `JSON.stringify` would round large numbers, reorder keys and drop
// repeated ones.

/** Matches a string, an empty object or array, a punctuation mark, or any other value. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
const INDENT = "  ";
/** Deeper levels would only push the text out of view. */
const DEPTH_MAX = 20;

/** Indents a text if it is JSON. Any other text stays as it is. */
export function indentJson(text: string): string {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }

  let depth = 0;
  const newLine = (depthChange: number): string => {
    depth += depthChange;
    return `\n${INDENT.repeat(Math.min(DEPTH_MAX, depth))}`;
  };

  const tokens = (text.match(TOKEN) ?? []).map((token) => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    if (token === ",") return token + newLine(0);
    return token === ":" ? ": " : token;
  });
  return tokens.join("");
}
