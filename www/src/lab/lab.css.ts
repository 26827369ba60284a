// The styles of a lab's frame and of its rows, from top to bottom. Each view has its own styles.
// A custom property that begins with `--_` is private, and `--step-height` is for the host page.

import { css } from "lit";

export const frameStyles = css`
  /* ---- The frame, and what is shown in its place while it loads or after a failure ---- */
  :host {
    position: relative;
    width: 100%;
    container: lab / inline-size;
  }
  :host > :has(~ step-stage) {
    visibility: hidden;
  }
  /* Containment would confine the fixed box to the host. */
  :host([full-screen]) {
    container-type: normal;
  }
  .lab,
  .waiting {
    /* It fits below a host's header, unless the picture would get too low. */
    height: var(--step-height, clamp(580px, 100svh - 72px, 660px));
  }
  .lab {
    position: relative;
    display: flex;
    flex-direction: column;
    border: 1px solid var(--_line);
    border-radius: 12px;
    outline: none;
    background: var(--_bg);
  }
  .lab > * {
    flex: none;
  }
  .lab.full-screen {
    position: fixed;
    z-index: 2147483647;
    inset: 0;
    height: auto;
    border: 0;
    border-radius: 0;
    container: lab / inline-size;
  }
  .waiting {
    position: relative;
    overflow: hidden;
    color: var(--_soft);
  }
  /* The box in which content is measured unseen. It has no size, so a change in it does not lay out the lab again. */
  .sample {
    position: absolute;
    inset: 0 0 auto;
    contain: strict;
    visibility: hidden;
  }
  .sample > div {
    display: flow-root;
  }
  .lab .sample .card {
    transition: none;
  }
  .failure {
    padding: 14px 16px;
    border: 1px solid var(--_lost);
    border-radius: 12px;
    background: var(--_lost-fill);
  }
  .failure pre {
    max-height: 300px;
    overflow: auto;
    font: 13px/1.5 var(--_mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .icon {
    display: block;
    width: 16px;
    height: 16px;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.7;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .icon-play {
    fill: currentColor;
  }
  .alarm {
    color: var(--_lost);
  }

  /* ---- The heading: the title, the tabs and the full-screen button ---- */
  .heading {
    display: flex;
    align-items: center;
    gap: 0 12px;
    min-height: 42px;
    padding: 0 8px 0 14px;
    border-bottom: 1px solid var(--_line);
  }
  h2 {
    flex: 1;
    min-width: 0;
    margin: 3px 0;
    font: 650 15px/1.2 var(--_sans);
  }
  .tabs {
    display: flex;
    align-self: stretch;
  }
  .tabs button {
    margin-bottom: -1px;
    padding: 0 7px;
    border: 0;
    border-bottom: 2px solid transparent;
    border-radius: 0;
    background: none;
    color: var(--_soft);
    font-size: 13px;
    white-space: nowrap;
    outline-offset: -3px;
  }
  .tabs button:hover {
    color: var(--_ink);
  }
  .tabs [aria-selected="true"] {
    border-color: var(--_accent);
    color: var(--_accent);
    font-weight: 600;
  }
  .expand,
  .close {
    padding: 6px;
    border-color: transparent;
    background: none;
    color: var(--_soft);
  }

  /* ---- The knobs, a notice, and the comparison of two branches ---- */
  .knobs {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 16px;
    min-height: 30px;
    padding: 4px 14px;
    background: var(--_panel);
    font-size: 12.5px;
  }
  .knobs > .link {
    min-height: 24px;
    margin-left: auto;
  }
  .knob {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 2px 7px;
  }
  .knob .key {
    font: 12px var(--_mono);
    overflow-wrap: anywhere;
  }
  .knob div {
    display: flex;
    flex-wrap: wrap;
    padding: 1px;
    border: 1px solid var(--_line);
    border-radius: 8px;
    background: var(--_bg);
  }
  .knob button {
    min-width: 28px;
    padding: 3px 8px;
    border: 0;
    border-radius: 6px;
    white-space: nowrap;
  }
  .knob button:hover {
    background: var(--_panel);
  }
  .knob button[aria-checked="true"] {
    background: var(--_ink);
    color: var(--_bg);
  }
  .notice,
  .comparison {
    margin: 0;
    padding: 4px 14px;
    font-size: 12.5px;
  }
  .notice {
    max-height: 62px;
    overflow: hidden;
    background: var(--_warn-fill);
    overflow-wrap: anywhere;
  }
  .comparison {
    display: flex;
    flex-wrap: wrap;
    gap: 0 10px;
    background: var(--_accent-fill);
  }
  .comparison .change {
    max-width: 100%;
    overflow: hidden;
    font-weight: 600;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .comparison .link {
    margin-left: auto;
  }

  /* ---- The progress of the engine's download ---- */
  .engine-status {
    position: absolute;
    z-index: 1;
    inset: 8px 0 auto;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 2px 10px;
    width: fit-content;
    max-width: calc(100% - 16px);
    margin: 0 auto;
    padding: 6px 14px;
    border: 1px solid var(--_lane);
    border-radius: 10px;
    background: var(--_bg);
    box-shadow: 0 4px 16px #0002;
    color: var(--_ink);
    font-size: 13px;
    overflow-wrap: anywhere;
  }
  /* The progress appears after a delay, so that it does not flash if the engine is in the cache. */
  .engine-status[role="status"] {
    animation: delayed 0.3s step-end;
  }
  @keyframes delayed {
    from {
      visibility: hidden;
    }
  }
  .engine-status progress {
    width: 110px;
    accent-color: var(--_accent);
  }
  .waiting .engine-status {
    top: 100px;
  }

  /* ---- The stage, which has the views ---- */
  .lab > .stage {
    position: relative;
    display: flex;
    flex: 1;
    min-height: 0;
  }
  .view {
    flex: 1;
    min-width: 0;
    container: view / size;
  }
  .view + .view {
    flex: 0.8;
    border-left: 1px solid var(--_line);
  }
  step-sequence,
  step-code {
    height: 100%;
    padding: 6px 14px 2px;
  }

  /* ---- The counters below the picture ---- */
  .counters {
    display: flex;
    flex-wrap: wrap;
    gap: 0 24px;
    min-height: 34px;
    padding: 0 14px 4px;
  }
  .counters p {
    margin: 0;
    font-size: 13px;
  }
  .counters b {
    display: inline-block;
    font-size: 20px;
    font-variant-numeric: tabular-nums;
  }
  .counters p:not(.alarm) span {
    color: var(--_soft);
  }

  /* ---- The caption, with its coloured names, its question and the verdict on the answer ---- */
  .caption {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    border-top: 1px solid var(--_line);
  }
  .caption > * {
    grid-area: 1 / 1;
  }
  .narration > div {
    display: grid;
    gap: 4px;
  }
  .narration .pending,
  .plain-lab :is(.tabs, .expand, .knobs > *, .footer > *, .more) {
    visibility: hidden;
  }
  .plain-lab .knobs {
    background: none;
  }
  .narration {
    display: flex;
    flex-direction: column;
    justify-content: center;
    min-height: 85px;
    padding: 7px 14px;
    font-size: 15px;
    line-height: 1.42;
  }
  .narration p {
    margin: 0;
    overflow-wrap: anywhere;
  }
  .name {
    color: var(--tone, inherit);
    text-decoration: underline dotted var(--tone, var(--_soft));
    text-underline-offset: 3px;
    cursor: default;
  }
  /* The colour of a key is too light for text. */
  .name[class*="key-"] {
    border-radius: 3px;
    background: var(--fill);
    box-shadow: 0 0 0 2px var(--fill);
  }
  .name:hover {
    background: var(--tone-fill, var(--_panel));
  }
  .narration .about {
    font-size: 14px;
  }
  .narration code {
    padding: 1px 3px;
    border-radius: 4px;
    background: var(--_panel);
    font-size: 0.88em;
    font-weight: inherit;
  }
  .narration .aside {
    display: flex;
    flex-wrap: wrap;
    gap: 0 12px;
    max-height: 58px;
    overflow: hidden;
    color: var(--_soft);
    font-size: 13px;
  }
  .aside b {
    color: var(--_ink);
  }
  .question,
  .choices {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 6px;
  }
  .question p {
    margin-right: 4px;
    color: var(--_accent);
    font-weight: 600;
  }
  .question button {
    min-width: 38px;
    border-color: var(--_accent);
    font-size: 14px;
  }
  .question [aria-pressed="true"] {
    background: var(--_accent);
    color: var(--_on-accent);
  }
  .question small {
    color: var(--_soft);
  }
  .verdict {
    color: var(--_warn);
    font-size: 13.5px;
    font-weight: 600;
  }
  .verdict span {
    color: var(--_soft);
    font-weight: 400;
  }
  .verdict.right {
    color: var(--_data);
  }

  /* ---- The transport (Back, Next, Play, and the step dots or the slider) and the footer ---- */
  .transport {
    display: flex;
    align-items: center;
    gap: 6px;
    padding: 8px 14px 2px;
    background: var(--_panel);
  }
  .transport > button,
  slot > .next {
    height: 32px;
    padding-inline: 12px;
    white-space: nowrap;
  }
  .transport > .next {
    min-width: 76px;
  }
  /* Next has a minimum width, so that the step dots stay in place when its label changes. */
  .steps .next {
    min-width: 172px;
  }
  .transport > .onward {
    padding-block: 0;
    font-size: 13px;
    line-height: 15px;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  /* The host page's element that takes the place of Next. Without !important, any rule of that page would win. */
  ::slotted([slot="next"]) {
    box-sizing: border-box;
    min-width: 172px;
    height: 32px;
    padding: 0 12px !important;
    border-radius: 7px !important;
    background: var(--_accent) !important;
    color: var(--_on-accent) !important;
    font-weight: 600 !important;
    line-height: 32px;
    text-decoration: none !important;
    justify-content: center;
    text-align: center !important;
    white-space: nowrap;
  }
  .transport > .square {
    padding-inline: 8px;
  }
  .transport [aria-disabled="true"] {
    color: var(--_meta);
    cursor: default;
  }
  .transport time {
    min-width: 7ch;
    color: var(--_soft);
    font: 12px var(--_mono);
    text-align: end;
    white-space: nowrap;
  }
  .stepper,
  .scrubber {
    display: flex;
    flex: 1;
    align-items: center;
    min-width: 0;
    margin: 0 6px 0 12px;
    padding: 0;
  }
  .stepper {
    min-width: min-content;
  }
  .stepper li {
    display: flex;
    align-items: center;
  }
  .stepper li + li {
    flex: 1;
  }
  .stepper li + li::before {
    content: "";
    flex: 1;
    border-top: 2px solid var(--_line);
  }
  .stepper li.reached::before {
    border-color: var(--_accent);
  }
  .stepper button {
    width: 24px;
    height: 24px;
    padding: 0;
    border-color: var(--_lane);
    border-radius: 50%;
    font-size: 12px;
    line-height: 1;
  }
  .stepper .reached button {
    border-color: var(--_accent);
    color: var(--_accent);
  }
  .stepper .reached [aria-current="step"] {
    background: var(--_accent);
    color: var(--_on-accent);
    font-weight: 600;
  }
  .scrubber {
    gap: 8px;
    margin-inline: 0;
    font-size: 13px;
  }
  .scrubber select,
  .scrubber button {
    height: 32px;
    padding-inline: 6px;
  }
  .scrubber input {
    flex: 1;
    min-width: 0;
    accent-color: var(--_accent);
  }
  .footer {
    display: flex;
    flex-wrap: wrap;
    column-gap: 16px;
    padding: 1px 14px 2px;
    border-radius: 0 0 11px 11px;
    background: var(--_panel);
    font-size: 12px;
    line-height: 24px;
    white-space: nowrap;
  }
  .footer :is(.link, a) {
    color: var(--_soft);
    text-decoration-color: var(--_lane);
  }
  .footer .checks {
    margin-left: auto;
  }

  /* ---- Popovers and their content ---- */
  .popover {
    position: absolute;
    z-index: 2;
    top: 0;
    left: 0;
    display: flex;
    width: min(420px, 100% - 16px);
    max-height: min(440px, var(--available, 440px));
    border: 1px solid var(--_lane);
    border-radius: 12px;
    outline: none;
    background: var(--_bg);
    box-shadow: 0 8px 28px #0003;
    font-size: 13px;
  }
  /* The settings end with their buttons, which must be in view. So they may use all of the available height. */
  .popover.settings {
    max-height: var(--available, 440px);
  }
  .popover:is(.frame, .batch, .checks) {
    width: min(600px, 100% - 16px);
  }
  .popover.record {
    border-radius: 0;
    border-color: var(--_line);
    box-shadow: none;
    cursor: auto;
  }
  /* The pane for a record's details. In a narrow lab it takes the place of the caption. */
  .view ~ .pane:empty {
    flex: 0 0 300px;
  }
  @container lab (max-width: 869px) {
    .lab > .stage:has(> .pane:empty) {
      flex-direction: column;
    }
    .view ~ .pane:empty {
      flex-basis: 42%;
    }
    .stage:has(> .pane:empty) ~ :is(.caption, .counters) {
      display: none;
    }
  }
  .popover .content {
    flex: 1;
    min-width: 0;
    padding: 10px 14px 12px;
    overflow: auto;
    overscroll-behavior: contain;
    scrollbar-width: thin;
    border-radius: 12px;
  }
  .popover .close {
    position: absolute;
    z-index: 1;
    top: 5px;
    right: 5px;
    background: var(--_bg);
  }
  .popover h3 {
    padding-right: 24px;
    overflow-wrap: anywhere;
  }
  .popover h3 code {
    font-size: 15px;
  }
  .popover .mark {
    margin-left: 6px;
    color: var(--_soft);
    font-weight: 400;
  }
  .properties {
    display: grid;
    grid-template-columns: auto 1fr;
    gap: 1px 12px;
    margin: 6px 0 10px;
  }
  .properties dt {
    color: var(--_soft);
  }
  .properties dd {
    margin: 0;
    overflow-wrap: anywhere;
  }
  .history {
    margin: 6px -8px 0;
    padding: 0;
    list-style: none;
  }
  .history li {
    padding: 4px 8px;
    border-radius: 8px;
    overflow-wrap: anywhere;
  }
  .history [aria-current="true"] {
    background: var(--_accent-fill);
  }
  .history div {
    display: flex;
    flex-wrap: wrap;
    gap: 0 12px;
  }
  .history p {
    margin: 0;
  }
  .more-control {
    margin: 10px 0 0;
    padding-top: 8px;
    border-top: 1px solid var(--_line);
  }

  /* ---- Narrow labs, as on a phone ---- */
  @container lab (max-width: 560px) {
    .lab:not(.full-screen),
    .waiting {
      height: var(--step-height, 740px);
    }
    .lab:not(.full-screen):has(> .comparison) {
      height: var(--step-height, 802px);
    }
    .comparison {
      align-content: center;
      min-height: min(62px, var(--step-height, 802px) - 740px);
      font-size: 12px;
    }
    .lab:not(.full-screen):has(> .footer) > .knobs {
      align-content: center;
      min-height: min(76px, var(--step-height, 740px) - 664px);
    }
    .heading {
      flex-wrap: wrap;
      column-gap: 0;
      padding: 2px 4px 0 10px;
    }
    h2 {
      margin: 0;
      font-size: 13.5px;
      line-height: 15px;
    }
    .tabs {
      order: 1;
      flex-basis: 100%;
      height: 28px;
      margin-left: -7px;
    }
    .knobs,
    .notice,
    .comparison,
    .counters,
    .narration,
    .transport,
    .footer {
      padding-inline: 10px;
    }
    step-sequence,
    step-code {
      padding-inline: 6px;
    }
    .knobs {
      gap: 3px 12px;
      padding-block: 4px;
      font-size: 12px;
    }
    .knob button {
      padding-inline: 6px;
    }
    .counters {
      column-gap: 14px;
      min-height: 26px;
      padding-bottom: 2px;
    }
    .counters p {
      font-size: 12px;
      line-height: 1.25;
    }
    .counters b {
      font-size: 16px;
    }
    .narration {
      padding-block: 5px;
      font-size: 13.5px;
      line-height: 1.32;
    }
    .narration .about {
      font-size: 13px;
    }
    /* The rows that are needed less often come last, so that Next is on the first screen of a phone 664 px high. */
    .lab:has(> .footer) > :is(.knobs, .comparison, .footer),
    .stepper {
      order: 1;
    }
    .plain-lab .knobs {
      background: var(--_panel);
    }
    .transport:has(~ .footer) {
      flex-wrap: wrap;
    }
    .transport:has(~ .footer) > :is(.stepper, .scrubber) {
      flex-basis: 100%;
      margin: 0;
    }
    .transport {
      gap: 4px;
      padding-top: 6px;
    }
    .transport > button {
      padding-inline: 8px;
    }
    .transport:not(.steps) > .next {
      min-width: 64px;
    }
    .transport:has(~ .footer) .next,
    ::slotted([slot="next"]) {
      flex: 1 1 0;
    }
    .transport > .onward {
      padding-inline: 4px;
      font-size: 12px;
    }
    :is(.onward, slot) ~ .square {
      display: none;
    }
    .transport time,
    .speed {
      display: none;
    }
    .scrubber {
      gap: 4px;
    }
    .scrubber select {
      padding-inline: 2px;
      font-size: 12px;
    }
    .footer {
      column-gap: 6px;
      padding-inline: 8px;
      font-size: 11px;
    }
  }
`;
