// On a segment's card: how near it is to being rolled or deleted.

import { html, type TemplateResult } from "lit";

import type { SegmentLimits } from "../../engine/index.js";
import type { FilesMessages } from "../../messages/files.js";
import { level } from "../cluster/gauge.js";
import type { Card } from "./segment.js";

/** No experiment comes near a greater limit, such as the defaults. */
const BYTES_MAX = 2 ** 20;
const MS_MAX = 3_600_000;

export function limitsOf({ file, page, state }: Card, limits: SegmentLimits, text: FilesMessages): TemplateResult[] {
  const { nowMs, segmentBytes, segmentMs, retentionMs } = limits;
  const times = page.batches.map(({ maxTimestamp }) => maxTimestamp);
  const age = (setting: string, limit: number, since: number | undefined): TemplateResult[] =>
    since !== undefined && page.total === times.length && limit > 0 && limit <= MS_MAX
      ? [level({ setting, value: Math.max(0, nowMs - since), limit }, "ms")]
      : [];
  const size =
    segmentBytes <= BYTES_MAX ? [level({ setting: "segment.bytes", value: file.size, limit: segmentBytes }, "B")] : [];
  const [note, levels] =
    state === "active"
      ? [text.rollsAt, [...size, ...age("segment.ms", segmentMs, times[0])]]
      : [text.newestAge, age("retention.ms", retentionMs, times.length > 0 ? Math.max(...times) : undefined)];
  return levels.length > 0 ? [html`<p class="level">${note}</p>`, ...levels] : [];
}
