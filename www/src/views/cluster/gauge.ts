// Draws gauges on a client's card. A gauge shows how near the client is to the limits that end a wait, such as
// `batch.size` and `linger.ms`. It has one bar, called a level, for each limit.

import { css, html, type TemplateResult } from "lit";

import { grouped } from "../../basics/format.js";
import { partitionName } from "../../basics/partition-name.js";
import type { Gauge, Level, Wait } from "../../engine/index.js";
import type { Picture } from "./cluster-view.js";
import { shape, shapesIn } from "./shapes.js";
import { type Tone } from "./tones.js";

/** The least width of a level that is not empty, so that it can be seen. */
const PERCENT_MIN = 2;

function percent(value: number, limit: number): string {
  if (value >= limit) return "100%";
  if (value === 0) return "0%";
  return `${Math.max(PERCENT_MIN, Math.floor((100 * value) / limit))}%`;
}

/** Draws a value as a bar up to its setting's limit. `owner` is the client whose waits fill the bar. */
export function level(
  { setting, value, limit }: Level,
  unit: "B" | "ms",
  owner = "",
  tone: Tone = value >= limit ? "good" : "warn",
): TemplateResult {
  return html`<p class="level ${tone}">
    <code>${setting}</code> <span><b>${grouped(value)}</b>/${grouped(limit)} ${unit}</span>
    <svg height="5" aria-hidden="true">
      <rect width="100%" height="5" rx="2.5" />
      <rect data-shape=${shape.level(owner, setting)} width=${percent(value, limit)} height="5" rx="2.5" />
    </svg>
  </p>`;
}

export function gauge({ kind, partition, bytes, ms }: Gauge, client: string, { text }: Picture): TemplateResult {
  // Reaching the size limit of a record is an error, while reaching any other limit ends a wait.
  const toneOf = ({ value, limit }: Level): Tone | undefined => {
    if (kind !== "record-size") return undefined;
    return value > limit ? "bad" : "good";
  };

  return html`<div class="gauge" data-shape=${shape.rule(client, kind)}>
    <p class="note">${partition ? text.staysOn(partitionName(partition)) : text.gauges[kind]}</p>
    ${bytes.map((size) => level(size, "B", client, toneOf(size)))} ${ms && level(ms, "ms", client)}
  </div>`;
}

/** Animates the bar of the setting that a client waits for, if that bar is drawn. The animation takes `ms`. */
export function fillGauge(root: ParentNode, { subject, setting, fromUs, untilUs }: Wait, ms: number): Animation[] {
  if (!setting) return [];

  const [key, limitMs] = setting;
  const width = percent((untilUs - fromUs) / 1000, limitMs);
  return shapesIn(root, shape.level(subject, key)).map((bar) => bar.animate({ width }, ms));
}

export const levelStyles = css`
  .level {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    gap: 0 3px;
    margin: 0;
    font-size: 10.5px;
    line-height: 15px;
    letter-spacing: -0.03em;
  }
  .level code {
    font: inherit;
  }
  .level b {
    color: var(--tone, inherit);
  }
  .level svg {
    flex: 1 0 100%;
    width: 0;
    fill: var(--_line);
  }
  .level rect + rect {
    fill: var(--tone, var(--_warn));
  }
`;
