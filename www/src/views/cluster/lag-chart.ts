// A group's lag over time, as a small chart.

import { html, nothing, type TemplateResult } from "lit";

import type { Picture } from "./cluster-view.js";

const WIDTH = 120;
const HEIGHT = 24;
/**
 * The least ranges of the two axes. While the data is shorter or lower, the chart does not fill its area, and visibly
 * grows.
 */
const SPAN_US_MIN = 6e6;
const PEAK_MIN = 6;

export function lagChart(id: string, lag: number, { scene, us, text }: Picture): TemplateResult | typeof nothing {
  const samples = scene.lagCharts?.find(({ group }) => group === id)?.points;
  if (!samples) return nothing;

  // Each point is a time in microseconds and a lag. The current lag is the last point.
  const points = [...samples, [us, lag] as const];
  const [start] = samples[0] ?? [us];
  const peak = Math.max(...points.map(([, value]) => value));

  const x = (pointUs: number): string => (((pointUs - start) * WIDTH) / Math.max(SPAN_US_MIN, us - start)).toFixed(1);
  // The y axis points down, and keeps a margin of 1 px at the top and the bottom.
  const y = (value: number): string => (HEIGHT - 1 - (value * (HEIGHT - 2)) / Math.max(PEAK_MIN, peak)).toFixed(1);
  const line = points.map(([pointUs, value]) => `L${x(pointUs)} ${y(value)}`).join("");

  return html`<div class="lag-chart">
    <svg width=${WIDTH} height=${HEIGHT} viewBox="0 0 ${WIDTH} ${HEIGHT}" aria-hidden="true">
      <path d="M0 ${HEIGHT - 1}${line}V${HEIGHT - 1}H${WIDTH}z" />
    </svg>
    <span class="note">${text.lagChart}</span>
  </div>`;
}
