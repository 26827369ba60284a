// The styles that a live run adds to those of a lab (lab/lab.css.ts) and of the cluster view, from top to bottom.
// stage.css.ts divides the stage between the picture and the panel.

import { css } from "lit";

export const playgroundStyles = css`
  /* ---- The frame, and its placeholder while it loads ---- */
  .lab:not(.full-screen),
  .waiting {
    /* The lab fits below a host's header, unless the picture would get too low. */
    height: var(--step-height, clamp(540px, 100svh - 64px, 720px));
  }
  .lab {
    container: frame / size;
  }
  .lab.full-screen {
    container: lab frame / size;
  }
  .waiting {
    display: grid;
    place-content: center;
    gap: 8px;
    border: 1px solid var(--_line);
    border-radius: 12px;
    background: var(--_bg);
  }
  .waiting .engine-status {
    top: auto;
    bottom: 6px;
  }
  .lab > progress {
    position: absolute;
    bottom: 46px;
    width: 100%;
    height: 6px;
  }
  .heading .link {
    font-size: 13px;
    white-space: nowrap;
  }

  /* ---- The toolbar ---- */
  .toolbar,
  .toolbar .others {
    display: flex;
    flex-wrap: wrap;
    gap: 5px;
    font-size: 13px;
    white-space: nowrap;
  }
  .toolbar {
    padding: 6px 14px;
    border-bottom: 1px solid var(--_line);
    background: var(--_panel);
  }
  .toolbar .others {
    margin-left: auto;
  }
  .toolbar select {
    max-width: 150px;
    text-overflow: ellipsis;
  }

  /* ---- The picture, the notices and the Undo button ---- */
  /* An exercise's requirements are about the database's rows, so that card comes first. */
  :host([exercise]) .card.database {
    order: -1;
  }
  .notice {
    max-height: 90px;
    overflow: auto;
  }
  .notice span {
    white-space: pre-line;
  }
  .remark button {
    margin-left: 8px;
  }
  .undo {
    position: relative;
  }
  .undo b {
    position: absolute;
    top: -7px;
    right: -6px;
    min-width: 17px;
    padding-inline: 4px;
    border-radius: 9px;
    background: var(--_accent);
    color: var(--_on-accent);
    font-size: 11px;
    line-height: 17px;
  }
  /* Clients come and go while time runs. Their controls stay in place only if nothing is centred. */
  .view .cluster {
    grid-template-rows: 0 0 auto;
  }
  /* The gaps and the consumers' column are narrower than in a lesson, which leaves more width for the logs. */
  @container view (min-width: 561px) {
    .view .cluster {
      --gap: clamp(22px, 3.2cqw, 56px);
    }
    .view .consumers.crowded:not(.alone) {
      flex-basis: clamp(150px, 24%, 300px);
    }
  }
  @container view (min-width: 561px) and (min-height: 480px) {
    .side {
      padding-top: 42px;
    }
  }
  @container view (max-width: 560px) {
    :host([exercise]) .card.database {
      flex-basis: 100%;
    }
    /* The database sticks to the bottom, because several brokers would push it out of view. */
    :host([exercise]) .side:has(> .database:only-child) {
      position: sticky;
      bottom: 0;
    }
    .card .quick-send {
      flex: 1 1 200px;
      margin-block: 3px;
    }
    .card .quick-send :is(button, .note) {
      flex: none;
      align-self: center;
    }
  }
  .card .more {
    color: var(--_accent);
  }
  .busy .record rect {
    transition: none;
  }
  .read-only .card .more {
    display: none;
  }
  .card .more .icon {
    stroke-width: 2.4;
  }
  .quick-send,
  .transaction-commands {
    display: flex;
    flex-wrap: wrap;
    gap: 4px;
    margin-block: 4px 6px;
    font-size: 12px;
  }
  .quick-send .note {
    flex: 0 1 100%;
    overflow-wrap: anywhere;
  }
  .quick-send input {
    flex: 1 1 84px;
    width: 80px;
    min-height: 26px;
  }
  .quick-send button,
  .transaction-commands button {
    flex: auto;
    padding-inline: 6px;
  }
  .quick-send input,
  .fields :is(input, select, textarea) {
    min-width: 0;
    padding: 3px 6px;
    border: 1px solid var(--_lane);
    border-radius: 6px;
    background: var(--_bg);
    color: inherit;
    font: 12.5px var(--_mono);
  }

  /* ---- The clock and its slider ---- */
  .clock {
    padding-bottom: 8px;
    border-top: 1px solid var(--_line);
    border-radius: 0 0 11px 11px;
    font-size: 13px;
  }
  .clock .toggle {
    display: flex;
    align-items: center;
    gap: 4px;
    min-width: 84px;
  }
  .clock select {
    height: 32px;
    padding-inline: 4px;
  }
  .clock time {
    display: block;
  }
  .slider {
    position: relative;
    display: flex;
    flex: 1;
    min-width: 0;
  }
  .slider input {
    flex: 1;
    min-width: 0;
    height: 32px;
    margin-block: 0;
    accent-color: var(--_accent);
  }
  .slider svg {
    position: absolute;
    left: 10px;
    width: calc(100% - 20px);
    height: 6px;
    overflow: visible;
    fill: var(--_ack);
  }

  /* ---- Menus and forms ---- */
  .popover:is(.menu-card, .menu-presets) {
    width: min(290px, 100% - 16px);
  }
  .popover:is(.menu-form, .menu-send, .menu-stream, .menu-processing) {
    width: min(340px, 100% - 16px);
  }
  .popover.menu-real {
    width: min(560px, 100% - 16px);
  }
  .popover :is(.alarm, .note) {
    margin: 6px 0 0;
    overflow-wrap: anywhere;
  }
  .popover .warning {
    position: sticky;
    top: -10px;
    margin: -10px -14px 8px;
    padding: 8px 40px 8px 14px;
    background: var(--_warn-fill);
    font-size: 12.5px;
  }
  .items {
    display: grid;
    margin: 4px -8px;
  }
  .items button,
  .journal button {
    min-height: 28px;
    padding: 4px 8px;
    border: 0;
    background: none;
    text-align: start;
  }
  .items button:hover,
  .journal button:hover:enabled {
    background: var(--_accent-fill);
  }
  .items small {
    display: block;
    color: var(--_soft);
    font-size: 11.5px;
    line-height: 1.25;
  }
  .fields {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 8px;
  }
  .fields > :is(h3, .wide, button) {
    grid-column: 1 / -1;
  }
  .fields label:not(.check) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: end;
    gap: 2px;
  }
  .fields label span {
    color: var(--_soft);
    font-size: 12px;
  }
  .fields :is(input:not([type="checkbox"]), select, button) {
    min-height: 30px;
  }
  .fields textarea {
    resize: vertical;
  }

  /* ---- The panels History and Charts ---- */
  .journal,
  .charts {
    height: 100%;
    padding: 8px 12px;
    overflow: auto;
    scrollbar-width: thin;
    outline-offset: -2px;
    font-size: 13px;
  }
  .journal :is(p, ol) {
    margin: 0 0 8px;
    padding: 0;
    list-style: none;
  }
  .journal button {
    display: flex;
    gap: 10px;
    width: 100%;
    overflow-wrap: anywhere;
  }
  .journal time {
    flex: 0 0 7ch;
    color: var(--_soft);
    font: 12px/19px var(--_mono);
    text-align: end;
  }
  .journal .future {
    color: var(--_soft);
    font-style: italic;
  }
  .journal .saved li {
    display: flex;
  }
  .journal .saved button:disabled {
    color: var(--_soft);
    text-decoration: line-through;
  }
  .journal .saved button + button {
    flex: none;
    width: auto;
    color: var(--_soft);
  }
  .journal .saved small {
    flex: none;
    margin-inline-start: auto;
    color: var(--_soft);
    font-size: inherit;
  }
  .journal em {
    color: var(--_lost);
  }
  .journal [aria-current="true"] button {
    background: var(--_accent-fill);
  }

  .charts {
    display: grid;
    grid-auto-rows: minmax(110px, 1fr);
    gap: 10px;
  }
  figure {
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / 34px minmax(0, 1fr);
    gap: 3px 6px;
    margin: 0;
  }
  figcaption {
    display: flex;
    flex-wrap: wrap;
    grid-column: 1 / -1;
    gap: 0 12px;
  }
  figcaption .key::before {
    content: "";
    display: inline-block;
    width: 14px;
    margin: 0 5px 3px 0;
    border-top: 2px solid var(--tone);
  }
  figcaption .dashed::before {
    border-top-style: dashed;
  }
  figure svg {
    width: 100%;
    height: 100%;
    overflow: visible;
    border-bottom: 1px solid var(--_lane);
    border-left: 1px solid var(--_lane);
  }
  polyline {
    fill: none;
    stroke: var(--tone);
    stroke-width: 2;
    stroke-linejoin: round;
    vector-effect: non-scaling-stroke;
  }
  polyline.dashed {
    stroke-dasharray: 5 3;
  }
  .axis {
    display: flex;
    justify-content: space-between;
    color: var(--_soft);
    font: 10.5px var(--_mono);
  }
  .axis.y {
    flex-direction: column;
    text-align: end;
  }
  .axis.x {
    grid-column: 2;
  }

  /* ---- Low and narrow labs ---- */
  @container frame (max-height: 640px) {
    .heading {
      min-height: 32px;
      padding-top: 0;
    }
    .toolbar,
    .lab > .clock {
      padding-block: 3px;
    }
  }
  @container frame (max-width: 938px) {
    .toolbar button {
      padding-inline: 7px;
      font-size: 12px;
    }
  }
  @container lab (max-width: 560px) {
    h2 {
      font-size: 13.5px;
    }
    /* The toolbar is one row that scrolls. An arrow at its right edge shows that. */
    .toolbar {
      padding-inline: 10px 0;
      overflow-x: auto;
      scrollbar-width: thin;
    }
    .toolbar:has(.others)::after {
      content: "›" / "";
      position: sticky;
      right: 0;
      padding-inline: 14px 6px;
      background: linear-gradient(to right, transparent, var(--_panel) 50%);
      font-size: 18px;
      line-height: 24px;
      pointer-events: none;
    }
    .toolbar,
    .toolbar .others {
      flex-wrap: nowrap;
    }
    .toolbar :is(button, select, .others) {
      flex: none;
    }
    .clock {
      flex-wrap: wrap;
      row-gap: 0;
    }
    .clock select {
      margin-right: auto;
    }
    .slider {
      flex-basis: 70%;
    }
    .slider,
    .clock time {
      order: 1;
    }
    .slider input {
      height: 24px;
    }
  }
`;
