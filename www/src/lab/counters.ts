// Draws the counters below the picture, such as the number of lost records. readings.ts selects them.

import { html, type TemplateResult } from "lit";

import { valueText } from "../basics/format.js";
import type { Language } from "../messages/language.js";
import { type Outcome, readingsOf } from "./readings.js";

export interface Counter {
  label: string;
  value: string;
  /** Whether the counter reports a problem, and is highlighted. */
  alarm: boolean;
}

/** The counters of `outcome`. If `comparedWith` is given, they include each total that this other outcome shows. */
export function countersOf(outcome: Outcome, language: Language, comparedWith?: Outcome): Counter[] {
  return readingsOf(outcome, language, comparedWith).map((reading) => ({
    ...reading,
    value: valueText(reading.value),
  }));
}

/** English puts a number before its label, Chinese after. */
export function counter({ label, value, alarm }: Counter, language: Language): TemplateResult {
  const number = html`<b>${value}</b>`;
  const name = html`<span>${label}</span>`;
  return html`<p class=${alarm ? "alarm" : ""}>${language === "zh" ? [name, " ", number] : [number, " ", name]}</p>`;
}

export function counters(outcome: Outcome, language: Language, after?: TemplateResult): TemplateResult {
  return html`<div class="counters">
    ${countersOf(outcome, language).map((each) => counter(each, language))}${after}
  </div>`;
}
