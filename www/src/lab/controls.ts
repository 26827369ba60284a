// The rows of controls: tabs, knobs, the transport (Back, Next and Play) and the footer.
//
// The controls have two modes. In lesson mode they move between the steps of the narration. In event mode they move
// between the events of the simulation, and `state.step` is undefined.
// `raises` and `opens` return event listeners that send a command to the lab.

import { html, nothing, type TemplateResult } from "lit";
import { live } from "lit/directives/live.js";

import { elapsed } from "../basics/format.js";
import { icon } from "../dom/icons.js";
import { landingPage } from "../engine/assets.js";
import type { KnobInfo, LessonInfo, StepKind } from "../engine/index.js";
import { labMessages, type LabMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { currentBranch, type RunState } from "../run/run-state.js";
import { command, opens, raises, type Command } from "../views/commands.js";
import { choiceText, suggestion, undoChanges } from "./branches.js";
import { selectNeighbour } from "./keyboard.js";
import { beatAt } from "./playback.js";
import type { Player } from "./player.js";
import { actionOf } from "./step-action.js";

/** The stepper's position while the scene before the first step is shown. No dot is marked then. */
const BEFORE_FIRST_STEP = -1;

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

/** Draws a knob as a row of radio buttons, one for each of its values. */
function knob(info: KnobInfo, index: number, state: RunState, language: Language): TemplateResult {
  const { name, label, values, value: knobValue } = info;

  // The reader can also set the knob's key as a setting. That value overrides the knob, and is the one that is checked.
  const actions = currentBranch(state.branches)?.actions ?? [];
  const override = actions.findLast((action) => action.kind === "setting" && action.key === name);
  const checkedValue = override?.kind === "setting" ? override.value : knobValue;

  const choose = (value: string): ((event: Event) => void) => {
    // The knob has this value already, so the click only has to undo the override.
    if (value === knobValue) return undoChanges(state);
    return raises({ do: "apply", action: { kind: "knob", name, value } });
  };
  const buttons = values.map(
    ({ value, label: valueLabel }) =>
      html`<button
        role="radio"
        aria-checked=${value === checkedValue}
        tabindex=${value === knobValue ? 0 : -1}
        @click=${value === checkedValue ? nothing : choose(value)}
      >
        ${valueLabel?.[language] ?? value}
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
  const isEventMode = step === undefined;
  if (isEventMode) return position.us > 0 || Boolean(run.session?.latestMarks().length);

  // From the first step, Back returns to the scene before it, if that scene differs.
  return step > 0 || (!isAtStart && hasLeadIn);
}

/** The row with Back, Next and Play. `next` is what the host page offers at the end of a lesson. */
export function transport(player: Player, language: Language, next: unknown): TemplateResult {
  const text = labMessages[language];
  const { playback, isAtStart, isAtEnd } = player;
  const { step, lesson, position } = player.run.state;
  const hasEarlier = canGoBack(player);
  const isEventMode = step === undefined;
  // In event mode, the main button itself turns into Restart.
  const offersRestart = isAtEnd && !isEventMode;

  return html`<div class="transport ${isEventMode ? "" : "steps"}">
    <button aria-disabled=${!hasEarlier} @click=${raises({ do: "move", direction: -1 })}>${text.back}</button>
    ${mainButton(player, language, next)}
    <button
      class="square"
      aria-label=${playback.playing ? text.pause : text.play}
      @click=${raises({ do: "play-or-pause" })}
    >
      ${icon(playback.playing ? "pause" : "play")}
    </button>
    ${isEventMode ? scrubber(player, text) : stepper(isAtStart ? BEFORE_FIRST_STEP : step, lesson.stepCount, text)}
    ${offersRestart ? html`<button @click=${onFirstClick({ do: "first" })}>${text.restart}</button>` : nothing}
    <time>${elapsed(player.earlierShot?.us ?? position.us)}</time>
  </div>`;
}

/**
 * Draws the Next button. At the end of a run in event mode, it is Restart. At the end of a lesson, it offers a knob
 * value that the reader has not tried. Once all were tried, the host page's `next` takes its place.
 */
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

/** The slot for what the host page offers at the end of a lesson. If it is empty, it shows a disabled button. */
export function nextSlot(language: Language): TemplateResult {
  return html`<slot name="next" @click=${ignoreRepeatedClicks}>
    <button class="next" aria-disabled="true">${labMessages[language].lessonEnd}</button>
  </slot>`;
}

/** A listener that keeps the second and later clicks of a multiple click from the host page's element in the slot. */
const ignoreRepeatedClicks = {
  capture: true,
  handleEvent(event: MouseEvent): void {
    if (!isRepeatedClick(event)) return;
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
    if (!isRepeatedClick(event)) raises(detail)(event);
  };
}

function isRepeatedClick({ detail: clickCount }: MouseEvent): boolean {
  return clickCount > 1;
}

/** Draws a numbered dot for each step of a lesson. `current` counts from 0. */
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

/**
 * Draws the controls of event mode: what Next moves by, the slider and the speed.
 * The slider has one position for each beat, which is an instant at which something is drawn.
 */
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

/** A link to the full-size experiment, if this lesson is a smaller variant of one. */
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
