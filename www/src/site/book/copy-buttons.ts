// A button on each code block that copies it, for the console or a terminal.

import { copyText } from "../../dom/clipboard.js";
import { bookMessages } from "../../messages/book.js";
import type { Language } from "../../messages/language.js";

const CONFIRMATION_MS = 1500;
const BLOCKS = "main pre:has(> code):not(step-lab pre)";

/** The block's text as the reader may have edited it, without the lines that are marked as removed. */
function copiedText(block: Element): string {
  const code = block.querySelector("code")?.cloneNode(true) as HTMLElement;
  for (const removed of code.querySelectorAll("del")) removed.remove();
  // A terminal session in the manual lists its commands without their output.
  return code.dataset.commands ?? code.textContent.trimEnd();
}

export function addCopyButtons(language: Language): void {
  const text = bookMessages[language];
  for (const block of document.querySelectorAll(BLOCKS)) {
    const button = Object.assign(document.createElement("button"), { textContent: text.copy });
    button.addEventListener("click", async () => {
      if (await copyText(copiedText(block), block)) button.textContent = text.copied;
      setTimeout(() => (button.textContent = text.copy), CONFIRMATION_MS);
    });
    block.append(button);
  }
}
