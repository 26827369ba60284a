// The rows of controls: tabs, knobs, the transport and the footer.

import { html, nothing, type TemplateResult } from "lit";
import { live } from "lit/directives/live.js";

import { elapsed } from "../basics/format.js";
import { icon } from "../dom/icons.js";
import { landingPage } from "../engine/assets.js";
import type { KnobInfo, LessonInfo, StepKind } from "../engine/index.js";
import { labMessages, type LabMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import type { RunState } from "../run/run-state.js";
import { command, opens, raises, type Command } from "../views/commands.js";
import { choiceText, suggestion, undoChanges } from "./branches.js";
import { selectNeighbour } from "./keyboard.js";
import { beatAt } from "./playback.js";
import type { Player } from "./player.js";
import { actionOf } from "./step-action.js";

export function tabs<View extends string>(
  views: View[],
  selected: View,
  text: { views: string; tabs: Partial<Record<View, string>> },
  select: (view: View) => (event: Event) => void,
  panelId = "view",
): TemplateResult {
  return html`<div class="tabs" role="tablist" aria-label=${text.views} @keydown=${selectNeighbour}>
    ${views.map(
      (view) =>
        html`<button
          role="tab"
          aria-selected=${view === selected}
          aria-controls=${panelId}
          tabindex=${view === selected ? 0 : -1}
          @click=${select(view)}
        >
          ${text.tabs[view]}
        </button>`,
    )}
  </div>`;
}

function knob(info: KnobInfo, index: number, state: RunState, language: Language): TemplateResult {
  const { name, label, values, value: chosen } = info;

  // A setting with the knob's key overrides the knob.
  const actions = state.branches.find(({ current }) => current)?.actions ?? [];
  const setting = actions.findLast((action) => action.kind === "setting" && action.key === name);
  const effective = setting?.kind === "setting" ? setting.value : chosen;

  const choose = (value: string): ((event: Event) => void) =>
    value === chosen ? undoChanges(state) : raises({ do: "apply", action: { kind: "knob", name, value } });
  const buttons = values.map(
    ({ value, label }) =>
      html`<button
        role="radio"
        aria-checked=${value === effective}
        tabindex=${value === chosen ? 0 : -1}
        @click=${value === effective ? nothing : choose(value)}
      >
        ${label?.[language] ?? value}
      </button>`,
  );

  return html`<div class="knob">
    <span id="knob-${index}" class=${label ? "" : "key"}>${label?.[language] ?? name}</span>
    <div role="radiogroup" aria-labelledby="knob-${index}" @keydown=${selectNeighbour}>${buttons}</div>
  </div>`;
}

export function knobs(state: RunState, language: Language): TemplateResult {
  const { lesson } = state;

  return html`<div class="knobs">
    ${lesson.knobs.map((info, index) => knob(info, index, state, language))}
    <button class="link" @click=${opens({ show: "settings" })}>
      ${lesson.knobs.length > 0 ? labMessages[language].moreSettings : labMessages[language].settings}
    </button>
  </div>`;
}

function canGoBack({ run, isAtStart, hasLeadIn }: Player): boolean {
  const { step, position } = run.state;
  if (step === undefined) return position.us > 0 || Boolean(run.session?.latestMarks().length);
  return step > 0 || (!isAtStart && hasLeadIn);
}

/** The row with Back, Next and Play. `next` is what the host page offers at the end of a lesson. */
export function transport(player: Player, language: Language, next: unknown): TemplateResult {
  const text = labMessages[language];
  const { playback, isAtStart, isAtEnd } = player;
  const { step, lesson, position } = player.run.state;
  const hasEarlier = canGoBack(player);
  const offersRestart = isAtEnd && step !== undefined;

  return html`<div class="transport ${step === undefined ? "" : "steps"}">
    <button aria-disabled=${!hasEarlier} @click=${raises({ do: "move", direction: -1 })}>${text.back}</button>
    ${mainButton(player, language, next)}
    <button
      class="square"
      aria-label=${playback.playing ? text.pause : text.play}
      @click=${raises({ do: "play-or-pause" })}
    >
      ${icon(playback.playing ? "pause" : "play")}
    </button>
    ${step === undefined ? scrubber(player, text) : stepper(isAtStart ? -1 : step, lesson.stepCount, text)}
    ${offersRestart ? html`<button @click=${onFirstClick({ do: "first" })}>${text.restart}</button>` : nothing}
    <time>${elapsed(player.earlierShot?.us ?? position.us)}</time>
  </div>`;
}

/** The Next button. At the end of a lesson it offers the suggested knob value, and after that `next`. */
function mainButton(
  { run: { state }, isAtStart, isAtEnd, nextStep }: Player,
  language: Language,
  next: unknown,
): unknown {
  const text = labMessages[language];
  // A label can be a setting, which may wrap after each `.` or `=`.
  const button = (classes: string, label: string, click: (event: MouseEvent) => void): TemplateResult =>
    html`<button class="next ${classes}" title=${isAtEnd ? label : nothing} @click=${click}>
      ${label.split(/(?<=[.=])/).map((part) => html`${part}<wbr />`)}
    </button>`;

  if (!isAtEnd) {
    const label = actionOf(nextStep, state.lesson, language)?.label ?? (isAtStart ? text.start : text.next);
    return button("primary", label, raises({ do: "move", direction: 1 }));
  }
  if (state.step === undefined) return button("", text.restart, onFirstClick({ do: "first" }));

  const suggested = suggestion(state);
  if (!suggested) return next;

  const { knob, value } = suggested;
  const action = { kind: "knob", name: knob.name, value } as const;
  const label = text.tryKnob(choiceText(knob, value, language));
  return button("primary onward", label, onFirstClick({ do: "apply", action, stepsThrough: true }));
}

export function nextSlot(language: Language): TemplateResult {
  return html`<slot name="next" @click=${ignoreRepeatedClicks}>
    <button class="next" aria-disabled="true">${labMessages[language].lessonEnd}</button>
  </slot>`;
}

/** Does the job of `onFirstClick` for an element of the host page. */
const ignoreRepeatedClicks = {
  capture: true,
  handleEvent(event: MouseEvent): void {
    if (event.detail <= 1) return;
    event.preventDefault();
    event.stopPropagation();
  },
};

/**
 * Returns a listener that ignores the repeats of a multiple click. It is for buttons that take the place of Next, so
 * that a burst of clicks stops at the end of a lesson.
 */
function onFirstClick(detail: Command): (event: MouseEvent) => void {
  return (event) => {
    if (event.detail <= 1) raises(detail)(event);
  };
}

function stepper(current: number, count: number, text: LabMessages): TemplateResult {
  const dot = (_: unknown, step: number): TemplateResult =>
    html`<li class=${step <= current ? "reached" : ""}>
      <button
        aria-label=${text.step(step + 1, count)}
        aria-current=${step === current ? "step" : "false"}
        @click=${raises({ do: "step", step })}
      >
        ${step + 1}
      </button>
    </li>`;
  return html`<ol class="stepper" aria-label=${text.steps}>
    ${Array.from({ length: count }, dot)}
  </ol>`;
}

function scrubber(player: Player, text: LabMessages): TemplateResult {
  const { beats, stepBy, playback } = player;
  const { position } = player.run.state;
  const seek = ({ target }: Event): void => {
    if (target instanceof HTMLInputElement) command(target, { do: "seek", us: beats[target.valueAsNumber] ?? 0 });
  };
  const choose = ({ target }: Event): void => {
    if (target instanceof HTMLSelectElement) command(target, { do: "step-by", kind: target.value as StepKind });
  };

  return html`<div class="scrubber">
    <select aria-label=${text.stepBy} @change=${choose}>
      ${Object.entries(text.stepKinds).map(
        ([kind, label]) => html`<option value=${kind} .selected=${kind === stepBy}>${label}</option>`,
      )}
    </select>
    <input
      type="range"
      aria-label=${text.position}
      aria-valuetext=${elapsed(position.us)}
      max=${beats.length - 1}
      .value=${live(String(beatAt(beats, position.us)))}
      @input=${seek}
    />
    <button class="speed" aria-label=${text.speed(playback.speed)} @click=${raises({ do: "change-speed" })}>
      ${playback.speed}×
    </button>
  </div>`;
}

export function fullSizeLink({ fullSize }: LessonInfo, language: Language): TemplateResult | typeof nothing {
  const page = landingPage();
  if (!fullSize || !page) return nothing;
  const open = `?${new URLSearchParams({ lang: language, experiment: fullSize }).toString()}`;
  return html`<a href=${new URL(open, page).href} target="_blank">${labMessages[language].fullSize}</a>`;
}

export function footer(player: Player, language: Language): TemplateResult {
  const text = labMessages[language];
  const { lesson, step } = player.run.state;

  return html`<div class="footer">
    ${
      lesson.stepCount > 0
        ? html`<button class="link" @click=${raises({ do: "toggle-events" })}>
            ${step === undefined ? text.lessonMode : text.eventMode}
          </button>`
        : nothing
    }
    ${fullSizeLink(lesson, language)}
    <button class="link playground" @click=${raises({ do: "open-playground" })}>${text.playground}</button>
    <button class="link checks" @click=${opens({ show: "checks" })}>${text.checks}</button>
    <button class="link" @click=${opens({ show: "share" })}>${text.share}</button>
  </div>`;
}
