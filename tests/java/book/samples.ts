// Extracts the code blocks of the book's Markdown.
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../../www/scripts/root.mjs";

export interface Sample {
  page: string;
  /** The language of the code block, such as `java` or `sh`. */
  kind: string;
  code: string;
  /** The id of the lab that its Run button names. */
  lab: string | undefined;
  /** The Java that the page hides before it. */
  setup: string;
}

/** A block, after the start of its <step-command> and its hidden set-up, if it has them. */
const BLOCK =
  /^(?:<step-command for="([^"]+)".*>\s+)?(?:<div data-step-setup hidden>\s+```java\n([^]*?)^```\s+<\/div>\s+)?```(\w*).*\n([^]*?)^```$/gm;

/** Without the shell comments, which are translated. */
const samplesIn = (page: string, markdown: string): Sample[] =>
  Array.from(markdown.matchAll(BLOCK), ([, lab, setup = "", kind = "", code = ""]) => ({
    page,
    kind,
    code: code.replaceAll(/ +# .*/g, ""),
    lab,
    setup,
  }));

/** A listing that begins with settings has an empty line after the statements that prepare its clients. */
export function splitListing(code: string): { preparation: string; body: string } {
  const preparation = /^props\.put(.+\n)+\n/.exec(code)?.[0] ?? "";
  return { preparation, body: code.slice(preparation.length) };
}

/** In the book's order. */
export function samples(language: "en" | "zh"): Sample[] {
  const read = (page: string): string => readFileSync(join(root, "book", language, "src", `${page}.md`), "utf8");
  const pages = Array.from(read("SUMMARY").matchAll(/\]\((.+)\.md\)/g), ([, page = ""]) => page);
  return pages.flatMap((page) => samplesIn(page, read(page)));
}
