// Phrases and types shared by the tables that describe events: captions, the sequence diagram, "why" and faults.

import type { RecordSpan } from "../../pkg/steplog.js";
import { duration } from "../basics/format.js";
import type { Language } from "./language.js";

export const offsets: Record<Language, (first: number | undefined, last: number | undefined) => string> = {
  en: (first, last) => (first === last ? `offset ${first}` : `offsets ${first}–${last}`),
  zh: (first, last) => (first === last ? `位移 ${first}` : `位移 ${first}–${last}`),
};

export function durationOf(ms = 0): string {
  return duration(ms * 1e3);
}

export const rangeOffsets = ({ first, last }: RecordSpan, language: Language): string => offsets[language](first, last);

/** A text for each variant of an event, from its fields and a context. The texts of faults are in faults.ts. */
export type TextsByType<Event extends { type: string }, Context> = {
  [Variant in Event as Exclude<Variant["type"], "fault">]: (facts: Context & Variant) => string;
};

export function textOf<Event extends { type: string }, Context>(
  texts: TextsByType<Event, Context>,
  event: Event,
  context: Context,
): string {
  // TypeScript cannot relate the type of an event to the parameter of its text.
  const text = (texts as unknown as Record<string, (facts: Context & Event) => string>)[event.type];
  return text?.({ ...context, ...event }) ?? "";
}
