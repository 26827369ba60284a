// A button on each code block that copies it, for the console or a terminal.

import { copyText } from "../../dom/clipboard.js";
import { bookMessages } from "../../messages/book.js";
import type { Language } from "../../messages/language.js";

const CONFIRMATION_MS = 1500;
/** What follows a prompt, with its continued lines. */
const COMMANDS = /^\$ ((?:.*\\\n)*.*)/gm;

/** Of a terminal session, only the commands. */
function textToCopy(code: Element | null): string {
  const text = code?.textContent.trimEnd() ?? "";
  if (!code?.matches(".language-console")) return text;
  return Array.from(text.matchAll(COMMANDS), ([, command]) => command).join("\n");
}

export function addCopyButtons(language: Language): void {
  const text = bookMessages[language];
  for (const block of document.querySelectorAll(":is(main, .text, details, step-command) > pre")) {
    const button = Object.assign(document.createElement("button"), { textContent: text.copy });
    button.addEventListener("click", async () => {
      // The reader may have edited the block.
      const code = textToCopy(block.querySelector("code"));
      if (await copyText(code, block)) button.textContent = text.copied;
      setTimeout(() => (button.textContent = text.copy), CONFIRMATION_MS);
    });
    block.append(button);
  }
}
