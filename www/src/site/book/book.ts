// The script of the book and the manual. Their pages can be read without it, and step-lab.js does not wait for it.

import { bookMessages } from "../../messages/book.js";
import { languageOf } from "../../messages/language.js";
import { prefetchPlayground } from "../prefetch-playground.js";
import { trackProgress } from "../progress.js";
import type { SearchIndex } from "../search.js";
import { addLabsWhenOpened, showNearbyPictures } from "./labs.js";
import { startLayout } from "./layout.js";
import { printResults } from "./printed-labs.js";

const text = bookMessages[languageOf(document.documentElement)];

showNearbyPictures();
addLabsWhenOpened();
printResults();
prefetchPlayground(async (link) => (await import("../prepare-playground.js")).preparePlayground(link));
startLayout(async (directory) => (await (await fetch(new URL("search.json", directory))).json()) as SearchIndex);

trackProgress((finished) => {
  for (const link of document.querySelectorAll<HTMLElement>("a[data-lesson]"))
    if (finished.includes(link.dataset["lesson"] ?? "")) link.dataset["finished"] = text.finished;
});

// Drawing the page does not need it, so it is not part of this script.
void import("./other-language.js");
