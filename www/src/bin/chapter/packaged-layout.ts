// What an author's pages take from the package's copy of the site: the layout's styles and script, and the words of
// the search.

import { readPackagedSite } from "../../report/packaged-site.js";
import { LAYOUT_FILES } from "../../site/book/chapter-files.js";
import type { SearchDocument, SearchIndex } from "../../site/search.js";

/** Every index of the site has the same ignored words and synonyms, in both languages. */
const SITE_INDEX = "experiments/search-en.json";

const readText = async (path: string): Promise<string> => new TextDecoder().decode(await readPackagedSite(path));

/** The layout's styles and script as elements. A page has them inside it, so that it needs no other file. */
export async function layoutElements(): Promise<string> {
  const styles = await readText(LAYOUT_FILES.stylesheet);
  const script = await readText(LAYOUT_FILES.script);
  return `<style>${styles}</style>\n<script type="module">${script}</script>`;
}

/** The text of the script that has a folder's search index. */
export async function searchScript(documents: SearchDocument[]): Promise<string> {
  const { ignored, synonyms } = JSON.parse(await readText(SITE_INDEX)) as SearchIndex;
  const index: SearchIndex = { ignored, synonyms, documents };
  return `globalThis.steplogSearch = ${JSON.stringify(index)};\n`;
}
