// The playground's rows of controls: the toolbar above the picture, and the clock below it.

import { html, nothing, svg, type TemplateResult } from "lit";
import { live } from "lit/directives/live.js";

import { elapsed } from "../basics/format.js";
import { icon } from "../dom/icons.js";
import { javaMessages } from "../messages/java.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { SPEEDS, type LiveRun, type TimeRange } from "../run/live-run.js";
import { command, raises } from "../views/commands.js";
import { opensMenu, request, requests } from "../views/playground-commands.js";
import { undoButton } from "./undo.js";

const SKIPS_S = [10, 60];
const MARKERS_MAX = 100;

/** The buttons that add a topic or a client, and the choice of the topic in the picture. */
export function clusterControls(
  { controls, canAct }: Pick<LiveRun, "controls" | "canAct">,
  shownTopic: string,
  language: Language,
  more?: TemplateResult,
): TemplateResult {
  const text = playgroundMessages[language];
  const { topics } = controls;
  const forms = (["topic", "partitions", "producer", "consumer", "shareConsumer"] as const).filter(
    (form) => form !== "partitions" || topics.length > 0,
  );
  const formButtons = (canAct ? forms : []).map(
    (form) => html`<button @click=${opensMenu({ menu: "form", form })}>+ ${text.toolbar[form]}</button>`,
  );

  const choose = ({ currentTarget }: Event): void => {
    if (currentTarget instanceof HTMLSelectElement)
      request(currentTarget, { do: "show-topic", topic: currentTarget.value });
  };
  const topicChoice = html`<select aria-label=${text.shownTopics} @change=${choose}>
    <option value="" .selected=${shownTopic === ""}>${text.allTopics}</option>
    ${topics.map(({ name }) => html`<option .selected=${name === shownTopic}>${name}</option>`)}
  </select>`;

  return html`${formButtons} ${more} ${topics.length > 1 ? topicChoice : nothing}`;
}

export function toolbar(
  run: Pick<LiveRun, "controls" | "canAct">,
  shownTopic: string,
  language: Language,
): TemplateResult {
  const text = playgroundMessages[language];
  const addJava = html`<button @click=${requests({ do: "show-java" })}>+ ${javaMessages[language].add}</button>`;

  return html`<div class="toolbar">
    <button @click=${raises({ do: "apply", action: { kind: "add-broker" } })}>+ ${text.toolbar.broker}</button>
    ${clusterControls(run, shownTopic, language, addJava)}
    <span class="others">
      <button @click=${opensMenu({ menu: "presets" })}>${text.presets}</button>
      <button @click=${requests({ do: "panel", panel: "editor" })}>${text.edit}</button>
      <button @click=${opensMenu({ menu: "share" })}>${labMessages[language].share}</button>
      <button @click=${opensMenu({ menu: "real" })}>${text.runForReal}</button>
    </span>
  </div>`;
}

/** Converts between instants and positions along a slider. Both are in microseconds. */
export interface TimeScale {
  positionOf(us: number): number;
  instantAt(position: number): number;
}

const LINEAR: TimeScale = { positionOf: (us) => us, instantAt: (position) => position };

/** The slider of the position. `marked` are the instants that have a dot. `stepUs` is a distance on the `scale`. */
export function timeSlider(
  { fromUs, toUs, stepUs }: TimeRange,
  nowUs: number,
  marked: { us: number }[],
  language: Language,
  scale = LINEAR,
): TemplateResult {
  const start = scale.positionOf(fromUs);
  const end = scale.positionOf(toUs);
  const min = Math.floor(start / stepUs);
  const max = Math.ceil(end / stepUs);
  const value = nowUs >= toUs ? max : Math.round(scale.positionOf(nowUs) / stepUs);
  const seek = ({ currentTarget: slider }: Event): void => {
    if (!(slider instanceof HTMLInputElement)) return;
    const us = Math.max(fromUs, Math.min(toUs, scale.instantAt(slider.valueAsNumber * stepUs)));
    command(slider, { do: "seek", us });
  };

  const markers = marked.filter(({ us }) => us >= fromUs && us <= toUs).slice(-MARKERS_MAX);
  const percentOf = (us: number): number => (100 * (scale.positionOf(us) - start)) / (end - start);

  return html`<div class="slider">
    <svg aria-hidden="true">${markers.map(({ us }) => svg`<circle cx="${percentOf(us)}%" cy="3" r="2.5" />`)}</svg>
    <input
      type="range"
      aria-label=${labMessages[language].position}
      aria-valuetext=${elapsed(nowUs)}
      min=${min}
      max=${max}
      .value=${live(String(value))}
      @input=${seek}
    />
  </div>`;
}

/** Play, speed and position. */
export function timeControls(run: LiveRun, marked: { us: number }[], language: Language): TemplateResult {
  const text = playgroundMessages[language];
  const lab = labMessages[language];
  const chooseSpeed = ({ currentTarget: select }: Event): void => {
    if (select instanceof HTMLSelectElement) request(select, { do: "speed", speed: Number(select.value) });
  };

  return html`<button class="primary toggle" @click=${raises({ do: "play-or-pause" })}>
      ${icon(run.playing ? "pause" : "play")} ${run.playing ? lab.pause : lab.play}
    </button>
    <select aria-label=${text.speed} @change=${chooseSpeed}>
      ${SPEEDS.map((speed) => html`<option value=${speed} .selected=${speed === run.speed}>${speed}×</option>`)}
    </select>
    ${timeSlider(run.range, run.state.position.us, marked, language)}
    <time>${elapsed(run.state.position.us)}</time>`;
}

export function clockBar(run: LiveRun, language: Language): TemplateResult {
  const text = playgroundMessages[language];
  return html`<div class="transport clock">
    ${undoButton(run, language)} ${timeControls(run, run.journal, language)}
    ${SKIPS_S.map(
      (seconds) =>
        html`<button class="skip" title=${text.skipAhead} @click=${requests({ do: "skip", us: seconds * 1e6 })}>
          +${seconds} s
        </button>`,
    )}
  </div>`;
}
