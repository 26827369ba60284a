// Reads and validates a <step-link>, a link in the text that sets its lab's knobs, step, view or highlights.

import type { LessonInfo, Tab } from "../engine/index.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { parseKnobs, parseStep, parseView, tabsOf } from "../run/attributes.js";
import type { Lab } from "./labs.js";

export interface LinkTarget {
  knobs: Record<string, string> | undefined;
  step: number | "last" | undefined;
  view: Tab | undefined;
  /** What it highlights. */
  names: string[];
}

/** Gets an attribute's value. It is null once removed, and frameworks may also set it to undefined or a number. */
type Attribute = (name: "knobs" | "step" | "view" | "highlight") => string | null | undefined;

/** Reads the attributes of a link. Returns undefined if the link only brings a playground into view. */
export function linkTarget(attribute: Attribute, lab: Lab, language: Language): LinkTarget | undefined {
  const text = labMessages[language];
  const written = attribute("knobs");
  const knobs = written == null ? undefined : parseKnobs(written, text);
  const step = parseStep(String(attribute("step") ?? ""), text);
  const names = (attribute("highlight") ?? "").split(/[,，、]/).flatMap((name) => name.trim() || []);
  const view = parseView(attribute("view") ?? "", text) ?? (names.length > 0 ? "cluster" : undefined);

  if (lab.mode !== "playground") return { knobs, step, view, names };
  if (knobs || step !== undefined || view) throw new Error(proseMessages[language].linkToPlayground);
  return undefined;
}

export function checkKnobs({ knobs = {} }: LinkTarget, lesson: LessonInfo, language: Language): void {
  const text = proseMessages[language];
  const names = lesson.knobs.map(({ name }) => name);
  for (const [name, value] of Object.entries(knobs)) {
    const values = lesson.knobs.find((knob) => knob.name === name)?.values.map((allowed) => allowed.value);
    if (!values) throw new Error(text.noKnob(name, names));
    if (!values.includes(value)) throw new Error(text.noKnobValue(name, value, values));
  }
}

/** Throws if the lesson lacks the link's step or view. `lesson` must have been loaded with the link's knobs. */
export function checkStepAndView({ step, view }: LinkTarget, lesson: LessonInfo, language: Language): void {
  const tabs = tabsOf(lesson);
  if (view && !tabs.includes(view)) throw new Error(labMessages[language].errors.view(view, tabs.join(", ")));
  if (typeof step === "number" && step >= Math.max(1, lesson.stepCount))
    throw new Error(proseMessages[language].noStep(step + 1, lesson.stepCount));
}
