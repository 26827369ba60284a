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
  step-stage {
    scroll-margin-block: var(--header) 4px;
  }
  .result {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
  }
  .output {
    display: flex;
    flex-direction: column;
    grid-column: 1;
    align-self: start;
  }
  [data-status] > .output {
    padding-bottom: 6px;
  }
  /* The note on the interpreter would separate the closing sentences from the output. */
  .output > .interpreter {
    order: 1;
  }
  .output.from-start [role="log"] {
    flex-direction: column;
  }
  /* A card's menu may extend over the text around the picture. */
  .picture:focus-within {
    z-index: 2;
  }
  /* While the reader steps, the picture changes more often than the output, so it is nearer to the listing. */
  :host(:not([beside])) step-java ~ .result .picture {
    grid-row: 2;
    margin-top: 6px;
  }
  /* The picture's column has no width, so the host's layout stays as it is. block-layout.ts sets the properties. */
  :host([beside]) .result {
    grid-template: auto 1fr / minmax(0, 1fr) 0;
  }
  :host([beside]) .picture {
    --_beside-around: 80px;
    grid-area: 1 / 2 / 3;
    width: var(--_picture-width);
    margin: calc(-1 * var(--_code-height)) 0 0 var(--_picture-gap);
  }
  :host([beside]) step-stage {
    position: sticky;
    top: var(--_picture-top);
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
    .picture {
      display: none;
    }
  }
`;
