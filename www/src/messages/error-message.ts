// Errors that have a text in each language, and the text of anything that was thrown.

import type { Language } from "./language.js";

type Texts = Record<Language, string>;

/** An error for code that does not know the reader's language. As with the engine's errors, `message` is in English. */
export class LocalizedError extends Error {
  readonly texts: Texts;

  constructor(text: (language: Language) => string, options?: ErrorOptions) {
    super(text("en"), options);
    this.texts = { en: this.message, zh: text("zh") };
  }
}

export const inBoth = (text: (language: Language) => string): Texts => ({ en: text("en"), zh: text("zh") });

const isTexts = (value: unknown): value is Texts =>
  typeof value === "object" && value !== null && "en" in value && "zh" in value;

/** The texts of anything that was thrown, or of a message from the engine. */
export function textsOf(error: unknown): Texts {
  const texts = error instanceof Error && "texts" in error ? error.texts : error;
  if (isTexts(texts)) return texts;
  const text = error instanceof Error ? error.message : String(error);
  return { en: text, zh: text };
}

export const messageOf = (error: unknown, language: Language = "en"): string => textsOf(error)[language];
