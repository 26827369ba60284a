// Names the action with which a step begins, such as "Crash broker 1".

import type { LessonInfo, StepView } from "../engine/index.js";
import { actionMessages } from "../messages/actions.js";
import { clientLabels, fixSpacing } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { columnsOf, shortLabel } from "../views/cluster/labels.js";

/** The longest list of names in a label, in characters. A longer list is replaced by a count, such as "5 records". */
const LIST_COLUMNS_MAX = 14;

export interface NamedAction {
  /** The cards that the action affects, by client name or node id. */
  cards: string[];
  /** The text of the button that plays the step. */
  label: string;
  /** The text that is shown while the step plays. */
  playing: string;
}

type Action = NonNullable<StepView["action"]>;

/** The records that the action sends, or else the brokers or clients that it affects. */
function subjectOf(action: Action, lesson: LessonInfo, language: Language): string {
  const text = actionMessages[language];
  const listOrCount = (items: string[], count: string): string => {
    const fits = items.length > 0 && columnsOf(text.list(items)) <= LIST_COLUMNS_MAX;
    return fits ? text.list(items) : count;
  };

  if (action.kind === "send") {
    // `action.records` may hold only some of the records. They are then counted instead of listed.
    const listed = action.count > action.records.length ? [] : action.records;
    const labels = listed.map((record) => shortLabel(record, lesson.cells));
    return listOrCount(labels, text.records(action.count));
  }

  const { cards } = action;
  const hasClient = lesson.clients.some(({ name }) => cards.includes(name));
  if (!hasClient) return text.brokers(cards);

  const labels = cards.map(clientLabels(lesson.clients, language));
  return labels.length > 1 ? listOrCount(labels, text.clients(cards.length)) : text.list(labels);
}

export function actionOf(step: StepView | undefined, lesson: LessonInfo, language: Language): NamedAction | undefined {
  const action = step?.action;
  if (!action) return undefined;

  // `forms` holds the text for the button and the text during the step. An underscore in each stands for the subject.
  const text = actionMessages[language];
  const forms = action.kind === "fault" ? text.faults[action.verb] : text[action.kind];
  const subject = subjectOf(action, lesson, language);
  const [label, playing] = forms?.map((form) => fixSpacing(form.replace("_", () => subject))) ?? [];
  return label && playing ? { cards: action.cards, label, playing } : undefined;
}
