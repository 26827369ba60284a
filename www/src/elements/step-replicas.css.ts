// The look of logs side by side.

import { css } from "lit";

import { shared } from "./theme.js";

/** A cell by what a broker has there; legends use it too. */
export const copyStyles = css`
  .cell {
    position: relative;
    min-width: 0;
    height: 22px;
    border: 1.5px solid transparent;
    border-radius: 4px;
    font: 11px/19px var(--_mono);
    text-align: center;
  }
  @media (pointer: coarse) {
    .cell {
      height: 26px;
      line-height: 23px;
    }
  }
  .ok,
  .committed {
    background: var(--_data-fill);
  }
  .above {
    border-color: var(--_data);
  }
  .missing {
    border: 1.5px dashed var(--_lane);
    color: transparent;
  }
  .diverging,
  .lost {
    border: 1.5px solid var(--_lost);
    background: var(--_lost-fill);
    color: var(--_lost);
    font-weight: 600;
  }
  .lost {
    border-style: dashed;
  }
  .legend {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 14px;
    list-style: none;
    margin: 0;
    padding: 0;
    font-size: 12px;
    color: var(--_soft);
  }
  .legend li {
    display: flex;
    gap: 6px;
    align-items: center;
  }
  .legend i {
    width: 18px;
    height: 14px;
  }
`;

export const replicasStyles = [
  shared,
  copyStyles,
  css`
    header {
      display: flex;
      flex-wrap: wrap;
      gap: 2px 14px;
      align-items: baseline;
      margin-bottom: 6px;
      font-size: 13px;
    }
    header h3 {
      color: var(--_ink);
    }
    .sets {
      display: flex;
      flex-wrap: wrap;
      gap: 2px 14px;
      font: 12px/1.6 var(--_mono);
      color: var(--_soft);
    }
    .sets b {
      color: var(--_ink);
    }
    header .link {
      font-size: 12px;
    }
    .move {
      margin-inline-start: auto;
      display: flex;
      gap: 4px;
    }
    header.narrow {
      align-items: center;
      gap: 2px 8px;
    }
    .narrow .sets {
      column-gap: 9px;
    }
    .narrow .sets,
    .narrow .link {
      order: 1;
    }
    .move button {
      min-width: 32px;
      line-height: 20px;
      padding: 1px 8px;
    }
    .narrow .move button {
      min-width: 28px;
    }
    .move button:disabled {
      opacity: 0.4;
      cursor: default;
    }
    .grid {
      display: grid;
      gap: 5px;
    }
    [role="row"] {
      display: grid;
      grid-template-columns: 196px repeat(var(--columns), minmax(0, 1fr));
      gap: 3px;
      align-items: center;
    }
    .narrow [role="row"] {
      grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
    }
    .narrow .name {
      grid-column: 1 / -1;
      margin-top: 3px;
    }
    .narrow .cell {
      font-size: 10px;
    }
    .narrow .offsets .name {
      display: none;
    }
    .offsets {
      font: 10.5px/1.2 var(--_mono);
      color: var(--_soft);
      text-align: center;
    }
    .name {
      text-align: start;
      font-size: 12.5px;
      line-height: 1.3;
      white-space: nowrap;
      overflow: hidden;
      text-overflow: ellipsis;
    }
    .told .name,
    .offsets .name {
      color: var(--_soft);
    }
    .name i {
      font-style: normal;
      color: var(--_soft);
    }
    .name i.leads {
      color: var(--_accent);
      font-weight: 600;
    }
    .name small {
      display: block;
      font: 10.5px/1.4 var(--_mono);
      color: var(--_soft);
    }
    .narrow .name small {
      display: inline;
      margin-inline-start: 6px;
    }
    .down .name b {
      text-decoration: line-through;
    }
    .told {
      border-bottom: 1px solid var(--_line);
      padding-bottom: 5px;
    }
    .cell[data-at] {
      cursor: pointer;
    }
    .cell[aria-selected="true"] {
      outline: 2px solid var(--_accent);
    }
    /* The high watermark and the log's end are lines between two cells. */
    .hw::before,
    .end::after,
    .start::before {
      content: "";
      position: absolute;
      inset: -4px auto -4px -4px;
      border-inline-start: 2.5px solid var(--_accent);
    }
    .end::after {
      inset: -1.5px auto -1.5px -4px;
      border-inline-start: 2.5px solid var(--_ink);
    }
    .hw.end::after {
      inset-block: 4px;
    }
    .start::before {
      border-color: var(--_soft);
    }
  `,
];
