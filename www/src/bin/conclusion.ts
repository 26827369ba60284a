// How a run ended, in the page's terms: its counters and its last sentence.

import type { Session } from "../../pkg/steplog.js";
import { readingsOf } from "../lab/readings.js";
import { renderMarkup } from "../markup.js";

export interface Conclusion {
  /** As `label: value`. */
  counters: string[];
  lastStep: string | undefined;
  /** Only for an experiment that has neither narration nor facts. */
  about: string | undefined;
}

const plainText = (text: string): string =>
  renderMarkup<string>(text, { bold: (parts) => parts.join(""), code: (code) => code }).join("");

/** The session must be at its end. This moves it to the last step, whose text describes the counters there. */
export function conclusionOf(session: Session, hasFacts: boolean): Conclusion {
  const { about, knobs, stepCount } = session.lesson();
  const last = session.timeline().steps[stepCount - 1];
  if (last) session.seekStep(stepCount - 1);
  const scene = session.scene({ columns: 1, chips: 1 });
  // Facts say more than the totals that stand in for counters.
  const readings = hasFacts && scene.counters.length === 0 ? [] : readingsOf(scene, "en");
  // `about` describes the run with the default knobs.
  const isAsWritten = knobs.every((knob) => knob.value === knob.default);
  return {
    counters: readings.map(({ label, value }) => `${label}: ${value ?? "–"}`),
    lastStep: last && plainText(last.text.en),
    about: !hasFacts && !last && isAsWritten ? about.en : undefined,
  };
}
