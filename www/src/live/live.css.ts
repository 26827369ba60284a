import { css } from "lit";

export const liveStyles = css`
  .addresses {
    color: var(--_soft);
    font-size: 12px;
    user-select: all;
  }
  .heading progress {
    width: min(160px, 20cqw);
  }
  .host-status {
    font-size: 12px;
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }
  .replaying {
    inset-block: auto 64px;
    animation: delayed 0.3s step-end;
    font-variant-numeric: tabular-nums;
  }
  .replaying:empty {
    display: none;
  }
  /* All eight tabs fit on a laptop. */
  .pane .tabs:has(> :nth-child(8)) button {
    padding-inline: 4px;
    font-size: 12px;
  }
  .toolbar .fail {
    border-color: var(--_accent);
    color: var(--_accent);
    font-weight: 600;
  }
  .toolbar .note {
    align-self: center;
    white-space: normal;
  }
  .banner {
    margin: 0;
    padding: 6px 14px;
    background: var(--_accent-fill);
    font-size: 13px;
    overflow-wrap: anywhere;
  }
  .banner p,
  .fields p {
    margin: 0;
  }
  .banner code {
    padding: 1px 5px;
    border-radius: 4px;
    background: var(--_bg);
    user-select: all;
  }
  .caution {
    background: var(--_warn-fill);
  }
  .fields .caution {
    padding: 6px 9px;
    border-radius: 6px;
  }
  /* Returning to the present is the main action. */
  .clock:has(.skip.primary) .toggle {
    border-color: var(--_line);
    background: var(--_bg);
    color: inherit;
  }
  .clock .skip {
    font-weight: 600;
  }
  .slider svg {
    fill: var(--_lost);
  }

  .card.real .note,
  .popover h3 {
    overflow-wrap: anywhere;
  }
  /* Client ids often differ only at their end. */
  .card.real h3 {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 4;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .card.real .committed b {
    display: inline-block;
  }

  .popover:is(.menu-fault, .menu-report) {
    width: min(380px, 100% - 16px);
  }
  fieldset {
    display: grid;
    gap: 6px;
    min-width: 0;
    margin: -6px 0 0;
    padding: 0;
    border: 0;
  }
  fieldset:disabled {
    display: none;
  }
  summary {
    padding-block: 3px;
    color: var(--_accent);
    font-size: 12.5px;
    cursor: pointer;
  }
  [slot="faults"] button {
    margin-top: 8px;
    font-size: 13px;
  }

  .entries {
    height: 100%;
    padding: 10px 12px;
    overflow: auto;
    scrollbar-width: thin;
    outline-offset: -2px;
    font-size: 13px;
    overflow-wrap: anywhere;
  }
  .entries :is(ol, p) {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .entries li {
    margin-bottom: 8px;
    padding: 6px 10px 8px;
    border: 1px solid var(--_line);
    border-radius: 8px;
  }
  .entries [aria-current="true"] {
    border-color: var(--_accent);
    background: var(--_accent-fill);
  }
  .run-note {
    margin-bottom: 8px;
    padding: 6px 10px 8px;
    border-radius: 8px;
  }
  .run-note ol {
    margin: 6px -6px;
  }
  .run-note li {
    margin: 0;
    padding: 0 6px;
    border: 0;
  }
  .run-note pre {
    max-height: 90px;
    overflow: auto;
    margin: 6px 0 0;
    font: 12px var(--_mono);
    white-space: pre-wrap;
  }
  :is(.finding, .run-note) button {
    display: flex;
    justify-content: space-between;
    gap: 10px;
    width: 100%;
    padding: 3px 0;
    border: 0;
    background: none;
    text-align: start;
  }
  :is(.finding, .run-note) time {
    flex: none;
    color: var(--_accent);
    font: 12px/19px var(--_mono);
    text-decoration: underline;
  }
  .fault code {
    display: block;
  }
  .fault button {
    float: right;
  }

  @container lab (max-width: 760px) {
    .addresses {
      display: none;
    }
  }
`;
