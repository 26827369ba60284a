// How the parts of a lab lie: three columns where there is room, two, or one. What is watched and the controls are on screen
// together, because the controls stick to the lower edge for as long as the lab is in sight.

import { css } from "lit";

import { shared, tokens } from "./theme.js";

export const labStyles = [
  tokens,
  shared,
  css`
    :host {
      container: lab / inline-size;
      margin-block: 1.5em;
    }
    .lab {
      /* Whatever has the focus stays clear of the controls at the lower edge. */
      --_covered: 200px;
      display: flex;
      flex-direction: column;
      background: var(--_bg);
      border: 1px solid var(--_line);
      border-radius: 10px;
    }
    .main {
      display: grid;
      grid-template-columns: minmax(230px, 0.8fr) minmax(0, 1.7fr) minmax(230px, 0.85fr);
    }
    .note {
      display: block;
      padding: 16px;
    }
    .wait {
      min-height: 420px;
      color: var(--_soft);
    }
    .lab > *,
    .intro > *,
    .main > * {
      padding: 12px 16px;
      min-width: 0;
    }
    .lab > .intro,
    .lab > .main {
      padding: 0;
    }
    .lab > .intro {
      border-bottom: 1px solid var(--_line);
    }
    h2 {
      margin: 0;
      font: 600 16.5px/1.4 var(--_sans);
    }
    .summary {
      margin: 0;
      color: var(--_soft);
      max-width: 96ch;
      text-wrap: pretty;
    }
    .lab:lang(zh) .summary {
      max-width: 52em;
    }
    .question {
      background: var(--_panel);
    }
    .stale,
    .branches {
      border-bottom: 1px solid var(--_line);
    }
    .stale {
      overflow-wrap: anywhere;
      margin: 0;
      background: var(--_mark);
    }
    .left {
      display: grid;
      gap: 14px;
      align-content: start;
    }
    .right {
      display: grid;
      gap: 14px;
      align-content: start;
    }
    .aside {
      display: grid;
      align-content: start;
      gap: 14px;
    }
    .stage {
      border-inline: 1px solid var(--_line);
      padding: 0;
      /* What has just happened is to be seen above the controls when a reader arrives. */
      --step-diagram-height: clamp(400px, calc(100svh - 440px), 640px);
    }
    /* It stays beside what is read in the other columns. */
    .stage step-diagram {
      position: sticky;
      top: 0;
    }
    .logs {
      --step-cells-height: 276px;
    }
    .logs.short {
      --step-cells-height: 54px;
    }
    step-log + step-log {
      margin-top: 14px;
    }
    .main > .replicas {
      grid-column: 1 / -1;
      border-top: 1px solid var(--_line);
      display: grid;
      gap: 16px;
    }
    .drive {
      --_covered: 0px;
      position: sticky;
      bottom: 0;
      z-index: 1;
      background: var(--_panel);
      border-block: 1px solid var(--_line);
      display: grid;
      grid-template-columns: minmax(0, 1fr);
      gap: 8px 24px;
      align-items: center;
    }
    /* A phone on its side has no room for both. */
    @media (max-height: 480px) {
      .drive {
        position: static;
      }
    }
    .caption {
      order: -1;
      margin: 0;
      display: flex;
      gap: 14px;
      align-items: baseline;
      min-width: 0;
      height: 1.5em;
    }
    .caption time {
      font: 600 14px/1.5 var(--_mono);
      font-variant-numeric: tabular-nums;
      white-space: nowrap;
      flex: none;
    }
    .caption button {
      flex: none;
      margin-inline-start: auto;
    }
    .caption span {
      min-width: 0;
      overflow: hidden;
      text-overflow: ellipsis;
      white-space: nowrap;
    }
    .lab > .below {
      display: grid;
      grid-template-columns: minmax(0, 1fr) minmax(0, 1.7fr);
      padding: 0;
    }
    .why,
    .inspector {
      min-height: 130px;
      padding: 12px 16px;
    }
    .inspector {
      border-inline-start: 1px solid var(--_line);
    }
    footer {
      border-top: 1px solid var(--_line);
      color: var(--_soft);
      font-size: 13px;
      display: flex;
      flex-wrap: wrap;
      gap: 2px 24px;
      justify-content: space-between;
    }
    .lab > footer {
      padding-block: 6px;
    }
    footer p {
      margin: 0;
      font: 11.5px/1.8 var(--_mono);
    }
    summary {
      cursor: pointer;
    }
    dl {
      display: grid;
      grid-template-columns: auto 1fr;
      gap: 2px 16px;
      margin: 6px 0;
    }
    dt {
      font: 12px/1.6 var(--_mono);
      color: var(--_ink);
    }
    dd {
      margin: 0;
    }

    @container lab (min-width: 1100px) {
      .halves {
        display: grid;
        grid-template: auto 1fr / minmax(0, 1fr) minmax(0, 1fr);
      }
      .halves > .question {
        grid-area: 1 / 2 / span 2;
        border-inline-start: 1px solid var(--_line);
        border-start-end-radius: 9px;
      }
      .halves > .summary {
        padding-top: 0;
      }
      .drive {
        grid-template-columns: 710px minmax(0, 1fr);
      }
      .drive step-scrubber {
        grid-column: 1 / -1;
      }
      .caption {
        order: 0;
      }
    }

    @container lab (max-width: 940px) {
      .main {
        grid-template-columns: minmax(0, 1.35fr) minmax(240px, 1fr);
      }
      .stage {
        order: -1;
        border-inline-start: 0;
      }
      .right {
        order: 1;
        grid-column: 1 / -1;
        grid-template-columns: minmax(0, 1.35fr) minmax(240px, 1fr);
        border-top: 1px solid var(--_line);
        gap: 24px;
      }
      .aside:only-child {
        grid-column: 1 / -1;
        grid-template-columns: repeat(auto-fit, minmax(240px, 1fr));
      }
      .logs {
        --step-cells-height: 176px;
      }
      .lab > .below {
        grid-template-columns: minmax(0, 1fr);
      }
      .why,
      .inspector {
        min-height: 0;
      }
      .inspector {
        border-inline-start: 0;
        border-top: 1px solid var(--_line);
      }
    }

    @container lab (max-width: 620px) {
      .main,
      .left,
      .right {
        display: contents;
      }
      .lab > *,
      .intro > *,
      .replicas,
      .logs,
      .aside,
      .facts,
      .program {
        padding: 10px 12px;
      }
      .main > .stage {
        padding: 0;
        border: 0;
        --step-diagram-height: clamp(250px, calc(100svh - 330px), 420px);
      }
      .stage {
        order: 1;
      }
      .drive {
        order: 2;
        gap: 8px;
      }
      .replicas,
      .logs {
        order: 3;
      }
      .logs {
        --step-cells-height: 152px;
      }
      .below {
        order: 4;
      }
      .facts {
        order: 5;
      }
      .program {
        order: 6;
      }
      .aside {
        order: 7;
      }
      footer {
        order: 8;
      }
      .below,
      .facts,
      .program,
      .aside {
        border-top: 1px solid var(--_line);
      }
      .why,
      .inspector {
        padding: 10px 12px;
      }
    }
  `,
];
