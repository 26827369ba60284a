// The figures below the picture: the lesson's own, or the most telling totals of an experiment that has none.

import { html, type TemplateResult } from "lit";

import type { Outcome, Totals } from "../engine/index.js";
import { grouped } from "../format.js";
import { labMessages, type LabMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";

const COUNTERS_MAX = 4;

export interface Counter {
  label: string;
  value: string;
  alarm: boolean;
}

type Total = keyof LabMessages["totals"];
const ALARMS: Total[] = ["lost", "lostWithAcksAll", "duplicates", "skipped", "repeated", "failed"];

export function valueText(value: number | string | boolean | undefined): string {
  return typeof value === "number" ? grouped(value) : String(value ?? "–");
}

function totalsShown(totals: Totals): Total[] {
  const alarms = ALARMS.filter((name) => (totals[name] ?? 0) > 0);
  const consumed: Total[] = totals.processed > 0 ? ["processed"] : [];
  const produced: Total[] = totals.sent > 0 ? ["acknowledged", "inLog"] : [];
  const lag: Total[] = totals.lag === undefined ? [] : ["lag"];
  const usual = [...produced, ...consumed, ...lag];
  const room = Math.max(1, COUNTERS_MAX - alarms.length);
  return [...usual.slice(0, room), ...alarms].slice(0, COUNTERS_MAX);
}

/** `also` names an outcome whose totals are listed too, so that two outcomes can be compared. */
export function countersOf({ counters, totals }: Outcome, language: Language, also?: Outcome): Counter[] {
  if (counters.length > 0)
    return counters.map(({ label, value, alarm }) => ({
      label: label[language],
      value: valueText(value),
      alarm: alarm && typeof value === "number" && value > 0,
    }));
  return [...new Set([...totalsShown(totals), ...(also ? totalsShown(also.totals) : [])])].map((name) => ({
    label: labMessages[language].totals[name],
    value: valueText(totals[name]),
    alarm: ALARMS.includes(name) && (totals[name] ?? 0) > 0,
  }));
}

/** English puts a number before its label, Chinese after. */
export function counter({ label, value, alarm }: Counter, language: Language): TemplateResult {
  const [number, name] = [html`<b>${value}</b>`, html`<span>${label}</span>`];
  return html`<p class=${alarm ? "alarm" : ""}>${language === "zh" ? [name, " ", number] : [number, " ", name]}</p>`;
}

export function counters(outcome: Outcome, language: Language): TemplateResult {
  return html`<div class="counters">${countersOf(outcome, language).map((each) => counter(each, language))}</div>`;
}
