import { css } from "lit";

export const blockStyles = css`
  :host {
    margin-block: 6px 16px;
  }
  .buttons,
  .primary,
  .engine-status {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 12px;
    margin: 0;
    font-size: 13px;
  }
  .buttons button {
    min-height: 28px;
  }
  .buttons .primary {
    gap: 4px;
  }
  .buttons .for-real {
    margin-inline-start: auto;
    color: var(--_soft);
  }
  step-real-steps {
    margin-top: 6px;
    padding: 4px 10px;
    border: 1px solid var(--_line);
    border-radius: 8px;
  }
  .icon {
    width: 14px;
    height: 14px;
    fill: currentColor;
  }
  .scene,
  .result {
    scroll-margin-block: var(--header) 4px;
  }
  /* A sticky lab ends with the text beside it. */
  .scene:has(step-java):not(:has(step-stage)) {
    min-height: min(100svh - 72px, 660px);
  }
  .closing,
  .remark {
    margin: 6px 0 0;
    font-size: 13px;
  }
  details.remark {
    color: var(--_soft);
    overflow-wrap: anywhere;
  }
  .remark summary {
    cursor: pointer;
  }
  .skipped p {
    margin: 4px 0;
  }
  .skipped p::first-letter {
    text-transform: uppercase;
  }
  .repair {
    padding-left: 8px;
    border-left: 3px solid var(--_lost);
  }
  /* A wrapped line would seem to lack a backslash. It must not widen the host's column. */
  .remark pre {
    contain: inline-size;
    font: 12px/1.55 var(--_mono);
    white-space: pre;
    overflow-x: auto;
  }
  p[role="alert"] {
    white-space: pre-line;
  }
  [role="alert"] {
    margin: 6px 0 0;
    color: var(--_lost);
    overflow-wrap: anywhere;
  }
  @media print {
    .buttons,
    .skipped,
    .entry,
    step-stage {
      display: none;
    }
  }
`;
