import type { Language } from "./messages/language.js";

/** For code that does not know the reader's language. Its `message` is the English text. */
export class LocalizedError extends Error {
  readonly text: (language: Language) => string;

  constructor(text: (language: Language) => string, options?: ErrorOptions) {
    super(text("en"), options);
    this.text = text;
  }
}

/** The text of anything that was thrown. */
export function messageOf(error: unknown, language: Language = "en"): string {
  if (error instanceof LocalizedError) return error.text(language);
  return error instanceof Error ? error.message : String(error);
}
