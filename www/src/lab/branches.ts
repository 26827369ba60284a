// Compares branches: the current one with the one before it, and all of them in a table.

import { html, nothing, type TemplateResult } from "lit";

import type { BranchInfo, KnobInfo, LessonInfo, Target, UserAction } from "../engine/index.js";
import { clientLabels, type LabelOf } from "../messages/client-labels.js";
import { clusterMessages } from "../messages/cluster.js";
import { labMessages } from "../messages/lab.js";
import { PUNCTUATION, type Language } from "../messages/language.js";
import type { RunState } from "../run/run-state.js";
import { opens, raises } from "../views/commands.js";
import { counter, countersOf } from "./counters.js";

export function targetText(target: Target, labelOf: LabelOf, language: Language): string {
  if (target.kind === "client") return labelOf(target.name);
  if ("id" in target) return clusterMessages[language].broker(target.id);
  return "name" in target ? target.name : labMessages[language].allBrokers;
}

export function actionText(action: UserAction, labelOf: LabelOf, language: Language): string {
  const text = labMessages[language];
  switch (action.kind) {
    case "knob":
      return `${action.name}=${action.value}`;
    case "setting":
      return `${action.key}=${action.value}${PUNCTUATION[language].aside(targetText(action.target, labelOf, language))}`;
    case "reconfigure":
      return `${action.key}=${action.value}${PUNCTUATION[language].aside(labelOf(action.client) + PUNCTUATION[language].comma + text.midRun)}`;
    case "frame-fault": {
      // A share link stores only the frame's name. crate/src/history/run/frame_names.rs defines its two formats, of which
      // the one with a time has no direction.
      const [, api = "", time, response] =
        /\.([A-Z][A-Za-z]+)(?:_[^.]*|(\.at-?\d+))?\.\d+(\.response)*$/.exec(action.frame) ?? [];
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

export function choiceText({ name, label, values }: KnobInfo, value: string, language: Language): string {
  const chosen = values.find((candidate) => candidate.value === value)?.label?.[language] ?? value;
  return label ? labMessages[language].choice(label[language], chosen) : `${name}=${chosen}`;
}

/** A knob value that the reader has not run yet: one that the lesson suggests, or else the first knob's next. */
export function suggestion({ lesson: { knobs }, branches }: RunState): { knob: KnobInfo; value: string } | undefined {
  const suggesting = knobs.filter(({ suggested }) => suggested.length > 0);
  const choices = (suggesting.length > 0 ? suggesting : knobs.slice(0, 1)).flatMap((knob) => {
    const values = knob.values.map(({ value }) => value);
    const next = values[(values.indexOf(knob.default) + 1) % values.length] ?? knob.default;
    // The lab may have opened on that value.
    return [...(suggesting.length > 0 ? knob.suggested : [next]), knob.default].map((value) => ({ knob, value }));
  });
  return choices.find(({ knob, value }) => branches.every((branch) => branch.knobs[knob.name] !== value));
}

/** A branch's knob values and actions, without those that `other` shares. */
function describe(branch: BranchInfo, lesson: LessonInfo, language: Language, other?: BranchInfo): string {
  const knobs = lesson.knobs.flatMap((knob) => {
    const value = branch.knobs[knob.name];
    return value === undefined || value === other?.knobs[knob.name] ? [] : choiceText(knob, value, language);
  });
  const labelOf = clientLabels(lesson.clients, language);
  const shared = other?.actions.map((action) => actionText(action, labelOf, language)) ?? [];
  const actions = branch.actions
    .map((action) => actionText(action, labelOf, language))
    .filter((own) => !shared.includes(own));
  return [...knobs, ...actions].join(PUNCTUATION[language].comma);
}

/** The run with the same knob values and no other change. */
export function unchangedBranch({ branches, lesson }: RunState): number {
  const unchanged = branches.findLast(
    ({ actions, knobs }) => actions.length === 0 && lesson.knobs.every(({ name, value }) => knobs[name] === value),
  );
  return (unchanged ?? branches[0])?.id ?? 0;
}

/** An event listener. */
export function undoChanges(state: RunState): (event: Event) => void {
  return raises({ do: "switch", branch: unchangedBranch(state) });
}

/** Compares with the branch `baseline`, or else with the previous one. A lesson shows the results at its end. */
export function beforeAndAfter(
  { branches, lesson }: RunState,
  baseline: number | undefined,
  showsResults: boolean,
  language: Language,
): TemplateResult | typeof nothing {
  const text = labMessages[language];
  const others = branches.filter(({ current }) => !current);
  const before = others.find(({ id }) => id === baseline) ?? others.find(({ previous }) => previous) ?? others.at(-1);
  const after = branches.find(({ current }) => current);
  if (!before || !after) return nothing;
  const old = before.outcome && after.outcome ? countersOf(before.outcome, language, after.outcome) : [];
  const compared = (after.outcome && showsResults ? countersOf(after.outcome, language, before.outcome) : []).flatMap(
    (counter) => {
      const was = old.find(({ label }) => label === counter.label)?.value;
      return was === undefined ? [] : [{ ...counter, was }];
    },
  );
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

export function history({ branches, lesson }: RunState, language: Language): TemplateResult {
  const text = labMessages[language];
  const row = (branch: BranchInfo): TemplateResult =>
    html`<li aria-current=${branch.current ? "true" : "false"}>
      <button class="link" @click=${raises({ do: "switch", branch: branch.id })}>
        ${describe(branch, lesson, language) || text.originalRun}
      </button>
      <div>${(branch.outcome ? countersOf(branch.outcome, language) : []).map((each) => counter(each, language))}</div>
    </li>`;
  return html`<h3>${text.history}</h3>
    <ol class="history">
      ${branches.map(row)}
    </ol>`;
}
