import { css } from "lit";

/** Text is measured with these sizes before it is drawn. */
export const LABEL_FONT_PX = 11.5;
export const NAME_FONT_PX = 12;

export const sequenceStyles = css`
  :host {
    display: flex;
    flex-direction: column;
    height: 100%;
  }
  .toolbar {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    align-items: center;
    gap: 0 12px;
    padding-top: 2px;
    font-size: 12px;
    color: var(--_soft);
  }
  .wait-text {
    flex: 1;
    color: var(--_warn);
    line-height: 14px;
    text-align: end;
    overflow-wrap: anywhere;
  }
  .step-fields {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 14px;
    margin: 0;
    padding: 3px 8px;
    border-left: 3px solid var(--_accent);
    background: var(--_mark);
    color: var(--_ink);
    font-size: 12px;
    line-height: 17px;
  }
  .step-fields code {
    padding: 0;
    background: none;
    font: 12px/17px var(--_mono);
    overflow-wrap: anywhere;
  }
  label {
    display: flex;
    align-items: center;
    gap: 5px;
    min-height: 24px;
    cursor: pointer;
  }
  input {
    margin: 0;
    accent-color: var(--_accent);
  }
  .scroller {
    position: relative;
    flex: 1;
    min-height: 0;
    border-block: 1px solid var(--_line);
    overflow: hidden auto;
    overflow-anchor: none;
    scrollbar-width: thin;
    scrollbar-gutter: stable;
  }
  .scroller:focus-visible {
    outline-offset: -2px;
  }
  svg {
    display: block;
    flex: none;
    user-select: none;
  }
  /* Out of the flow, so that the drawing never widens the element that is measured for it. */
  .scroller svg {
    position: absolute;
  }
  .headings {
    max-width: 100%;
  }
  text {
    font: ${LABEL_FONT_PX}px var(--_sans);
    fill: var(--_ink);
    text-rendering: geometricPrecision;
  }
  .headings text,
  .name text {
    font: 600 ${NAME_FONT_PX}px var(--_sans);
  }
  .backing {
    fill: var(--_bg);
    opacity: 0.9;
  }
  text.tick {
    font: 10px var(--_mono);
    fill: var(--_soft);
  }
  .lane {
    stroke: var(--_lane);
    stroke-width: 2;
  }
  .future {
    stroke-dasharray: 1 6;
    stroke-linecap: round;
  }
  .erased {
    stroke: var(--_bg);
    stroke-width: 4;
  }
  .paused {
    stroke: var(--_warn);
    stroke-width: 5;
    stroke-dasharray: 3 2;
  }
  .down {
    stroke: var(--_lost);
    stroke-width: 2;
    stroke-dasharray: 2 5;
  }
  .starting {
    stroke: var(--_warn);
    stroke-width: 2;
    stroke-dasharray: 6 4;
  }
  .now {
    stroke: var(--_accent);
  }
  .gap rect {
    fill: var(--_panel);
  }
  .gap text {
    font-size: 11px;
    fill: var(--_soft);
  }
  .frame {
    --traffic: var(--_meta);
    cursor: pointer;
  }
  .produce {
    --traffic: var(--_data);
  }
  .acknowledgement {
    --traffic: var(--_ack);
  }
  .fetch {
    --traffic: var(--_fetch);
  }
  .lost {
    --traffic: var(--_lost);
  }
  .frame text,
  .tip {
    fill: var(--traffic);
  }
  .hit {
    stroke: transparent;
    stroke-width: 14;
  }
  .shaft {
    stroke: var(--traffic);
    stroke-width: 1.5;
  }
  .response .shaft {
    stroke-dasharray: 6 3;
  }
  .tcp .shaft {
    stroke-dasharray: 2 3;
  }
  .cross {
    stroke: var(--_lost);
    stroke-width: 2.5;
  }
  .frame:hover .shaft,
  .selected .shaft,
  :focus-visible .active .shaft {
    stroke-width: 3;
  }
  .selected .backing,
  :focus-visible .active .backing {
    fill: var(--_mark);
    stroke: var(--_accent);
  }
  .selected text,
  :focus-visible .active text {
    fill: var(--_ink);
  }
  .note circle {
    fill: var(--_ink);
  }
  .failure circle,
  .failure text {
    fill: var(--_lost);
  }
`;
