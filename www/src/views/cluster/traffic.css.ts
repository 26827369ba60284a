import { css } from "lit";

export const trafficStyles = css`
  .traffic {
    position: absolute;
    inset: 0;
    overflow: hidden;
    font-size: 12px;
    pointer-events: none;
  }
  .path,
  .message {
    position: absolute;
    top: 0;
    left: 0;
    opacity: 0;
  }
  .path {
    border-top: 2px dotted;
    color: var(--_accent);
    transform-origin: 0 1px;
  }
  .path::after {
    content: "";
    position: absolute;
    top: -6px;
    right: -4px;
    border: 5px solid transparent;
    border-right: 0;
    border-left: 9px solid;
  }
  .path.failed {
    color: var(--_lost);
  }
  .message {
    z-index: 1;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 4px;
    max-width: min(300px, 100%);
    margin: 0;
    padding: 3px 9px;
    border-radius: 13px;
    background: var(--_accent);
    box-shadow: 0 2px 8px #0004;
    color: var(--_on-accent);
    font-weight: 600;
    line-height: 20px;
  }
  .message.response {
    background: var(--_data);
  }
  .message.failed {
    background: var(--_lost);
  }
  .message .chip {
    line-height: 18px;
  }
  .message b {
    font: 600 11.5px/20px var(--_mono);
    overflow-wrap: anywhere;
  }
  .wait {
    position: absolute;
    inset: auto 0 2px;
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 0 10px;
    width: fit-content;
    max-width: calc(100% - 12px);
    margin: 0 auto;
    padding: 4px 12px 7px;
    overflow: hidden;
    border: 1px solid var(--_warn);
    border-radius: 8px;
    background: var(--_warn-fill);
    font-size: 13px;
    text-align: center;
    overflow-wrap: anywhere;
  }
  .wait time {
    font-weight: 700;
  }
  .wait code {
    align-self: center;
  }
  .wait i {
    position: absolute;
    inset: auto 0 0;
    height: 4px;
    background: var(--_warn);
    transform-origin: 0;
  }
`;
