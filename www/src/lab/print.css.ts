import { css } from "lit";

/** On paper a lab is its picture and the text of all its steps. */
export const printStyles = css`
  .step-list {
    display: none;
  }
  @media print {
    .lab:not(.full-screen),
    .waiting:not(.full-screen) {
      display: block;
      height: auto;
      print-color-adjust: exact;
    }
    .heading,
    .knobs,
    .lab > .stage {
      break-after: avoid;
      break-inside: avoid;
    }
    /* The cluster takes only the height that it needs. */
    .view {
      container-type: inline-size;
    }
    .view:has(step-sequence, step-files, step-code) {
      height: 390px;
    }
    .tabs,
    .expand,
    .more,
    .knobs > .link,
    .transport,
    .footer,
    .popover,
    .engine-status,
    .cue,
    .caption:has(~ .step-list) {
      display: none;
    }
    .step-list {
      display: block;
      margin: 0;
      padding: 8px 14px 8px 34px;
      border-top: 1px solid var(--_line);
      font-size: 13px;
    }
    .step-list div code {
      margin-right: 1em;
    }
    .step-list li + li {
      margin-top: 3px;
      break-inside: avoid;
    }
  }
`;
