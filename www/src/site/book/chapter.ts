// The script of the pages that `steplog html` and `steplog lab` make from an author's Markdown.

import type { SearchIndex } from "../search.js";
import { SEARCH_SCRIPT } from "./chapter-files.js";
import { startLayout } from "./layout.js";

declare global {
  var steplogSearch: SearchIndex;
}

function loadIndex(directory: URL): Promise<SearchIndex> {
  return new Promise((resolve, reject) => {
    const script = document.createElement("script");
    script.src = new URL(SEARCH_SCRIPT, directory).href;
    script.addEventListener("load", () => resolve(globalThis.steplogSearch));
    script.addEventListener("error", reject);
    document.head.append(script);
  });
}

startLayout(loadIndex);
