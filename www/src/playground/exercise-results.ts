// What the Java panel shows of an exercise: the check's progress, its verdict, and the solution.

import { css, html, nothing, type TemplateResult } from "lit";

import type { Button } from "../dom/button.js";
import { withInlineCode } from "../dom/inline-code.js";
import type { CheckProgress, ExerciseView, CheckFailure } from "../engine/index.js";
import { exerciseMessages } from "../messages/exercise.js";
import type { Language } from "../messages/language.js";
import type { Exercise } from "./exercise.js";

/** What the Java panel gives to the verdict's view. */
interface Editing {
  /** The code in the editor. */
  code: string | undefined;
  /** The code of the run in the picture. */
  runCode: string | undefined;
  button: Button;
  showRun(code: string, failure: CheckFailure): unknown;
}

type CheckResult = NonNullable<Exercise["result"]>;

export function verdictView(exercise: Exercise, editing: Editing, language: Language): TemplateResult | typeof nothing {
  const { progress, result, view } = exercise;
  if (progress) return progressView(progress, view, language);
  if (!result) return nothing;

  const { failure } = result.verdict;
  if (failure) return failureView(exercise, result, failure, editing, language);
  return passView(exercise, result, editing, language);
}

function progressView(
  { runs, total, survived }: CheckProgress,
  view: ExerciseView,
  language: Language,
): TemplateResult {
  const messages = exerciseMessages[language];
  const hasSurvivedAllKinds = view.faults.length > 0 && survived.length >= view.faults.length;
  return html`<div class="verdict">
    <progress aria-label=${messages.checking} value=${runs} max=${total}></progress>
    ${runs > 0 ? messages.progress(runs + 1, total) : messages.checking}
    ${hasSurvivedAllKinds ? html`<span>${messages.furtherRuns}</span>` : nothing}
  </div>`;
}

function passView(exercise: Exercise, result: CheckResult, editing: Editing, language: Language): TemplateResult {
  const messages = exerciseMessages[language];
  if (result.code !== editing.code) return html`<div class="verdict other">${messages.passedBeforeEdit}</div>`;
  if (!exercise.showsResult)
    return html`<div class="verdict other">
      ${editing.runCode === result.code ? messages.passedOtherRuns : messages.passedOtherCode}
    </div>`;

  return html`<div class="verdict passed" tabindex="0">
    <p><b>${messages.passed}</b> ${withInlineCode(result.verdict.summary[language])}</p>
    <p>${withInlineCode(exercise.view.explanation[language])}</p>
  </div>`;
}

function failureView(
  exercise: Exercise,
  result: CheckResult,
  failure: CheckFailure,
  editing: Editing,
  language: Language,
): TemplateResult {
  const messages = exerciseMessages[language];
  const show = (): unknown => editing.showRun(result.code, failure);
  if (!exercise.showsResult)
    return html`<div class="verdict other">
      ${messages.failedOtherRun} ${editing.button(messages.showFailingRun, show)}
    </div>`;

  const { replacedActions } = exercise;
  const label = failure.line === undefined ? messages.showRun : messages.showRunAt(failure.line);
  const causes = failure.causes.map((cause) => cause[language]).join(language === "zh" ? "" : " ");

  let note: unknown;
  if (result.code !== editing.code) note = messages.edited;
  else if (replacedActions) note = messages.foundAgain;
  else note = withInlineCode(result.verdict.summary[language]);

  return html`<div class="verdict failed" tabindex="0">
    <p>
      <b>${withInlineCode(failure.problem[language])}</b>
      ${withInlineCode(causes)}
    </p>
    <p>
      ${editing.button(label, show)}
      ${replacedActions ? editing.button(messages.replayLink, () => exercise.replayLink(replacedActions), "link") : nothing}
      <span>${note}</span>
    </p>
    <ol>
      ${failure.history.map((sentence) => html`<li>${withInlineCode(sentence[language])}</li>`)}
    </ol>
    ${failure.exception ? html`<pre>${failure.exception[language]}</pre>` : nothing}
  </div>`;
}

export function solutionView({ view }: Exercise, button: Button, use: () => void, language: Language): TemplateResult {
  const messages = exerciseMessages[language];
  return html`<section class="solution" aria-label=${messages.solution} tabindex="0">
    <p>${withInlineCode(view.explanation[language])}</p>
    <pre>${view.solution.trimEnd()}</pre>
    ${button(messages.useSolution, use)}
  </section>`;
}

export const exerciseStyles = css`
  .verdicts {
    display: flex;
    flex: none;
    max-height: 42%;
  }
  .verdicts:where(:has(.failed)) {
    max-height: calc(100% - 140px);
  }
  .verdicts:has(.failed) ~ .text {
    min-height: 96px;
  }
  .verdicts:has(.failed) ~ .screen {
    position: static;
  }
  .verdict,
  .solution {
    flex: 1;
    min-width: 0;
    padding: 6px 10px;
    overflow: auto;
    font-size: 13px;
    line-height: 1.45;
    overflow-wrap: anywhere;
  }
  .verdict.passed {
    background: var(--_data-fill);
  }
  .verdict.other {
    background: var(--_panel);
  }
  .verdict.failed {
    background: var(--_lost-fill);
  }
  :is(.verdict, .solution) p {
    margin: 2px 0;
  }
  .verdict ol {
    margin: 0;
    padding-inline-start: 24px;
    font-size: 12px;
    line-height: 16px;
  }
  .verdict span {
    margin-inline-start: 6px;
  }
  .verdict progress {
    width: 40%;
    margin-inline-end: 8px;
  }
  :is(.verdict, .solution) pre {
    margin: 6px 0;
    font: 12px/1.45 var(--_mono);
    white-space: pre-wrap;
  }
`;
