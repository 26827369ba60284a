// The text below the picture: a lesson's step with its question, or a caption made from the latest event.

import { html, nothing, type TemplateResult } from "lit";

import { caption } from "../captions.js";
import type { RecordView, Scene, StepView } from "../engine/index.js";
import { renderMarkup } from "../markup.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { listsOf } from "../views/cluster/clients.js";
import { shortLabel } from "../views/cluster/labels.js";
import { undoChanges } from "./branches.js";
import { opens, raises } from "./commands.js";
import { valueText } from "./counters.js";
import type { Player } from "./player.js";
import { areRecorded } from "./recorded.js";

export function markup(text: string): (TemplateResult | string)[] {
  return renderMarkup(text, { bold: (parts) => html`<b>${parts}</b>`, code: (code) => html`<code>${code}</code>` });
}

export function narration(player: Player, scene: Scene, language: Language): TemplateResult {
  const { step, playback } = player;
  return html`<div class="narration" aria-live=${playback.playing && !step ? "off" : "polite"}>
    ${step ? stepText(step, player, scene, language) : eventText(player, scene, language)}
  </div>`;
}

function stepText({ text, question }: StepView, player: Player, scene: Scene, language: Language): TemplateResult {
  const { step, lesson } = player.run.state;
  if (!question)
    return html`<p>${markup(text[language])} ${whyLost(player, scene, language)}</p>
      ${step === lesson.stepCount - 1 ? verdict(player, language) : nothing}`;
  return html`<p>${markup(text[language])}</p>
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

function verdict({ prediction, run }: Player, language: Language): TemplateResult | typeof nothing {
  const text = labMessages[language];
  const { steps, answer } = run.state.timeline;
  if (prediction === undefined || answer === undefined) return nothing;
  const question = steps.find((step) => step.question)?.question;
  const choices = question?.choices ?? [];
  const [guess, right] = [choices[prediction]?.[language] ?? "", choices[answer]?.[language] ?? ""];
  return html`<p class="verdict ${prediction === answer ? "right" : ""}">
    <span>${markup(question?.text[language] ?? "")}</span>
    ${prediction === answer ? text.predictionRight(right) : text.predictionWrong(guess, right)}
  </p>`;
}

function whyLost({ run }: Player, scene: Scene, language: Language): TemplateResult | typeof nothing {
  const items = scene.clients.flatMap(listsOf).flatMap(([, list]) => list.items);
  const records: RecordView[] = items.flatMap((item) => ("record" in item ? item.record : []));
  const record = records.find(({ mark }) => mark === "lost");
  if (!record) return nothing;
  return html`<button class="link" @click=${opens({ show: "record", record })}>
    ${labMessages[language].whyLost(shortLabel(record, run.state.lesson.cells))}
  </button>`;
}

function eventText(player: Player, scene: Scene, language: Language): TemplateResult {
  const text = labMessages[language];
  const { session, state } = player.run;
  const { lesson, position, timeline, opening } = state;
  const isPlain = lesson.scripted && lesson.stepCount === 0;
  const isAsWritten = isPlain && lesson.knobs.every(({ value, default: usual }) => value === usual);
  if (opening && isAsWritten) return html`<p>${(lesson.opening?.question ?? lesson.about)[language]}</p>`;
  if (position.atEnd && isAsWritten) return conclusion(player, scene, language);
  const latest = position.atEnd ? text.runEnds : caption(session.latestMarks(), timeline, language);
  return html`<p>${latest || text.runStarts} ${whyLost(player, scene, language)}</p>
    ${position.atEnd && isPlain ? failedFacts(player, language) : nothing}
    ${
      !lesson.scripted
        ? html`<p class="aside">
            ${text.changed}
            <button class="link" @click=${undoChanges(state)}>${text.reset}</button>
          </p>`
        : nothing
    }`;
}

/** Only for an author's own file. */
function failedFacts({ run }: Player, language: Language): TemplateResult | typeof nothing {
  const { facts } = run.session.checks();
  const count = facts.filter(({ holds }) => holds === false).length;
  if (count === 0 || areRecorded(run.state.lesson, facts)) return nothing;
  return html`<p class="verdict">
    ✗ <button class="link" @click=${opens({ show: "checks" })}>${labMessages[language].factsFail(count)}</button>
  </p>`;
}

/** The end of an experiment without steps: its summary, and the answers to its opening question. */
function conclusion(player: Player, scene: Scene, language: Language): TemplateResult {
  const { about, opening } = player.run.state.lesson;
  const { facts } = player.run.session.checks();
  return html`${failedFacts(player, language)}
    <p class="about">${about[language]} ${whyLost(player, scene, language)}</p>
    <p class="aside">
      ${opening?.asks.map(
        ({ label, fact }) =>
          html`<span
            >${label[language]}${labMessages[language].colon}<b
              >${valueText(facts.find(({ name }) => name === fact)?.value)}</b
            ></span
          >`,
      )}
    </p>`;
}
