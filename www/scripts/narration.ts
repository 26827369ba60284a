// The sentences of a lesson's steps for every knob value, or the task of a challenge or exercise, as plain text. They
// are read from the experiment's file, not from a run.
import { parse } from "smol-toml";

import { renderMarkup } from "../src/basics/markup.js";
import type { Language } from "../src/messages/language.js";

/** Every text of a language below `value`. A text that depends on a knob is one table deeper. */
function texts(value: unknown, language: Language): string[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    key === language && typeof inner === "string" ? [inner] : texts(inner, language),
  );
}

/** Removes the markup. Each `{expression}` becomes an ellipsis, because only a run has its value. */
function plain(text: string): string {
  // A doubled brace stands for a literal one.
  const filled = text.replace(/\{\{|\}\}|\{[^}]*\}/g, (part) => (part === "{{" || part === "}}" ? part.slice(1) : "…"));
  return renderMarkup<string>(filled, { bold: (parts) => parts.join(""), code: (code) => code }).join("");
}

export function narration(source: string): Record<Language, string[]> {
  const { step, challenge, exercise } = parse(source, { integersAsBigInt: "asNeeded" }) as {
    step?: { text?: unknown; question?: { text?: unknown } }[];
    challenge?: { task?: unknown };
    exercise?: { task?: unknown };
  };

  // Hints and explanations would give the solution away.
  const parts = [
    ...(step ?? []).flatMap(({ text, question }) => [text, question?.text]),
    challenge?.task,
    exercise?.task,
  ];

  const sentences = (language: Language): string[] => [...new Set(texts(parts, language).map(plain))];
  return { en: sentences("en"), zh: sentences("zh") };
}
