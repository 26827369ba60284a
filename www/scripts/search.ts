// Writes the book's search index, one per language, and Pagefind's scripts. book/theme/head.hbs loads them on demand.
import { join } from "node:path";
import * as pagefind from "pagefind";

/** `site` is the built site, with the book in its `book` directory. */
export async function indexBook(site: string): Promise<void> {
  const book = join(site, "book");
  try {
    const { index, errors } = await pagefind.createIndex({
      rootSelector: "main",
      excludeSelectors: [".languages", "step-lab"],
    });
    if (index) {
      // The pattern leaves out 404.html, and the pages of single experiments: they are so short that they would rank above
      // the chapters. The list of experiments has their titles.
      errors.push(...(await index.addDirectory({ path: book, glob: "*/[a-z]*.html" })).errors);
      errors.push(...(await index.writeFiles({ outputPath: join(book, "pagefind") })).errors);
    }
    if (errors.length > 0) throw new Error(`Cannot index the book: ${errors.join("; ")}`);
  } finally {
    await pagefind.close();
  }
}
