import { highlighted } from "../../src/site/highlight-code.js";
import { textContent } from "./html.js";

export function highlightBlocks(page: string): string {
  const block = /(<pre><code class="language-(\w+)[^"]*">)(.*?)(?=<\/code>)/gs;
  return page.replace(
    block,
    (_, start: string, language: string, content: string) => start + highlighted(textContent(content), language),
  );
}
