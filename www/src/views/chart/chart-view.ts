// The Chart tab: a bar for each value that the lesson measures. Bars with the same unit share a scale.

import { css, html, nothing, type TemplateResult } from "lit";

import { valueText } from "../../basics/format.js";
import type { LessonInfo, CounterView, Scene } from "../../engine/index.js";
import { clusterMessages } from "../../messages/cluster.js";
import type { Language } from "../../messages/language.js";
import { repeatedText } from "./repeated-text.js";

const amount = ({ value }: CounterView): number => (typeof value === "number" ? Math.max(0, value) : 0);

export function chartView(scene: Scene, { details }: LessonInfo, language: Language): TemplateResult {
  const { bars } = scene;
  const row = (bar: CounterView): TemplateResult => {
    const scaleMax = Math.max(1, ...bars.filter(({ unit }) => unit === bar.unit).map(amount));
    return html`<dt>${bar.label[language]}</dt>
      <dd>
        <svg aria-hidden="true">
          <rect class="track" width="100%" height="100%" rx="5" />
          <rect width="${(100 * amount(bar)) / scaleMax}%" height="100%" rx="5" />
        </svg>
      </dd>
      <dd><b>${valueText(bar.value)}</b> ${bar.value === undefined ? "" : bar.unit}</dd>`;
  };

  return html`<div class="chart" tabindex="0">
    ${details.includes("repeated-text") ? repeatedText(scene, clusterMessages[language]) : nothing}
    <dl>${bars.map(row)}</dl>
  </div>`;
}

export const chartStyles = css`
  .chart {
    display: flex;
    flex-direction: column;
    height: 100%;
    padding: 12px 18px;
    overflow: auto;
    outline-offset: -2px;
  }
  .chart dl {
    display: grid;
    grid-template-columns: fit-content(38%) 1fr auto;
    align-items: center;
    gap: 12px;
    margin: auto 0;
  }
  .repeated-text {
    display: flex;
    flex: none;
    justify-content: center;
    gap: 14px;
    min-height: 72px;
    font-size: 12.5px;
  }
  .repeated-text p {
    display: grid;
    align-content: center;
    margin: 0;
  }
  .repeated-text p:first-child {
    flex: none;
    max-width: 60%;
    overflow-wrap: anywhere;
  }
  .repeated-text mark {
    background: var(--_mark);
    color: inherit;
  }
  .repeated-text + dl {
    row-gap: 6px;
  }
  .chart dt {
    text-align: end;
  }
  .chart dd {
    min-width: 4ch;
    margin: 0;
    font-variant-numeric: tabular-nums;
    text-align: end;
  }
  .chart svg {
    display: block;
    width: 100%;
    height: 28px;
    fill: var(--_accent);
  }
  .chart .track {
    fill: var(--_panel);
  }
  @media (prefers-reduced-motion: no-preference) {
    .chart rect {
      transition: width 0.4s;
    }
  }
`;
