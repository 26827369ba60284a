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
  /** Only equal content suggests their duplicates. */
  hasRealClients?: boolean;
}

type Total = keyof LabMessages["totals"];
const ALARMS: Total[] = ["lost", "lostWithAcksAll", "duplicates", "skipped", "missed", "repeated", "failed"];

function totalsShown(totals: Totals): Total[] {
  const alarms = ALARMS.filter((name) => (totals[name] ?? 0) > 0);
  const consumed: Total[] = totals.processed > 0 ? ["processed"] : [];
  // Without it, the difference between the other two would read as lost.
  const deleted: Total[] = totals.deleted ? ["deleted"] : [];
  const produced: Total[] = totals.sent > 0 ? ["acknowledged", ...deleted, "inLog"] : [];
  const lag: Total[] = totals.lag === undefined ? [] : ["lag"];
  const usual = [...produced, ...consumed, ...lag];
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
  // A reader can set acks=0 in any lesson, so this applies to an author's label too.
  const hasAcksZero = totals.hasAcksZero || also?.totals.hasAcksZero;
  const corrected = (label: string): string =>
    hasAcksZero && label === text.totals.acknowledged ? clusterMessages[language].reportedAsSent : label;
  if (counters.length > 0)
    return counters.map(({ label, value, labeled, alarm }) => ({
      label: corrected(label[language]),
      value: labeled?.[language] ?? value,
      alarm: alarm && typeof value === "number" && value > 0,
    }));
  return [...new Set([...totalsShown(totals), ...(also ? totalsShown(also.totals) : [])])].map((name) => ({
    label: hasRealClients && name === "duplicates" ? text.possiblyDuplicated : corrected(text.totals[name]),
    value: totals[name],
    alarm: ALARMS.includes(name) && (totals[name] ?? 0) > 0,
  }));
}
