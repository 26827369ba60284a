// A run as Markdown: each step's caption and image, and a link to the live lab.

import { renderMarkup } from "../basics/markup.js";
import type { ExportMessages } from "../messages/export.js";
import type { Step } from "./subject.js";

interface Document {
  title: string;
  /** Each knob with its value, such as `acks: all`. */
  choices: string[];
  steps: (Step & { image: string })[];
  url: string;
}

export function toMarkdown({ title, choices, steps, url }: Document, text: ExportMessages): string {
  const blocks = steps.flatMap(({ text: caption, question, image }, index) => [
    `**${index + 1}/${steps.length}** ${inline(caption)}`,
    `![${text.imageOfStep(index + 1)}](${destination(encodeURIComponent(image))})`,
    question ? `> ${inline(question.text)} ${escape(question.choices.join(" / "))}` : "",
  ]);

  const answers = steps.map(({ question }) =>
    question?.answer === undefined ? "" : `> ${inline(question.text)} ${escape(text.answer(question.answer))}`,
  );

  const link = url ? `[${text.openLive}](${destination(url)})` : "";
  const all = [
    `## ${escape(title)}`,
    choices.map((choice) => `- ${escape(choice)}`).join("\n"),
    ...blocks,
    ...answers,
    link,
  ];
  return `${all.filter(Boolean).join("\n\n")}\n`;
}

/** Percent-encodes the characters that would end or break the destination of a Markdown link. */
const destination = (url: string): string => url.replace(/[()<> \\]/g, (c) => `%${c.charCodeAt(0).toString(16)}`);

/** Puts a text on one line, and escapes what Markdown would interpret. An underscore inside a word needs no escape. */
function escape(text: string): string {
  return text.replace(/\s+/g, " ").replace(/[\\`*[\]<>&#|~$]|(?<![a-z\d])_|_(?![a-z\d])/gi, "\\$&");
}

/** Parts that are Markdown already. */
interface Written {
  markdown: string;
}

/** Converts the markup of a narration to Markdown. */
function inline(markup: string): string {
  const join = (parts: (Written | string)[]): string =>
    parts.map((part) => (typeof part === "string" ? escape(part) : part.markdown)).join("");
  return join(
    renderMarkup<Written>(markup, {
      bold(parts) {
        const inner = join(parts);
        // CommonMark does not read `**` as bold if it stands between punctuation and a letter, as in `**(a)**b`.
        // Chinese has no spaces that would prevent this, so such a text gets `<b>` instead.
        const hasAlphanumericEnds = /^[\p{L}\p{N}](.*[\p{L}\p{N}])?$/u.test(inner);
        return { markdown: hasAlphanumericEnds ? `**${inner}**` : `<b>${inner}</b>` };
      },
      code: (code) => ({
        markdown: code.includes("`") ? `<code>${escape(code)}</code>` : `\`${code.replace(/\s+/g, " ")}\``,
      }),
    }),
  );
}
