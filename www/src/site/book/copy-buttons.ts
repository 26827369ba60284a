// A button on each code block that copies it, for the console or a terminal.

import { copyText } from "../../dom/clipboard.js";
import { bookMessages } from "../../messages/book.js";
import type { Language } from "../../messages/language.js";

const CONFIRMATION_MS = 1500;

export function addCopyButtons(language: Language): void {
  const text = bookMessages[language];
  for (const block of document.querySelectorAll(":is(main, .text, details, step-command) > pre")) {
    const button = Object.assign(document.createElement("button"), { textContent: text.copy });
    button.addEventListener("click", async () => {
      // The reader may have edited the block. A terminal session in the manual lists its commands without their output.
      const code = block.querySelector("code");
      if (await copyText(code?.dataset.commands ?? code?.textContent.trimEnd() ?? "", block))
        button.textContent = text.copied;
      setTimeout(() => (button.textContent = text.copy), CONFIRMATION_MS);
    });
    block.append(button);
  }
}
