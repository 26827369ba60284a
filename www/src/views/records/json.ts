// Indents JSON. Parsing and printing it would round large numbers, reorder keys and drop repeated ones.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
const INDENT = "  ";
/** Deeper levels would only push the text out of view. */
const DEPTH_MAX = 20;

/** Any other text stays as it is. */
export function indentJson(text: string): string {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const line = (change: number): string => `\n${INDENT.repeat(Math.min(DEPTH_MAX, (depth += change)))}`;
  const tokens = (text.match(TOKEN) ?? []).map((token) => {
    if (token === "{" || token === "[") return token + line(1);
    if (token === "}" || token === "]") return line(-1) + token;
    return token === "," ? token + line(0) : token === ":" ? ": " : token;
  });
  return tokens.join("");
}
