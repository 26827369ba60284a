// Selects the counters below the picture. A counter is a label with a value; the engine's type for it is `Reading`.
// An experiment can define its own counters. Otherwise they are chosen from the run's "totals", which the engine always
// keeps, such as the number of acknowledged or lost records.

import type { RunSummary as EngineOutcome, CounterView } from "../engine/index.js";
import { clusterMessages } from "../messages/cluster.js";
import { labMessages, type LabMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";

const COUNTERS_MAX = 4;

interface LabeledReading {
  label: string;
  value: CounterView["value"];
  alarm: boolean;
}

export interface Outcome extends EngineOutcome {
  /** With real clients, duplicates are only inferred from equal content, and their label says so. */
  hasRealClients?: boolean;
  /** Whether the only totals to show are those that indicate a problem. */
  showsOnlyAlarms?: boolean | undefined;
}

type Total = keyof LabMessages["totals"];
/** The totals that indicate a problem if they are above 0. */
const ALARMS: Total[] = ["lost", "lostWithAcksAll", "duplicates", "skipped", "missed", "repeated", "failed"];

/** The totals to show, in order. If there are too many, alarms replace the usual totals, of which one always stays. */
function totalsShown({ totals, showsOnlyAlarms }: Outcome): Total[] {
  const alarms = ALARMS.filter((name) => (totals[name] ?? 0) > 0);
  if (showsOnlyAlarms) return alarms.slice(0, COUNTERS_MAX);

  const usual: Total[] = [];
  if (totals.sent > 0) {
    usual.push("acknowledged");
    // Without this total, a reader would take the difference between "acknowledged" and "inLog" for lost records.
    if (totals.deleted) usual.push("deleted");
    usual.push("inLog");
  }
  if (totals.processed > 0) usual.push("processed");
  if (totals.lag !== undefined) usual.push("lag");

  const room = Math.max(1, COUNTERS_MAX - alarms.length);
  return [...usual.slice(0, room), ...alarms].slice(0, COUNTERS_MAX);
}

/** The counters of an outcome. If `comparedWith` is given, they include each total that this other outcome shows. */
export function readingsOf(outcome: Outcome, language: Language, comparedWith?: Outcome): LabeledReading[] {
  const { counters, totals, hasRealClients } = outcome;
  const text = labMessages[language];

  // With acks=0 nothing is acknowledged, so the label "acknowledged" becomes "reported as sent". A reader can set
  // acks=0 in any lesson, so this also applies to a counter that an author has defined.
  const hasAcksZero = totals.hasAcksZero || comparedWith?.totals.hasAcksZero;
  const corrected = (label: string): string =>
    hasAcksZero && label === text.totals.acknowledged ? clusterMessages[language].reportedAsSent : label;

  if (counters.length > 0)
    return counters.map(({ label, value, labeled: valueInWords, alarm }) => ({
      label: corrected(label[language]),
      value: valueInWords?.[language] ?? value,
      alarm: alarm && typeof value === "number" && value > 0,
    }));

  const names = new Set([...totalsShown(outcome), ...(comparedWith ? totalsShown(comparedWith) : [])]);
  return [...names].map((name) => ({
    label: hasRealClients && name === "duplicates" ? text.possiblyDuplicated : corrected(text.totals[name]),
    value: name === "lag" && totals.isLagPartial ? `≥ ${totals.lag}` : totals[name],
    alarm: ALARMS.includes(name) && (totals[name] ?? 0) > 0,
  }));
}
