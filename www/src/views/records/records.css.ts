import { css } from "lit";

export const recordsStyles = css`
  :host {
    display: flex;
    flex-direction: column;
    height: 100%;
    font-size: 12.5px;
  }
  .search {
    display: flex;
    gap: 10px;
    padding: 8px 12px 0;
  }
  [type="search"] {
    flex: 1;
    min-width: 0;
    padding: 4px 8px;
    border: 1px solid var(--_lane);
    border-radius: 6px;
    background: var(--_bg);
  }
  label {
    display: flex;
    align-items: center;
    gap: 3px;
  }
  .summary {
    margin: 4px 12px;
    color: var(--_soft);
    overflow-wrap: anywhere;
  }
  .scroller {
    flex: 1;
    min-height: 0;
    overflow: auto;
    scrollbar-width: thin;
    scroll-padding-top: 24px;
  }
  table {
    width: 100%;
    border-spacing: 0;
    table-layout: fixed;
  }
  th,
  td {
    padding: 0 5px;
    border-bottom: 1px solid var(--_line);
    text-align: start;
  }
  th {
    position: sticky;
    top: 0;
    height: 24px;
    background: var(--_bg);
    color: var(--_soft);
    font-size: 11.5px;
    font-weight: 600;
  }
  th,
  .row td {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .row {
    font: 11.5px/24px var(--_mono);
    cursor: pointer;
  }
  .row:hover,
  .row:has(+ .content) {
    background: var(--_accent-fill);
  }
  .time {
    width: 76px;
    color: var(--_soft);
    text-align: end;
  }
  th.position {
    width: 34%;
  }
  th.key {
    width: 17%;
  }
  th.headers {
    width: 66px;
  }
  .position button {
    display: flex;
    justify-content: space-between;
    gap: 6px;
    width: 100%;
    padding: 0;
    border: 0;
    background: none;
    outline-offset: -2px;
  }
  .position button > span {
    min-width: 0;
    overflow: hidden;
  }
  small,
  .null,
  td.headers,
  dt {
    color: var(--_soft);
  }
  small {
    font-size: 11.5px;
  }
  .null {
    font-style: italic;
  }
  td.headers span {
    display: none;
  }
  mark {
    padding-inline: 5px;
    border-radius: 8px;
    background: var(--_warn-fill);
    color: var(--_warn);
    font: 600 11px var(--_sans);
  }
  /* Beside the value, it would fill the column. */
  .value mark {
    display: table;
    margin-top: 4px;
    white-space: normal;
  }
  .content td {
    padding: 8px 12px;
    background: var(--_panel);
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
    margin: 0;
  }
  h3 {
    font-size: 12.5px;
  }
  dl {
    display: grid;
    grid-template-columns: fit-content(45%) minmax(0, 1fr);
    gap: 3px 12px;
    margin: 8px 0;
    overflow-wrap: anywhere;
  }
  dd {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 8px;
    margin: 0;
  }
  pre {
    max-height: 320px;
    margin: 0;
    overflow: auto;
    scrollbar-width: thin;
    font: 12px/18px var(--_mono);
    white-space: pre-wrap;
  }
  dl.headers pre {
    max-height: 90px;
  }
  .more {
    margin: 8px 12px;
  }

  @container view (min-width: 900px) {
    th.position,
    th.key,
    th.headers {
      width: 22%;
    }
    td.headers span {
      display: inline;
    }
  }
  @container view (max-width: 480px) {
    th:is(.time, .headers),
    td:is(.time, .headers) {
      width: 0;
      padding: 0;
    }
    th.position {
      width: 44%;
    }
    th.key {
      width: 22%;
    }
  }
`;
