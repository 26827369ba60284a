// The Charts panel: throughput and consumer lag over the minute before the run's position.

import { html, svg, type TemplateResult } from "lit";

import { elapsed, grouped } from "../basics/format.js";
import type { PlaygroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";

const POINTS = 60;
const POINT_US = 1_000_000;
/** The height of a plot in its own units. Its width is one unit for each point. */
const HEIGHT = 100;
const TONES = ["accent", "good", "violet", "warn", "bad"];

interface Line {
  label: string;
  values: number[];
}

export function chartsPanel({ session, state }: LiveRun, text: PlaygroundMessages): TemplateResult {
  // The range ends at a whole second, so that the lines move sideways without changing shape.
  const toUs = Math.max(POINT_US, Math.floor(state.position.us / POINT_US) * POINT_US);
  const points = Math.min(POINTS, toUs / POINT_US);
  const fromUs = toUs - points * POINT_US;
  const { produced, consumed, lag } = session.series(fromUs, toUs, points);

  const span: [string, string] = [elapsed(fromUs), elapsed(fromUs + POINTS * POINT_US)];
  const throughput = [
    { label: text.charts.produced, values: produced },
    { label: text.charts.consumed, values: consumed },
  ];
  const lags = lag.map(({ group, values }) => ({ label: group, values }));

  return html`<div class="charts" tabindex="0">
    ${plot(text.charts.throughput, throughput, span)}
    ${lags.length > 0 ? plot(text.charts.lag, lags, span) : html`<p class="note">${text.charts.noGroups}</p>`}
  </div>`;
}

/** The first of 1, 2, 5, 10, 20… that is greater than `value`. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, value)));
  return power * ([1, 2, 5].find((factor) => factor * power > value) ?? 10);
}

function plot(title: string, lines: Line[], [from, to]: [string, string]): TemplateResult {
  const top = roundUp(Math.max(...lines.flatMap(({ values }) => values)));
  const tone = (index: number): string => `${TONES[index % TONES.length]} ${index % 2 === 1 ? "dashed" : ""}`;
  const points = (values: number[]): string => values.map((value, x) => `${x},${HEIGHT * (1 - value / top)}`).join(" ");

  return html`<figure>
    <figcaption>
      <h3>${title}</h3>
      ${lines.map(
        ({ label, values }, index) =>
          html`<span class="key ${tone(index)}">${label} <b>${grouped(Math.round(values.at(-1) ?? 0))}</b></span>`,
      )}
    </figcaption>
    <div class="axis y"><span>${grouped(top)}</span><span>0</span></div>
    <svg viewBox="0 0 ${POINTS - 1} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
      ${lines.map(({ values }, index) => svg`<polyline class=${tone(index)} points=${points(values)} />`)}
    </svg>
    <div class="axis x"><span>${from}</span><span>${to}</span></div>
  </figure>`;
}
