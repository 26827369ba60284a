// Keys, sizes, gauges, and the lines between cards.

import { css } from "lit";

export const ruleStyles = css`
  i.key {
    padding-inline: 3px;
    border-radius: 3px 3px 0 0;
    background: var(--fill, var(--_panel));
    color: var(--_ink);
    font: 10.5px/14px var(--_mono);
  }
  .key rect {
    fill: var(--fill);
  }
  .key text,
  .size text {
    fill: var(--_ink);
    font: 10px var(--_mono);
    text-anchor: middle;
  }
  .size path {
    fill: none;
    stroke: var(--_soft);
  }

  .key-paths,
  .gauge {
    width: 100%;
    padding-bottom: 3px;
    font-size: 10.5px;
    line-height: 15px;
  }
  .key-paths {
    display: grid;
    gap: 3px;
    container-type: inline-size;
  }
  .key-path {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 0 3px;
  }
  .key-path b {
    white-space: nowrap;
  }
  @container (max-width: 185px) {
    .hash {
      display: none;
    }
  }

  .lines {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    overflow: visible;
    fill: none;
    stroke-width: 1.5;
    stroke-linejoin: round;
    pointer-events: none;
  }
  .stage:has(.moving) .lines {
    opacity: 0.3;
  }
  .assignor {
    padding: 0 5px 2px;
  }
  .lines path {
    stroke: var(--tone, var(--_soft));
  }
  .lines [class^="key"] {
    stroke: color-mix(in srgb, var(--fill) 70%, var(--_ink));
    stroke-width: 2;
  }
`;
