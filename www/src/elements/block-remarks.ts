// The remarks below a code block's output: what has mattered in its run, how the commands that ran differ from its
// text, and why it has stopped.

import { html, nothing, type TemplateResult } from "lit";

import { textOf } from "../chapter/blocks.js";
import { preparedLines } from "../chapter/plan/description.js";
import type { BlockRun } from "../chapter/runner.js";
import { changesOf, stopText, supplyNotes, type Verdict } from "../chapter/verdict.js";
import { withInlineCode } from "../dom/inline-code.js";
import type { Language } from "../messages/language.js";
import { planMessages } from "../messages/plan.js";
import { verdictMessages } from "../messages/verdict.js";
import { sentencesView } from "../views/sentences.js";
import type { ShownRun } from "./page-runner.js";

const code = (text: string | undefined): unknown => text && html`<pre tabindex="0">${text}</pre>`;

/** Lists, in a folded section, what was prepared before the block ran. */
function preparedView({ plan }: BlockRun, language: Language): unknown {
  const lines = preparedLines(plan, language);
  if (lines.length === 0) return nothing;
  return html`<details class="remark prepared">
    <summary>${planMessages[language].prepared}</summary>
    ${code(lines.join("\n"))}
  </details>`;
}

/** The closing sentences, once the block has ended or settled. `goTo` moves its picture to a sentence's moment. */
export function closingView({ closing }: ShownRun, language: Language, goTo: (us: number) => void): unknown {
  const sentences = closing?.sentences(language) ?? [];
  if (sentences.length === 0) return nothing;
  return html`<p class="closing">${sentencesView(sentences, language, goTo)}</p>`;
}

export const awaitsLaterBlock = ({ job, plan }: BlockRun): boolean =>
  plan.awaitedTopics.length > 0 && job.isRunning && job.consumer !== undefined && !job.hasReceived;

/** Whether a block has ended well without any output or use of Kafka, as one does that writes a file. */
function hasOnlySetUp({ job }: BlockRun): boolean {
  const { commands = [] } = job.outcome;
  const isLocal = commands.every(({ isForKafka, failures }) => !isForKafka && failures.length === 0);
  return !job.isRunning && commands.some(({ hasRun }) => hasRun) && isLocal && job.printed.length === 0;
}

export function remarksView(run: BlockRun, { repairs }: Verdict, language: Language): TemplateResult {
  const { block, stall, stop } = run.job;
  const why = stall === "needsInput" ? verdictMessages[language].needsInput : stopText(stop, language);
  // The plan's changes apply to the author's text, so they are not listed after an edit.
  const isUnedited = textOf(block) === block.text;
  const remarks = isUnedited ? changesOf(run.plan.commands ?? {}, language) : [];
  if (run.plan.missedStep) remarks.unshift(verdictMessages[language].afterMissedStep(run.plan.missedStep[language]));
  remarks.push(...supplyNotes(run.job.outcome, language));
  const hasReadEarlierSamples = run.plan.readsOnlySamples && run.job.hasReceived && run.job.supplies.length === 0;
  if (hasReadEarlierSamples) remarks.push(planMessages[language].readsSamples);
  if (hasOnlySetUp(run)) remarks.push(planMessages[language].onlySetsUp);
  if (awaitsLaterBlock(run)) remarks.push(planMessages[language].awaits(run.plan.awaitedTopics));
  if (why) remarks.push(why);

  return html`${repairs.map(({ text, repaired }) => html`<div class="remark repair">${text} ${code(repaired)}</div>`)}
  ${remarks.map((text) => html`<p class="remark">${withInlineCode(text)}</p>`)} ${preparedView(run, language)}`;
}

/** Says why a block is skipped, in the place of its buttons. */
export function skippedView(reason: string, editButton: unknown, isOpen: boolean, language: Language): TemplateResult {
  return html`<details class="remark skipped" data-status="skipped" ?open=${isOpen}>
    <summary>${planMessages[language].notRun}</summary>
    <p>${withInlineCode(reason)}</p>
    ${editButton}
  </details>`;
}
