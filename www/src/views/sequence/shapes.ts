// The SVG for the parts of a laid-out diagram.

import { nothing, svg, type SVGTemplateResult } from "lit";

import type { FrameView, TimelineInfo } from "../../engine/index.js";
import { hasPayload } from "../frame/frame-text.js";
import { GAP_BAND_PX, LINE_PX, type Arrow, type Label, type Layout } from "./layout.js";
import { IS_BUILD_TIME } from "./text.js";

/** The distance from the middle of a line to its baseline. */
export const BASELINE_PX = 4;

/** The label on a background that hides the lanes behind it. */
export function labelShape({ x, y, width, lines, alignEnd }: Label): SVGTemplateResult {
  const textX = alignEnd ? x + width : x;
  const anchor = alignEnd ? "end" : "start";
  const texts = lines.map(
    (line, index) => svg`<text x=${textX} y=${y + BASELINE_PX + index * LINE_PX} text-anchor=${anchor}>${line}</text>`,
  );

  const height = (lines.length - 1) * LINE_PX + 12;
  return svg`<rect class="backing" x=${x - 2} y=${y - 6} width=${width + 4} height=${height} /> ${texts}`;
}

/** A shape's tooltip. A static picture has none, because Lit's server renderer cannot fill in a `<title>` of SVG. */
export function tooltip(text: string): SVGTemplateResult | typeof nothing {
  return IS_BUILD_TIME ? nothing : svg`<title>${text}</title>`;
}

/** Selects the arrow's color. */
export function trafficClass(frame: FrameView): string {
  if (!hasPayload(frame)) return "tcp";
  if (frame.api === "Produce") return frame.kind === "request" ? "produce" : "acknowledgement";
  if (frame.acknowledgement) return "acknowledgement";
  return frame.api === "Fetch" || frame.api === "ShareFetch" ? "fetch" : "other";
}

/**
 * The line ends in an arrowhead if the frame was delivered, a cross if it was lost, and a dot while it is in flight.
 */
export function arrowShape({ x1, y1, x2, y2 }: Arrow, outcome: FrameView["outcome"]): SVGTemplateResult {
  const degrees = (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;
  const end = {
    delivered: svg`<path class="tip" d="M-1 0l-9 -4v8z" transform="translate(${x2} ${y2}) rotate(${degrees})" />`,
    lost: svg`<path class="cross" d="M${x2 - 5} ${y2 - 5}l10 10m0 -10l-10 10" />`,
    "in-flight": svg`<circle class="tip" cx=${x2} cy=${y2} r="3.5" />`,
  }[outcome];
  // The line "hit" is the area that reacts to the pointer, and "shaft" is the visible line.
  return svg`<line class="hit" x1=${x1} y1=${y1} x2=${x2} y2=${y2} />
    <line class="shaft" x1=${x1} y1=${y1} x2=${x2} y2=${y2} />${end}`;
}

export function gapShape(y: number, width: number, text: string): SVGTemplateResult {
  return svg`<g class="gap">
    <rect y=${y} width=${width} height=${GAP_BAND_PX} />
    <text x=${width / 2} y=${y + GAP_BAND_PX / 2 + BASELINE_PX} text-anchor="middle">${text}</text>
  </g>`;
}

/** Replaces the part of a lane in which its node was paused, down or starting. */
export function outageShape(outage: TimelineInfo["outages"][number], x: number, layout: Layout): SVGTemplateResult {
  const { points, nowY } = layout;
  // The y of an instant. One that has not come yet is at the present, and one before the loaded entries is at the top.
  const yAt = (us: number | undefined): number => {
    if (us === undefined) return nowY;
    if (us < (points[0]?.us ?? 0)) return 0;
    const onLane = points.find((point) => point.us === us && point.lane === outage.lane);
    return (onLane ?? points.find((point) => point.us >= us))?.y ?? nowY;
  };

  const paused = yAt(outage.unresponsiveUs);
  const down = yAt(outage.downUs);
  const starting = yAt(outage.startUs);
  const up = yAt(outage.servingUs);
  return svg`<line class="erased" x1=${x} x2=${x} y1=${paused} y2=${up} />
    <line class="paused" x1=${x} x2=${x} y1=${paused} y2=${down} />
    <line class="down" x1=${x} x2=${x} y1=${down} y2=${starting} />
    <line class="starting" x1=${x} x2=${x} y1=${starting} y2=${up} />`;
}
