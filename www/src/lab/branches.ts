// Describes and compares the branches of a run. Each change that the reader makes, such as a knob value or a fault,
// starts a new branch. The lab compares the current branch with the one before it, and lists all of them in History.

import { html, nothing, type TemplateResult } from "lit";

import type { BranchInfo, KnobInfo, LessonInfo, Target, UserAction } from "../engine/index.js";
import { clientLabels, type LabelOf } from "../messages/client-labels.js";
import { clusterMessages } from "../messages/cluster.js";
import { labMessages } from "../messages/lab.js";
import { PUNCTUATION, type Language } from "../messages/language.js";
import { currentBranch, type RunState } from "../run/run-state.js";
import { opens, raises } from "../views/commands.js";
import { counter, countersOf, type Counter } from "./counters.js";

/**
 * Captures from a frame's name: the API, the time if there is one, and the suffix of a response.
 * The name has one of two formats (crate/src/presentation/history/run/frame_names.rs):
 *
 * - `FROM.TO.API[_SUBJECT].N`, with `.response` after it if the frame is a response.
 * - `FROM.TO.API.atUS.N` in a live run. This format does not say whether the frame is a request or a response.
 */
const FRAME_NAME = /\.([A-Z][A-Za-z]+)(?:_[^.]*|(\.at-?\d+))?\.\d+(\.response)*$/;

/** The displayed name of what a setting applies to, such as a client, one broker or all brokers. */
export function targetText(target: Target, labelOf: LabelOf, language: Language): string {
  if (target.kind === "client") return labelOf(target.name);
  if ("id" in target) return clusterMessages[language].broker(target.id);
  return "name" in target ? target.name : labMessages[language].allBrokers;
}

/** Describes a change that the reader has made, such as `acks=all`. */
export function actionText(action: UserAction, labelOf: LabelOf, language: Language): string {
  const text = labMessages[language];
  const { aside, comma } = PUNCTUATION[language];

  switch (action.kind) {
    case "knob":
      return `${action.name}=${action.value}`;
    case "setting":
      return `${action.key}=${action.value}${aside(targetText(action.target, labelOf, language))}`;
    case "reconfigure":
      return `${action.key}=${action.value}${aside(labelOf(action.client) + comma + text.midRun)}`;
    case "frame-fault": {
      // A share link stores only the frame's name.
      const [, api = "", time, response] = FRAME_NAME.exec(action.frame) ?? [];
      return text.faults[action.fault](time ? api : text.frame(api, response !== undefined));
    }
    case "frame-error":
      return text.injectedError(action.code);
    case "program":
      return text.editedProgram(labelOf(action.client));
    default:
      return action.kind;
  }
}

/** Describes one value of a knob. A knob without a label is written as `name=value`. */
export function choiceText({ name, label, values }: KnobInfo, value: string, language: Language): string {
  const chosen = values.find((candidate) => candidate.value === value)?.label?.[language] ?? value;
  return label ? labMessages[language].choice(label[language], chosen) : `${name}=${chosen}`;
}

interface KnobChoice {
  knob: KnobInfo;
  value: string;
}

/** The values that the lesson suggests for a knob, or else the value after the default. */
function valuesToTry(knob: KnobInfo): string[] {
  if (knob.suggested.length > 0) return knob.suggested;

  const values = knob.values.map(({ value }) => value);
  const nextIndex = (values.indexOf(knob.default) + 1) % values.length;
  return [values[nextIndex] ?? knob.default];
}

/** A knob value that the reader has not run yet. If the lesson suggests none, it is a value of the first knob. */
export function suggestion({ lesson: { knobs }, branches }: RunState): KnobChoice | undefined {
  const withSuggestions = knobs.filter(({ suggested }) => suggested.length > 0);
  const candidates = withSuggestions.length > 0 ? withSuggestions : knobs.slice(0, 1);

  for (const knob of candidates) {
    // The default is a candidate too, because the lab may have opened on another value.
    for (const value of [...valuesToTry(knob), knob.default]) {
      const wasRun = branches.some((branch) => branch.knobs[knob.name] === value);
      if (!wasRun) return { knob, value };
    }
  }
  return undefined;
}

/** Lists a branch's knob values and actions. If `other` is given, it lists only those in which the branches differ. */
function describe(branch: BranchInfo, lesson: LessonInfo, language: Language, other?: BranchInfo): string {
  const knobs = lesson.knobs.flatMap((knob) => {
    const value = branch.knobs[knob.name];
    if (value === undefined || value === other?.knobs[knob.name]) return [];
    return choiceText(knob, value, language);
  });

  const labelOf = clientLabels(lesson.clients, language);
  const textOf = (action: UserAction): string => actionText(action, labelOf, language);
  const shared = other?.actions.map(textOf) ?? [];
  const actions = branch.actions.map(textOf).filter((text) => !shared.includes(text));

  return [...knobs, ...actions].join(PUNCTUATION[language].comma);
}

/** The id of the branch that has the current knob values and no other change. */
export function unchangedBranch({ branches, lesson }: RunState): number {
  const unchanged = branches.findLast(
    ({ actions, knobs }) => actions.length === 0 && lesson.knobs.every(({ name, value }) => knobs[name] === value),
  );
  return (unchanged ?? branches[0])?.id ?? 0;
}

/** Returns an event listener that switches to the unchanged branch. */
export function undoChanges(state: RunState): (event: Event) => void {
  return raises({ do: "switch", branch: unchangedBranch(state) });
}

/** The counters that both branches have. `was` is the value in the branch `before`. */
function comparedCounters(before: BranchInfo, after: BranchInfo, language: Language): (Counter & { was: string })[] {
  if (!before.outcome || !after.outcome) return [];

  // The last argument adds the totals that only the other branch would show, so that those can be compared too.
  const earlier = countersOf(before.outcome, language, after.outcome);
  return countersOf(after.outcome, language, before.outcome).flatMap((counter) => {
    const was = earlier.find(({ label }) => label === counter.label)?.value;
    return was === undefined ? [] : [{ ...counter, was }];
  });
}

/**
 * Draws the line that compares the current branch with an earlier one: what the reader has changed and, if
 * `showsResults` is set, which counters differ. A lesson shows the results only at its last step.
 *
 * The earlier branch is the one whose id is `baseline`, or else the one that was shown before the current branch, or
 * else the last of the other branches.
 */
export function beforeAndAfter(
  { branches, lesson }: RunState,
  baseline: number | undefined,
  showsResults: boolean,
  language: Language,
): TemplateResult | typeof nothing {
  const text = labMessages[language];
  const others = branches.filter(({ current }) => !current);
  const before = others.find(({ id }) => id === baseline) ?? others.find(({ previous }) => previous) ?? others.at(-1);
  const after = currentBranch(branches);
  if (!before || !after) return nothing;

  const compared = showsResults ? comparedCounters(before, after, language) : [];
  const changes = compared.filter(({ was, value }) => was !== value);
  const from = describe(before, lesson, language, after);
  const to = describe(after, lesson, language, before);

  return html`<p class="comparison">
    <span class="change" title="${from} → ${to}">${from ? `${from} → ` : ""}${to || text.originalRun}</span>
    ${compared.length > 0 ? html`<span>${changes.length > 0 ? text.result : text.sameResult}</span>` : nothing}
    ${changes.map(
      ({ label, was, value, alarm }) =>
        html`<span
          >${label} <b>${was} → <span class=${alarm ? "alarm" : ""}>${value}</span></b></span
        >`,
    )}
    <button class="link" @click=${opens({ show: "history" })}>${text.history}</button>
  </p>`;
}

/** Draws the History popover: each branch with its counters, as a button that switches to it. */
export function history({ branches, lesson }: RunState, language: Language): TemplateResult {
  const text = labMessages[language];
  const row = (branch: BranchInfo): TemplateResult => {
    const results = branch.outcome ? countersOf(branch.outcome, language) : [];
    return html`<li aria-current=${branch.current ? "true" : "false"}>
      <button class="link" @click=${raises({ do: "switch", branch: branch.id })}>
        ${describe(branch, lesson, language) || text.originalRun}
      </button>
      <div>${results.map((result) => counter(result, language))}</div>
    </li>`;
  };

  return html`<h3>${text.history}</h3>
    <ol class="history">
      ${branches.map(row)}
    </ol>`;
}
