// The styles of the Files tab. A segment is a "card", and the row of its batches is a "strip". A "sample" is a symbol
// in the legend.

import { css } from "lit";

export const filesStyles = css`
  :host {
    --hatched: repeating-linear-gradient(135deg, var(--_data-fill) 0 2px, var(--_bg) 2px 5px);
    display: flex;
    flex-direction: column;
    gap: 6px;
    height: 100%;
    padding: 8px 14px 2px;
    container-type: inline-size;
  }
  :host > * {
    flex: none;
  }
  p {
    margin: 0;
  }
  button:disabled,
  button[aria-disabled="true"] {
    cursor: default;
  }

  /* ---- The toolbar, and the notices below it ---- */
  .toolbar {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 6px;
    font-size: 12.5px;
  }
  .toolbar :is(select, input, button) {
    height: 26px;
  }
  .toolbar :is(select, input) {
    min-width: 0;
    padding: 0 4px;
    border: 1px solid var(--_line);
    border-radius: 6px;
    background: var(--_bg);
    text-overflow: ellipsis;
  }
  .toolbar button:not(.link) {
    padding: 0 9px;
  }
  .toolbar [aria-disabled="true"] {
    color: var(--_lane);
  }
  .directory {
    width: 14.5em;
    font-weight: 600;
  }
  .files {
    width: 7.4em;
  }
  .files.open {
    flex: 0 1 27em;
    font: 12px var(--_mono);
  }
  .find {
    display: flex;
  }
  .find select {
    border-radius: 6px 0 0 6px;
  }
  .find input {
    width: 5.5em;
    border-left: 0;
    border-radius: 0 6px 6px 0;
  }
  .actions {
    display: flex;
    gap: 6px;
    margin-inline-start: auto;
  }
  .actions .link {
    margin-inline-start: 4px;
  }
  .notice {
    padding: 2px 8px;
    border-radius: 6px;
    background: var(--_warn-fill);
    color: var(--_warn);
    font-size: 12px;
    overflow-wrap: anywhere;
  }
  .sentence {
    color: var(--_soft);
    font-size: 13px;
  }
  .lookup {
    flex: none;
    min-height: 42px;
  }
  .key {
    padding: 0 3px 2px;
    border-radius: 3px 3px 0 0;
    background: var(--_group);
    color: var(--_ink);
  }
  .drop {
    display: grid;
    flex: 1;
    place-items: center;
    margin-bottom: 8px;
    padding: 20px;
    border: 2px dashed var(--_accent);
    border-radius: 10px;
    color: var(--_accent);
    pointer-events: none;
  }

  /* ---- The steps of a lookup ---- */
  .steps {
    display: flex;
    gap: 4px;
    margin: 0;
    padding: 0;
    list-style: none;
    font-size: 12px;
  }
  .steps li {
    flex: 1;
    padding: 3px 8px;
    border-radius: 7px;
    background: var(--_panel);
    color: var(--_soft);
  }
  .steps b {
    display: block;
    font-weight: 600;
  }
  .steps .reached {
    background: var(--_accent-fill);
    color: var(--_ink);
  }
  .steps .reached b {
    color: var(--_accent);
  }

  /* ---- The cards of segments ---- */
  .picture {
    position: relative;
    display: grid;
    flex: 1;
    align-content: start;
    min-height: 0;
    overflow: auto;
    scrollbar-width: thin;
  }
  .compaction {
    grid-template-columns: auto 1fr;
    gap: 12px;
    align-items: center;
    outline-offset: -2px;
  }
  .cards {
    display: flex;
    flex-wrap: wrap;
    align-items: start;
    gap: 8px;
    min-width: 0;
  }
  .card {
    max-width: 100%;
    padding: 4px 8px;
    border: 1px solid var(--_line);
    border-radius: 10px;
  }
  .card.chosen {
    border-color: var(--_accent);
  }
  .card.deleted {
    border-style: dashed;
    border-color: var(--_lane);
  }
  .name {
    min-height: 24px;
    padding: 0 2px;
    border: 0;
    font: 700 12px/24px var(--_mono);
    text-align: start;
    overflow-wrap: anywhere;
  }
  button.name:hover {
    text-decoration: underline;
  }
  .zeros {
    color: var(--_soft);
    font-weight: 400;
  }
  footer {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 7px;
    min-height: 24px;
    padding-inline: 2px;
    color: var(--_soft);
    font-size: 12px;
  }
  footer button.link {
    min-height: 24px;
    color: var(--_soft);
    font-size: 11.5px;
  }
  footer span + button.link {
    margin-inline-start: auto;
  }
  .pill {
    padding: 0 7px;
    border-radius: 9px;
    background: var(--_panel);
    font-size: 11px;
    font-weight: 600;
    line-height: 18px;
  }
  .pill.active {
    background: var(--_accent-fill);
    color: var(--_accent);
  }

  /* ---- Batches and their records ---- */
  .strip {
    position: relative;
    display: flex;
    flex-wrap: wrap;
    gap: 2px 1px;
    font: 12px var(--_mono);
  }
  :host > .strip {
    flex-wrap: nowrap;
    overflow-x: auto;
    scrollbar-width: thin;
  }
  .batch {
    --fill: var(--_data-fill);
    position: relative;
    flex: none;
    max-width: 100%;
    padding: 1px 2px;
    border: 0;
    background: none;
    outline-offset: -2px;
  }
  .records {
    display: flex;
    flex-wrap: wrap;
    gap: 1px;
  }
  .record i,
  .position,
  .time {
    display: block;
    height: 15px;
    color: var(--_soft);
    font: 10px/15px var(--_mono);
    white-space: nowrap;
  }
  .record b {
    display: block;
    min-width: 44px;
    max-width: 14ch;
    padding: 0 3px;
    border: 1.5px solid transparent;
    background: var(--fill) border-box;
    font-weight: 400;
    line-height: 31px;
    height: 34px;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .record:first-child b {
    border-start-start-radius: 6px;
    border-end-start-radius: 6px;
  }
  .record:last-child b {
    border-start-end-radius: 6px;
    border-end-end-radius: 6px;
  }
  .record:only-child b {
    max-width: 26ch;
  }
  .position {
    text-align: start;
  }
  .position.entry {
    color: var(--_accent);
    font-weight: 700;
  }
  .time {
    color: var(--_ink);
  }
  .unflushed {
    --fill: var(--hatched);
  }
  .unflushed b,
  .sample.unflushed {
    box-shadow: inset 0 0 0 1.5px var(--_data-fill);
  }
  .control,
  .removed,
  .deleted .batch {
    --fill: var(--_panel);
    color: var(--_soft);
  }
  .removed b,
  .sample.removed,
  .deleted .record b {
    text-decoration: line-through;
  }
  .record.gap {
    font: 12px var(--_mono);
    text-align: center;
  }
  .record.gap b {
    min-width: 30px;
  }
  .record.gap b,
  .sample.gap {
    border: 1.5px dotted var(--_lane);
    border-radius: 6px;
    background: none;
  }
  .tombstone b {
    font-style: italic;
  }
  .batch:enabled:hover b {
    border-color: var(--_soft);
  }
  .batch.scanned b,
  .sample.scanned {
    border: 1.5px dashed var(--_accent);
  }
  .batch.indexed .position {
    text-align: center;
    border-radius: 4px;
    background: var(--_accent);
    color: var(--_on-accent);
  }
  .batch.selected .record b {
    border: 1.5px solid var(--_accent);
    font-weight: 700;
  }
  .batch.damaged {
    --fill: var(--_lost-fill);
    color: var(--_lost);
  }
  .batch.damaged b {
    border: 1.5px dashed var(--_lost);
  }
  .batch.truncated {
    --fill: transparent;
  }
  .more,
  .nothing {
    flex: none;
    min-width: 24px;
    height: 34px;
    margin: 16px 0;
    padding: 0 4px;
    border: 0;
    color: var(--_soft);
    line-height: 34px;
  }

  /* ---- The legend ---- */
  .legend {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 0 14px;
    padding-bottom: 2px;
    color: var(--_soft);
    font-size: 12px;
  }
  .legend span {
    display: flex;
    align-items: center;
    gap: 5px;
  }
  .sample {
    min-width: 16px;
    height: 16px;
    border-radius: 4px;
    background: var(--fill, none);
    font: 10px/16px var(--_mono);
    text-align: center;
  }
  .sample.symbol {
    min-width: 0;
    color: var(--_accent);
  }

  /* ---- An open file: the entries of an index, and the bytes ---- */
  .links {
    display: flex;
    gap: 4px;
    padding: 3px;
    overflow-x: auto;
    scrollbar-width: thin;
  }
  .links button {
    flex: none;
    color: var(--_accent);
    font-size: 12.5px;
  }
  .links button:disabled {
    color: var(--_soft);
  }
  :host > step-bytes {
    flex: 1;
    min-height: 0;
  }

  /* ---- Low and narrow views ---- */
  @container view (height < 330px) {
    .compaction {
      row-gap: 4px;
    }
    .compaction footer {
      display: none;
    }
  }
  @container (width < 480px) {
    .directory {
      flex: 1 1 14em;
    }
    .files.open {
      flex-basis: 100%;
      order: 1;
    }
    .steps {
      flex-direction: column;
      gap: 2px;
    }
    .steps li {
      padding-block: 1px;
    }
    .steps b {
      display: inline-block;
      min-width: 7.8em;
    }
    .compaction {
      grid-template-columns: minmax(0, 1fr);
      gap: 3px;
    }
    .compaction :is(.zeros, footer) {
      display: none;
    }
    .cards {
      gap: 4px;
    }
    .card {
      flex: auto;
      padding: 0 5px;
    }
    .strip {
      font-size: 11px;
    }
    .record b {
      min-width: 34px;
      height: 24px;
      padding: 0 2px;
      line-height: 21px;
    }
  }
`;
