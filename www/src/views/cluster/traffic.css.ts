import { css } from "lit";

export const trafficStyles = css`
  .traffic,
  .path {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    overflow: hidden;
    pointer-events: none;
  }
  .path,
  .moving,
  .message {
    --color: var(--_accent);
  }
  :is(.path, .moving, .message).response {
    --color: var(--_data);
  }
  :is(.path, .moving, .message).failed {
    --color: var(--_lost);
  }
  :is(.path, .moving, .message).background {
    --color: var(--_lane);
  }
  .path {
    fill: none;
    stroke: var(--color);
    stroke-width: 2;
    stroke-linejoin: round;
  }
  .stage:has(.path) .wire:not(.broken) {
    opacity: 0;
  }
  .moving {
    position: absolute;
    z-index: 1;
    top: 0;
    left: 0;
    display: grid;
    gap: 2px;
    min-width: 20px;
    min-height: 20px;
    margin: 0;
    padding: 2px;
    border-radius: 7px;
    background: var(--color);
    color: var(--_bg);
    font: 700 12px/16px var(--_sans);
    text-align: center;
    opacity: 0;
  }
  .moving.background {
    min-width: 10px;
    min-height: 10px;
  }
  .moving .chip {
    padding: 0 2px;
    border: 0;
    font-weight: 400;
    line-height: 18px;
  }
  .timer {
    position: absolute;
    inset: auto 0 0;
    height: 3px;
    background: var(--_warn);
    transform-origin: 0;
  }

  .doing {
    display: flex;
    flex-flow: row wrap;
    align-content: center;
    align-items: center;
    gap: 3px 10px;
    padding: 4px 14px;
    overflow: hidden;
    font-size: 13px;
    contain: size;
  }
  .doing > * {
    margin: 0;
  }
  .doing .action {
    width: 100%;
    font-size: 15px;
    font-weight: 650;
  }
  .message,
  .wait {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 5px;
    padding: 1px 8px;
    border-left: 4px solid var(--color, var(--_warn));
    border-radius: 4px;
    background: var(--_panel);
    overflow-wrap: anywhere;
  }
  .message.background {
    color: var(--_soft);
  }
  .message.failed b {
    color: var(--_lost);
  }
  .wait {
    position: relative;
    padding-bottom: 4px;
    background: var(--_warn-fill);
  }
  .wait time {
    font-weight: 700;
  }
  @container lab (max-width: 560px) {
    /* The lane beside the brokers has room for one short label. The line below the picture has all of them. */
    .moving .chip {
      min-width: 18px;
      font-size: 11px;
      line-height: 16px;
    }
    .moving .chip.wide {
      font-size: 0;
    }
    .moving .chip + * {
      display: none;
    }
    .doing {
      padding-inline: 10px;
      font-size: 12px;
    }
  }
`;
