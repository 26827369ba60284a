// Selects a run's counters: the lesson's own, or the most telling totals of an experiment that has none.

import type { Outcome as EngineOutcome, Reading, Totals } from "../engine/index.js";
import { clusterMessages } from "../messages/cluster.js";
import { labMessages, type LabMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";

const COUNTERS_MAX = 4;

interface LabeledReading {
  label: string;
  value: Reading["value"];
  alarm: boolean;
}

export interface Outcome extends EngineOutcome {
  /** Real clients' duplicates are only inferred from equal content. */
  hasRealClients?: boolean;
}

type Total = keyof LabMessages["totals"];
const ALARMS: Total[] = ["lost", "lostWithAcksAll", "duplicates", "skipped", "missed", "repeated", "failed"];

/** The totals to show, in order. Alarms displace the usual totals, except for the first. */
function totalsShown(totals: Totals): Total[] {
  const alarms = ALARMS.filter((name) => (totals[name] ?? 0) > 0);

  const usual: Total[] = [];
  if (totals.sent > 0) {
    usual.push("acknowledged");
    // Without this total, the difference between its two neighbours would read as lost.
    if (totals.deleted) usual.push("deleted");
    usual.push("inLog");
  }
  if (totals.processed > 0) usual.push("processed");
  if (totals.lag !== undefined) usual.push("lag");

  const room = Math.max(1, COUNTERS_MAX - alarms.length);
  return [...usual.slice(0, room), ...alarms].slice(0, COUNTERS_MAX);
}

/** `also` names an outcome whose totals are listed too, so that two outcomes can be compared. */
export function readingsOf(
  { counters, totals, hasRealClients }: Outcome,
  language: Language,
  also?: Outcome,
): LabeledReading[] {
  const text = labMessages[language];

  // With acks=0 nothing is acknowledged. A reader can set that in any lesson, so an author's label is corrected too.
  const hasAcksZero = totals.hasAcksZero || also?.totals.hasAcksZero;
  const corrected = (label: string): string =>
    hasAcksZero && label === text.totals.acknowledged ? clusterMessages[language].reportedAsSent : label;

  if (counters.length > 0)
    return counters.map(({ label, value, labeled, alarm }) => ({
      label: corrected(label[language]),
      value: labeled?.[language] ?? value,
      alarm: alarm && typeof value === "number" && value > 0,
    }));

  const names = new Set([...totalsShown(totals), ...(also ? totalsShown(also.totals) : [])]);
  return [...names].map((name) => ({
    label: hasRealClients && name === "duplicates" ? text.possiblyDuplicated : corrected(text.totals[name]),
    value: totals[name],
    alarm: ALARMS.includes(name) && (totals[name] ?? 0) > 0,
  }));
}
