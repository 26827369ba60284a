// Draws gauges on a segment's card, which show how near the segment is to being rolled or deleted.
// A level is one bar of a gauge: a value, and the setting that limits it.

import { html, type TemplateResult } from "lit";

import type { SegmentLimits } from "../../engine/index.js";
import type { FilesMessages } from "../../messages/files.js";
import { level } from "../cluster/gauge.js";
import type { Card } from "./segment.js";

/** A greater limit, such as a default, is not drawn, because no experiment comes near it. */
const BYTES_MAX = 2 ** 20;
const MS_MAX = 3_600_000;

/** The levels of the active segment until it is rolled, or of another segment until it is deleted. */
export function limitsOf({ file, page, state }: Card, limits: SegmentLimits, text: FilesMessages): TemplateResult[] {
  const { nowMs, segmentBytes, segmentMs, retentionMs } = limits;
  const times = page.batches.map(({ maxTimestamp }) => maxTimestamp);
  // The card has only one page of the segment's batches. The segment's age is known only if that page has all of them.
  const hasAllTimes = times.length > 0 && times.length === page.total;

  const levels: TemplateResult[] = [];
  const addAge = (setting: string, limit: number, sinceMs: number): void => {
    if (!hasAllTimes || limit <= 0 || limit > MS_MAX) return;
    levels.push(level({ setting, value: Math.max(0, nowMs - sinceMs), limit }, "ms"));
  };

  if (state === "active") {
    if (segmentBytes <= BYTES_MAX)
      levels.push(level({ setting: "segment.bytes", value: file.size, limit: segmentBytes }, "B"));
    // `segment.ms` counts from the first batch, and `retention.ms` from the newest.
    addAge("segment.ms", segmentMs, times[0] ?? 0);
  } else {
    addAge("retention.ms", retentionMs, Math.max(...times));
  }
  if (levels.length === 0) return [];

  const note = state === "active" ? text.rollsAt : text.newestAge;
  return [html`<p class="level">${note}</p>`, ...levels];
}
