// Extracts the text from HTML that has been rendered from Markdown.

/** The entities that parse5 and `escape` write. */
const ENTITIES: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', nbsp: "\u00a0", "#39": "'" };

/** The characters of some HTML, without its tags. */
export const textContent = (html: string): string =>
  html.replace(/<[^>]*>/g, "").replace(/&([#\w]+);/g, (entity, name: string) => ENTITIES[name] ?? entity);

/** The text as one line, with a space between table cells. */
export const plainText = (html: string): string =>
  textContent(html.replace(/<\/t[dh]>|<br>/g, " "))
    .replace(/\s+/g, " ")
    .trim();
