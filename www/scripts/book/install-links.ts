// Says how to get steplog wherever the book shows one of its commands.
import { posix } from "node:path";

import { textContent } from "../../src/bin/layout/plain-text.js";
import { installMessages, installPage } from "../../src/messages/install.js";
import type { Language } from "../../src/messages/language.js";

const COMMAND = /^(\$ )?(npx )?steplog [a-z]/m;
const LAB_OR_CODE = /<step-lab\b.*?<\/step-lab>|<pre>.*?<\/pre>|<code>.*?<\/code>/gs;

/**
 * Adds the link after the first command in a page's text. It also adds it to each lab whose fallback content, which is
 * shown without script, has a command.
 */
export function withInstallLinks(page: string, url: string, language: Language): string {
  const target = posix.relative(posix.dirname(`book/${language}/${url}`), installPage(language));
  const link = `<a href="${target}">${installMessages[language].link}</a>`;
  const inline = language === "zh" ? `（${link}）` : ` (${link})`;

  let hasLink = false;
  return page.replace(LAB_OR_CODE, (part) => {
    if (part.startsWith("<step-lab")) return part.replace(/<code>steplog .*?<\/code>/, (code) => code + inline);
    if (hasLink || !COMMAND.test(textContent(part))) return part;
    hasLink = true;
    return part + (part.startsWith("<pre>") ? `\n<p>${link}</p>` : inline);
  });
}
