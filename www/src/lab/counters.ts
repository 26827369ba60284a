// The figures below the picture.

import { html, type TemplateResult } from "lit";

import { valueText } from "../basics/format.js";
import type { Language } from "../messages/language.js";
import { type Outcome, readingsOf } from "./readings.js";

export interface Counter {
  label: string;
  value: string;
  alarm: boolean;
}

/** `also` names an outcome whose totals are listed too, so that two outcomes can be compared. */
export function countersOf(outcome: Outcome, language: Language, also?: Outcome): Counter[] {
  return readingsOf(outcome, language, also).map((reading) => ({ ...reading, value: valueText(reading.value) }));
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
