// The files that an author's pages use. The site's build, the npm command and the pages' script agree on these names.

/** The layout's script and stylesheet in the site. Each page that `html` or `lab` makes has a copy of both. */
export const LAYOUT_FILES = { script: "chapter-layout.js", stylesheet: "chapter-layout.css" };

/**
 * A folder's search index, beside its first page. It is a script that sets `globalThis.steplogSearch`, because a page
 * that is opened from file:// cannot fetch a file.
 */
export const SEARCH_SCRIPT = "steplog-search.js";
