// The words for what a step begins with.

import { clientLabels, fixSpacing } from "../client-labels.js";
import type { LessonInfo, StepView } from "../engine/index.js";
import { actionMessages } from "../messages/actions.js";
import type { Language } from "../messages/language.js";
import { columnsOf, shortLabel } from "../views/cluster/labels.js";

/** A longer list of records is only counted, so that the button stays short. */
const LIST_COLUMNS_MAX = 14;

export interface NamedAction {
  cards: string[];
  /** For a button. */
  label: string;
  /** While the step plays. */
  playing: string;
}

export function actionOf(step: StepView | undefined, lesson: LessonInfo, language: Language): NamedAction | undefined {
  const action = step?.action;
  if (!action) return undefined;
  const text = actionMessages[language];
  const forms = action.kind === "fault" ? text.faults[action.verb] : text[action.kind];
  const cards = [action.card, ...(action.kind === "fault" ? action.others : [])];
  const isBrokers = cards.every((card) => !lesson.clients.some(({ name }) => name === card));
  let subject = isBrokers ? text.brokers(cards) : text.list(cards.map(clientLabels(lesson.clients, language)));
  if (action.kind === "send") {
    subject = text.list(action.records.map((record) => shortLabel(record, lesson.cells)));
    if (action.count > action.records.length || columnsOf(subject) > LIST_COLUMNS_MAX || !subject)
      subject = text.records(action.count);
  }
  const [label, playing] = forms?.map((form) => fixSpacing(form.replace("_", () => subject))) ?? [];
  return label && playing ? { cards, label, playing } : undefined;
}
