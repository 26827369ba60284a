// The text below the picture: a lesson's step with its question, or a caption made from the latest event.

import { html, nothing, type TemplateResult } from "lit";
import { keyed } from "lit/directives/keyed.js";

import { valueText } from "../basics/format.js";
import { renderMarkup } from "../basics/markup.js";
import { captions, type Scene, type StepView, type TimelineInfo } from "../engine/index.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { areRecorded } from "../views/checks/recorded.js";
import { recordsOf, shortLabel } from "../views/cluster/labels.js";
import { shares } from "../views/cluster/load-shares.js";
import { opens, raises } from "../views/commands.js";
import { stepFields } from "../views/sequence/step-fields.js";
import { undoChanges } from "./branches.js";
import { doing } from "./doing.js";
import { nameMarker } from "./names.js";
import type { Player } from "./player.js";
import type { FittedScene } from "./scene-fitter.js";

type Parts = (TemplateResult | string)[];

/**
 * Renders a caption's bold text and code. `decorate` can add markup, such as the colours of names. It is applied to all
 * text outside code, and to code that is a single word.
 */
export function markup(text: string, decorate = (part: string): Parts => [part]): Parts {
  const decorateAll = (parts: Parts): Parts =>
    parts.flatMap((part) => (typeof part === "string" ? decorate(part) : part));
  return decorateAll(
    renderMarkup(text, {
      bold: (parts: Parts) => html`<b>${decorateAll(parts)}</b>`,
      code: (code) => html`<code>${/^[\w-]+$/.test(code) ? decorate(code) : code}</code>`,
    }),
  );
}

/** Draws the caption. If the cluster is in view, the names in the caption get the colours of their shapes there. */
export function narration(
  player: Player,
  { scene, keys }: FittedScene,
  language: Language,
  isClusterInView: boolean,
): TemplateResult {
  const { step, playback } = player;
  const { shots, lesson } = player.run.state;
  const stepScene = isClusterInView ? shots?.at(-1)?.scene : undefined;
  const withNames = (text: string): Parts => markup(text, stepScene && nameMarker(stepScene, lesson, keys));

  let content: TemplateResult;
  if (player.isAtStart) content = html`<p class="about">${withNames(lesson.about[language])}</p>`;
  else if (step) content = stepText(withNames(step.text[language]), step, player, scene, language);
  else content = eventText(player, scene, language);

  // During a step's animation the caption is hidden ("pending"). It keeps its space, so that the picture does not move
  // when it appears.
  return html`<div class="caption">
    <div class="narration" aria-live=${playback.playing && !step ? "off" : "polite"}>
      ${keyed(playback.shotInterval === undefined, html`<div class=${playback.shotInterval ? "pending" : ""}>${content}</div>`)}
    </div>
    ${doing(player, keys, language)}
  </div>`;
}

/** A caption that is only measured, and is as tall as that of `step`. Without a step, it is the lesson's opening. */
export function captionSample(
  player: Player,
  step: StepView | undefined,
  scene: Scene,
  language: Language,
): TemplateResult {
  const content = step
    ? stepText(markup(step.text[language]), step, player, scene, language)
    : html`<p class="about">${markup(player.run.state.lesson.about[language])}</p>`;
  return html`<div class="caption">
    <div class="narration"><div>${content}</div></div>
  </div>`;
}

/** All steps, for paper and for readers without script. */
export function stepList({ steps }: TimelineInfo, language: Language): TemplateResult | typeof nothing {
  if (steps.length === 0) return nothing;

  const items = steps.map(({ text, frame, question }) => {
    const questionText = question ? markup(question.text[language]) : nothing;
    const fields = frame ? html`<div>${stepFields(frame)}</div>` : nothing;
    return html`<li>${markup(text[language])} ${questionText} ${fields}</li>`;
  });
  return html`<ol class="step-list">
    ${items}
  </ol>`;
}

/** Draws a step's caption, followed by its prediction question or, at the last step, the verdict on the prediction. */
function stepText(text: Parts, step: StepView, player: Player, scene: Scene, language: Language): TemplateResult {
  const { question } = step;
  const { lesson, timeline } = player.run.state;

  if (!question) {
    const isLast = step === timeline.steps[lesson.stepCount - 1];
    return html`<p>${text} ${whyLink(player, scene, language)}</p>
      ${isLast ? verdict(player, language) : nothing}`;
  }

  return html`<p>${text}</p>
    <div class="question" role="group" aria-labelledby="question">
      <p id="question">${markup(question.text[language])}</p>
      <span class="choices">
        ${question.choices.map(
          (label, choice) =>
            html`<button aria-pressed=${player.prediction === choice} @click=${raises({ do: "predict", choice })}>
              ${label[language]}
            </button>`,
        )}
      </span>
      ${player.prediction === undefined ? nothing : html`<small>${labMessages[language].predictionNoted}</small>`}
    </div>`;
}

/** Says whether the reader's prediction was right. */
function verdict({ prediction, run }: Player, language: Language): TemplateResult | typeof nothing {
  const text = labMessages[language];
  const { steps, answer } = run.state.timeline;
  if (prediction === undefined || answer === undefined) return nothing;

  const question = steps.find((step) => step.question)?.question;
  const choices = question?.choices ?? [];
  const guess = choices[prediction]?.[language] ?? "";
  const right = choices[answer]?.[language] ?? "";

  return html`<p class="verdict ${prediction === answer ? "right" : ""}">
    <span>${markup(question?.text[language] ?? "")}</span>
    ${prediction === answer ? text.predictionRight(right) : text.predictionWrong(guess, right)}
  </p>`;
}

/** A link such as "Why was it lost?", for the first record with an anomaly. */
function whyLink({ run }: Player, scene: Scene, language: Language): TemplateResult | typeof nothing {
  const ofShareGroup = shares?.whyLink(scene, run.state.lesson.cells, language);
  if (ofShareGroup) return ofShareGroup;

  const { why } = labMessages[language];
  const records = recordsOf(scene);
  for (const anomaly of ["lost", "skipped", "missed", "duplicate", "reordered"] as const) {
    const record = records.find(({ mark }) => mark === anomaly);
    if (record)
      return html`<button class="link" @click=${opens({ show: "record", record })}>
        ${why[anomaly](shortLabel(record, run.state.lesson.cells, scene))}
      </button>`;
  }
  return nothing;
}

/** Draws the caption outside a lesson's steps: an experiment's opening or conclusion, or else the latest event. */
function eventText(player: Player, scene: Scene, language: Language): TemplateResult {
  const text = labMessages[language];
  const { session, state } = player.run;
  const { lesson, position, timeline, opening } = state;

  // `lesson.scripted` means that the reader has changed nothing but knobs.
  const isScriptedWithoutSteps = lesson.scripted && lesson.stepCount === 0;
  // The author's opening and conclusion describe only the run with the default knobs.
  const isAuthorsRun = isScriptedWithoutSteps && lesson.knobs.every((knob) => knob.value === knob.default);
  if (opening && isAuthorsRun) return html`<p>${lesson.opening?.question[language] || lesson.about[language]}</p>`;
  if (position.atEnd && isAuthorsRun) return conclusion(player, scene, language);

  const latest = position.atEnd ? text.runEnds : captions?.caption(session?.latestMarks() ?? [], timeline, language);
  const changeNotice = lesson.scripted
    ? nothing
    : html`<p class="aside">
        ${text.changed}
        <button class="link" @click=${undoChanges(state)}>${text.reset}</button>
      </p>`;
  return html`<p>${latest || text.runStarts} ${whyLink(player, scene, language)}</p>
    ${position.atEnd && isScriptedWithoutSteps ? failedFacts(player, language) : nothing} ${changeNotice}`;
}

/** A link to the facts that do not hold. It is shown only for an author's own file. */
function failedFacts({ run }: Player, language: Language): TemplateResult | typeof nothing {
  const facts = run.session?.checks().facts ?? [];
  const count = facts.filter(({ holds }) => holds === false).length;
  if (count === 0 || areRecorded(run.state.lesson, facts)) return nothing;

  return html`<p class="verdict">
    ✗ <button class="link" @click=${opens({ show: "checks" })}>${labMessages[language].factsFail(count)}</button>
  </p>`;
}

/** The end of an experiment without steps: its summary, and the answers to its opening question. */
function conclusion(player: Player, scene: Scene, language: Language): TemplateResult {
  const { about, opening } = player.run.state.lesson;
  const facts = player.run.session?.checks().facts ?? [];
  const answers = opening?.asks.map(({ label, fact }) => {
    const value = valueText(facts.find(({ name }) => name === fact)?.value);
    return html`<span>${label[language]}${labMessages[language].colon}<b>${value}</b></span>`;
  });

  return html`${failedFacts(player, language)}
    <p class="about">${about[language]} ${whyLink(player, scene, language)}</p>
    <p class="aside">${answers}</p>`;
}
