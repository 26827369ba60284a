// Extracts the code blocks of the book's Markdown.
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../../www/scripts/root.mjs";

export interface Sample {
  page: string;
  /** The language of the code block, such as `java` or `sh`. */
  kind: string;
  code: string;
}

/** In the book's order, without the shell comments, which are translated. */
export function samples(language: "en" | "zh"): Sample[] {
  const read = (page: string): string => readFileSync(join(root, "book", language, "src", `${page}.md`), "utf8");
  const pages = Array.from(read("SUMMARY").matchAll(/\]\((.+)\.md\)/g), ([, page = ""]) => page);
  return pages.flatMap((page) =>
    Array.from(read(page).matchAll(/^```(\w*).*?\n(.*?)^```$/gms), ([, kind = "", code = ""]) => ({
      page,
      kind,
      code: code.replaceAll(/ +# .*/g, ""),
    })),
  );
}
