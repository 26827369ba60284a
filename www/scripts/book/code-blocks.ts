// Highlights the syntax of the code blocks in a page that mdBook has rendered.
import { highlighted } from "../../src/site/highlight-code.js";
import { textContent } from "./html.js";

/** Captures a block's opening tags, its language and its content. */
const CODE_BLOCK = /(<pre><code class="language-(\w+)[^"]*">)(.*?)(?=<\/code>)/gs;

export function highlightBlocks(page: string): string {
  return page.replace(
    CODE_BLOCK,
    (_, start: string, language: string, content: string) => start + highlighted(textContent(content), language),
  );
}
