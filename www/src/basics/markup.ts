// The markup of a narration's text: `**bold**` and `` `code` ``. A backslash escapes the next character.

interface Styles<T> {
  bold(parts: (T | string)[]): T;
  code(text: string): T;
}

const BOLD = /\*\*(?:\\.|[^\\])+?\*\*/;
const CODE = /`(?:\\.|[^\\`])+`/;
const PLAIN = /(?:\\.|[^\\*`])+/;
/** The final `.` matches a stray asterisk, backtick or backslash. */
const TOKEN = new RegExp(`${BOLD.source}|${CODE.source}|${PLAIN.source}|.`, "gs");

const unescape = (part: string): string => part.replace(/\\(.)/gs, "$1");

/** Splits a text into its parts. Bold text and code are rendered by `styles`, and all else stays a string. */
export function renderMarkup<T>(text: string, styles: Styles<T>): (T | string)[] {
  const parts = text.match(TOKEN) ?? [];
  return parts.map((part) => {
    if (part.startsWith("**")) return styles.bold(renderMarkup(part.slice(2, -2), styles));
    if (part.length > 1 && part.startsWith("`")) return styles.code(unescape(part.slice(1, -1)));
    return unescape(part);
  });
}
