// The journal of the current branch, and the other branches.

import { html, nothing, type TemplateResult } from "lit";

import { elapsed } from "../basics/format.js";
import type { BranchInfo, UserAction } from "../engine/index.js";
import { actionText as lessonActionText, targetText } from "../lab/branches.js";
import { clientLabels, type LabelOf } from "../messages/client-labels.js";
import { clusterMessages } from "../messages/cluster.js";
import { javaMessages } from "../messages/java.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import { raises } from "../views/commands.js";

/** Older actions are not listed. */
const ROWS_MAX = 200;

export function actionText(action: UserAction, labelOf: LabelOf, language: Language): string {
  const text = playgroundMessages[language];
  const { broker } = clusterMessages[language];
  // Formats a line as "subject: what was done".
  const about = labMessages[language].choice;

  switch (action.kind) {
    case "add-broker":
      return text.actions.addBroker;
    case "stop-scenario":
      return text.actions.stopScenario;
    case "create-topic":
      return text.actions.createTopic(action.name);
    case "add-partitions":
      return text.actions.addPartitions(action.topic, action.total);
    case "add-producer":
      return text.actions.addProducer(action.name);
    case "add-consumer":
      return text.actions.addConsumer(action.name, action.group);
    case "add-share-consumer":
      return text.actions.addShareConsumer(action.name, action.group);
    case "acknowledge":
      return about(labelOf(action.client), text.acknowledgements[action.acknowledgement]);
    case "client":
      return about(labelOf(action.name), text.client[action.command]);
    case "send": {
      const key = action.key === undefined ? "" : `${action.key}:`;
      return about(labelOf(action.client), `${text.send} ${key}${action.value ?? "null"}`);
    }
    case "send-bytes": {
      const value = action.value ? new TextDecoder().decode(Uint8Array.from(action.value)) : "null";
      return about(labelOf(action.client), `${text.send} ${value}`);
    }
    case "stream":
      return about(labelOf(action.client), action.perSecond > 0 ? text.streaming(action.perSecond) : text.stopStream);
    case "processing-time":
      return about(labelOf(action.client), text.perRecord(action.ms));
    case "transaction":
      return about(labelOf(action.client), text.actions.transaction(text.transaction[action.command]));
    case "node":
      return about(broker(action.node), text.node[action.command]);
    case "lose-response":
      return about(broker(action.node), text.loseResponse);
    case "configure":
      return about(targetText(action.target, labelOf, language), `${action.key}=${action.value}`);
    case "run-java":
      return about(labelOf(action.name), javaMessages[language].run);
    case "add-instance":
      return about(labelOf(action.of), javaMessages[language].instance(action.name));
    case "java":
      return about(labelOf(action.name), javaMessages[language].faults[action.fault]);
    case "console":
    case "console-without-delays":
      return `$ ${action.line}`;
    case "signal":
      return action.signal === "interrupt" ? "Ctrl-C" : "Ctrl-D";
    default:
      return lessonActionText(action, labelOf, language);
  }
}

interface Row {
  us: number;
  label: string;
  error?: string | undefined;
}

interface Extras {
  /** Rows that are not from the journal. */
  others?: Row[];
  /** What follows the branches. */
  footer?: TemplateResult | typeof nothing | undefined;
}

/** The History panel, in which a click on an action goes to its time. */
export function historyPanel(
  { journal, state, range }: LiveRun,
  hint: string,
  language: Language,
  { others = [], footer }: Extras = {},
): TemplateResult {
  const text = playgroundMessages[language];
  const { position, branches } = state;
  const labelOf = clientLabels(state.lesson.clients, language);

  const journalRows = journal
    .slice(-ROWS_MAX)
    .map(({ us, action, error }) => ({ us, label: actionText(action, labelOf, language), error: error?.[language] }));
  const rows = [...journalRows, ...others].sort((a, b) => a.us - b.us).slice(-ROWS_MAX);
  const rowItem = ({ us, label, error }: Row): TemplateResult =>
    html`<li class=${us > position.us ? "future" : ""}>
      <button ?disabled=${us < range.fromUs} @click=${raises({ do: "seek", us })}>
        <time>${elapsed(us)}</time>
        <span>${label} ${error ? html`<em>${error}</em>` : nothing}</span>
      </button>
    </li>`;

  return html`<div class="journal" tabindex="0">
    <p class="note">${rows.length > 0 ? hint : text.noHistory}</p>
    <ol>
      ${rows.map(rowItem)}
    </ol>
    ${branches.length > 1 ? branchList(branches, labelOf, language) : nothing} ${footer}
  </div>`;
}

/** Names a branch by its last action. If another ends alike, the first action in which they differ comes before it. */
export function branchName(actions: string[], all: string[][]): string | undefined {
  const last = actions.at(-1);
  const twins = all.filter((other) => other !== actions && other.at(-1) === last);
  const own = actions.slice(0, -1).find((action, index) => twins.some((twin) => twin[index] !== action));
  return own === undefined ? last : `${own} … ${last}`;
}

function branchList(branches: BranchInfo[], labelOf: LabelOf, language: Language): TemplateResult {
  const text = playgroundMessages[language];
  const histories = branches.map(({ actions }) => actions.map((action) => actionText(action, labelOf, language)));
  const items = branches.map(({ id, current, actions }, index) => {
    const name = branchName(histories[index] ?? [], histories);
    const label = name ? text.branch(actions.length, name) : labMessages[language].originalRun;
    return html`<li aria-current=${current}>
      <button @click=${raises({ do: "switch", branch: id })}>
        <b>${index + 1}</b>
        <span>${label}</span>
      </button>
    </li>`;
  });

  return html`<h3>${text.branches}</h3>
    <ol>
      ${items}
    </ol>`;
}
