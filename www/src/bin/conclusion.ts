// How a run ended, in the page's terms: its counters and its last sentence.

import type { Session } from "../../pkg/playground.js";
import { readingsOf } from "../lab/readings.js";
import { renderMarkup } from "../markup.js";

export interface Conclusion {
  counters: { label: string; value: string }[];
  /** The last narration step. An experiment that has neither narration nor facts gives its summary. */
  sentence: string | undefined;
}

const plainText = (text: string): string =>
  renderMarkup<string>(text, { bold: (parts) => parts.join(""), code: (code) => code }).join("");

/** The session must be at its end. Facts already tell how an experiment without narration or counters ended. */
export function conclusionOf(session: Session, hasFacts: boolean): Conclusion {
  const { about, knobs } = session.lesson();
  const scene = session.scene({ columns: 8, chips: 8 });
  const last = session.timeline().steps.at(-1);
  const readings = hasFacts && !last && scene.counters.length === 0 ? [] : readingsOf(scene, "en");
  // The summary describes the run with the default knobs.
  const summary = !hasFacts && knobs.every((knob) => knob.value === knob.default) ? about.en : undefined;
  return {
    counters: readings.map(({ label, value }) => ({ label, value: String(value ?? "–") })),
    sentence: last ? plainText(last.text.en) : summary,
  };
}
