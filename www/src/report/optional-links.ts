// Removes links that would be dead in a partial copy of the site. Such an element has a marker as its first attribute.

/**
 * Removes the elements that have this marker. `data-book` marks links to the book, which the npm package lacks.
 * `data-beside` marks links to other files of the site, which a single HTML file lacks.
 */
export const withoutLinks = (page: string, marker: "book" | "beside"): string =>
  page.replace(new RegExp(String.raw`\s*<(\w+)\s+data-${marker}[\s>].*?</\1\s*>`, "gs"), "");
