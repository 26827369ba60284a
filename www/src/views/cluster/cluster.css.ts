// The styles of the cluster view. sizes.css.ts adapts them to each density and to a narrow screen.
//
// A "tone" is a class that sets `--tone` and `--tone-fill`. A record is a "cell" in a log, and a "chip" on a client's
// card. A "pill" is a small coloured label, and a "wire" is the arrow between a client and the brokers.

import { css } from "lit";

import { levelStyles } from "./gauge.js";
import { ruleStyles } from "./rules.css.js";
import { sizeStyles } from "./sizes.css.js";

const cardStyles = css`
  /* ---- The three columns: producers, brokers and consumers ---- */
  .cluster {
    --gap: clamp(26px, 4.8cqw, 56px);
    position: relative;
    display: grid;
    grid-template: var(--top, minmax(0, 1fr)) auto minmax(min-content, 1fr) / minmax(0, 1fr);
    height: 100%;
    padding: 10px 14px 0;
    overflow: auto;
    scrollbar-width: thin;
    outline-offset: -2px;
    font-size: 13px;
  }
  /* A busy picture is hidden until its cards are in place. If it replaces a static picture, that would flicker. */
  @media screen {
    .cluster[aria-busy]:not([data-replaces-picture]) {
      opacity: 0;
    }
  }
  .cluster p {
    margin: 0;
  }
  /* This spacer has the brokers' estimated height. The drawing starts where the centred spacer does, unless it is too
     tall. So a card that grows moves only the cards below it. */
  .space {
    grid-area: 2 / 1;
  }
  .sample .cluster {
    height: auto;
    overflow: hidden;
  }
  .drawing {
    position: relative;
    align-self: start;
    grid-area: 2 / 1 / 4;
  }
  .flow {
    display: flex;
    align-items: flex-start;
    gap: var(--gap);
  }
  .side,
  .brokers {
    display: flex;
    flex-direction: column;
    gap: 6px;
    min-width: 0;
  }
  /* When one column has to scroll, the others stay in view. */
  .flow > * {
    position: sticky;
    top: 0;
    bottom: 8px;
  }
  .producers {
    flex: 0 0 clamp(128px, 19%, 230px);
  }
  .consumers {
    flex: 0 0 clamp(150px, 24%, 300px);
  }
  .side.alone {
    flex-basis: clamp(170px, 31%, 340px);
  }
  .brokers {
    flex: 1;
  }
  /* An outline joins several brokers, so that an arrow leads to the cluster and not to the broker beside it. */
  .brokers:has(.broker ~ .broker) {
    border-radius: 4px;
    outline: 1px dashed var(--_lane);
    outline-offset: 4px;
  }
  /* Without clients, this margin is the room for the messages between brokers. */
  .brokers:only-child {
    margin-left: 16px;
  }

  /* ---- Cards, with their headers, tones and pills ---- */
  .card {
    position: relative;
    padding: 5px 10px;
    border: 1px solid var(--_lane);
    border-radius: 10px;
    background: var(--_bg);
    transition:
      background-color 0.3s,
      border-color 0.3s;
  }
  .card.client,
  .card.database {
    padding-bottom: 8px;
  }
  .card.broker {
    border-radius: 3px;
  }
  .card.producer {
    border-radius: 4px 20px 20px 4px;
  }
  .card.consumer {
    border-radius: 20px 4px 4px 20px;
  }
  .card.database {
    padding-block: 10px 14px;
    border-radius: 50% / 12px;
  }
  .card.transaction {
    border-style: dotted;
  }
  .card h3 .icon {
    display: inline-block;
    width: 1.1em;
    height: 1.1em;
    margin-right: 0.35em;
    color: var(--_soft);
    stroke-width: 1.4;
    vertical-align: -0.2em;
  }
  .card.consumer h3 .icon {
    color: var(--tone);
  }
  .kind {
    display: none;
  }
  .card:has(> .cue) {
    box-shadow: 0 0 0 3px var(--_accent-fill);
    cursor: pointer;
  }
  .card:has(> .cue):hover {
    box-shadow: 0 0 0 3px var(--_accent);
  }
  .cue {
    position: absolute;
    top: -8px;
    left: -8px;
    padding: 3px;
    border-radius: 50%;
    background: var(--_accent);
    color: var(--_on-accent);
  }
  .cue .icon {
    width: 10px;
    height: 10px;
  }
  .card.leads {
    border-color: var(--_accent);
  }
  .card.down {
    border: 1px dashed var(--_lost);
    background: var(--_lost-fill);
  }
  .card.stalled {
    border: 1px dashed var(--_warn);
    background: var(--_panel);
  }
  .cluster header {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 1px 6px;
    min-height: 22px;
  }
  /* A heading stays in its place when something appears beside it, or wraps below it. */
  .cluster :is(.card, .group) > header {
    align-self: flex-start;
    align-content: flex-start;
    padding-top: var(--header-top, 1px);
  }
  :is(.card, .group) > header h3 {
    align-self: flex-start;
  }
  .card header {
    padding-right: 14px;
  }
  .cluster h3 {
    max-width: 100%;
    overflow: hidden;
    font-size: 13px;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  /* A client's name wraps instead of being cut off, because names often differ only in their last word. */
  .client:not(.real) h3 {
    white-space: normal;
  }
  .more {
    position: absolute;
    top: 3px;
    right: 2px;
    display: grid;
    place-items: center;
    width: 24px;
    height: 24px;
    padding: 0;
    border-color: transparent;
    background: none;
    color: var(--_soft);
  }
  /* In a lesson, the button for a card's settings is shown only under the pointer or with the focus. */
  @media (hover: hover) {
    .card:not(:hover) .more[tabindex="-1"]:not(:focus) {
      opacity: 0;
    }
  }
  .note {
    color: var(--_soft);
    font-size: 12px;
  }
  .note b {
    color: var(--_ink);
  }
  .mono {
    font-family: var(--_mono);
  }
  .note.mono {
    font-size: 11px;
  }
  .accent {
    --tone: var(--_accent);
    --tone-fill: var(--_accent-fill);
  }
  .good {
    --tone: var(--_data);
    --tone-fill: var(--_data-fill);
  }
  .warn {
    --tone: var(--_warn);
    --tone-fill: var(--_warn-fill);
  }
  .bad {
    --tone: var(--_lost);
    --tone-fill: var(--_lost-fill);
  }
  .violet {
    --tone: var(--_ack);
    --tone-fill: var(--_ack-fill);
  }
  .pill.plain {
    --tone: var(--_soft);
    --tone-fill: var(--_panel);
  }
  .pill {
    padding: 0 7px;
    border-radius: 9px;
    background: var(--tone-fill, var(--_panel));
    color: var(--tone, var(--_soft));
    font-size: 11px;
    font-weight: 600;
    line-height: 18px;
  }
  .down .pill.bad {
    background: var(--_lost);
    color: var(--_bg);
  }

  /* ---- Logs: their ISR summaries, names, tiles and empty slots ---- */
  .summaries {
    display: grid;
    gap: 2px;
    margin-bottom: -2px;
  }
  .summary {
    display: flex;
    flex-wrap: wrap;
    gap: 0 12px;
    padding-inline: 2px;
    color: var(--_soft);
    font-size: 12px;
    line-height: 15px;
  }
  .summary b {
    color: var(--_ink);
    font-weight: 600;
  }
  .summary .bad {
    color: var(--_lost);
    font-weight: 600;
  }
  .log {
    display: flex;
    align-items: flex-start;
  }
  .log-name {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-width: 0;
    padding-top: 15px;
    font: 11.5px/14px var(--_mono);
  }
  .huge .log-name {
    padding-top: 37px;
  }
  .large .log-name {
    padding-top: 28px;
  }
  .roomy .log-name {
    padding-top: 22px;
  }
  .dense .log-name {
    padding-top: 13px;
  }
  .log-name.with-note {
    margin-top: -8px;
  }
  .log.above {
    display: block;
  }
  .log.above .log-name {
    flex-direction: row;
    gap: 8px;
    margin: 0;
    padding: 0;
  }
  .log-name > * {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .log-name small {
    color: var(--tone);
    font: 600 10.5px/13px var(--_sans);
  }
  .tiles {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(104px, 1fr));
    gap: 2px;
    padding-bottom: 3px;
  }
  .tiles.short {
    grid-template-columns: repeat(auto-fill, minmax(66px, 1fr));
  }
  .tiles.followers {
    display: flex;
    flex-wrap: wrap;
    padding-block: 1px 0;
  }
  .tile {
    display: flex;
    justify-content: space-between;
    gap: 4px;
    min-width: 0;
    padding-inline: 4px;
    border-radius: 4px;
    background: var(--tone-fill, var(--_panel));
    font: 10.5px/17px var(--_mono);
    white-space: nowrap;
  }
  /* With the fill of a record, a follower's tile would be mistaken for a record. */
  .followers .tile.good {
    background: var(--_panel);
    color: var(--tone);
  }
  .followers .tile > span::after {
    content: ":";
  }
  .tile > span {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .tile > span:has(.short-name) {
    display: flex;
  }
  .tile .short-name {
    min-width: 0;
  }
  .strip {
    display: block;
    flex: none;
    max-width: 100%;
    height: auto;
    overflow: visible;
  }
  .ruler {
    fill: var(--_soft);
    font: 10px var(--_mono);
    text-anchor: middle;
  }
  .slot {
    fill: none;
    stroke: var(--_line);
    stroke-dasharray: 3 3;
  }
  .log.tinted .slot {
    fill: var(--tone-fill);
    stroke: var(--tone);
    opacity: 0.6;
  }
  .slot.compacted {
    fill: var(--_panel);
    stroke: var(--_lane);
    stroke-dasharray: 1 3;
  }
  .slot.missing {
    stroke: var(--_soft);
  }

  /* ---- Records, and the clients' lists of them ---- */
  /* A record looks the same as a cell in a log, as a chip in a client, and in the legend. */
  .cell,
  .gap,
  .chip {
    --fill: var(--_data-fill);
    --edge: transparent;
    --text: var(--_ink);
    --edge-style: solid;
  }
  .key-1 {
    --fill: var(--_key-1);
  }
  .key-2 {
    --fill: var(--_key-2);
  }
  .key-3 {
    --fill: var(--_key-3);
  }
  .key-4 {
    --fill: var(--_key-4);
  }
  .key-5 {
    --fill: var(--_key-5);
  }
  .cell.repeated {
    --edge: var(--_warn);
  }
  .cell.unreplicated,
  .chip.unreplicated {
    --fill: var(--_bg);
    --edge: var(--_data);
  }
  .cell.unflushed,
  .chip.unflushed {
    --fill: var(--_warn-fill);
  }
  .cell.unread,
  .chip.unread {
    --fill: var(--_lost-fill);
    --edge: var(--_lost);
  }
  .buffered .chip,
  .inFlight .chip,
  .failed .chip {
    --fill: var(--_bg);
    --edge: var(--_lane);
  }
  .chip.missing {
    --fill: transparent;
    --edge: var(--_soft);
    --edge-style: dashed;
  }
  .chip.compacted {
    --fill: var(--_panel);
    --edge: var(--_lane);
    --edge-style: dotted;
  }
  .inFlight .chip {
    --edge: var(--_accent);
  }
  .failed .chip {
    --fill: var(--_panel);
    --edge: var(--_lost);
    --edge-style: dashed;
  }
  .cluster .gap {
    --fill: transparent;
    --edge: transparent;
    --text: var(--_soft);
  }
  .cluster :is(.lost, .skipped, .missed) {
    --fill: var(--_bg);
    --edge: var(--_lost);
    --text: var(--_lost);
    font-weight: 700;
  }
  .cluster :is(.diverged, .aborted) {
    --fill: var(--_panel);
    --edge: var(--_lane);
    --text: var(--_soft);
  }
  /* Crossed out diagonally: a horizontal line would make a single letter unreadable. */
  .cluster .chip:is(.lost, .skipped, .missed, .diverged, .aborted):not(.gap) {
    position: relative;
  }
  .cluster .chip:is(.lost, .skipped, .missed, .diverged, .aborted):not(.gap)::after {
    content: "";
    position: absolute;
    inset: 0;
    background: linear-gradient(to top left, #0000 calc(50% - 1px), currentColor 50%, #0000 calc(50% + 1px));
    opacity: 0.5;
  }
  .cell line {
    stroke: var(--text);
    opacity: 0.45;
  }
  .cluster :is(.duplicate, .written) {
    --fill: var(--_warn-fill);
    --edge: var(--_warn);
    --text: var(--_warn);
    font-weight: 700;
  }
  .cluster .fetched-again {
    --edge: var(--_warn);
    --text: var(--_warn);
    --fill: var(--_bg);
  }
  .cluster .reordered {
    --fill: var(--_ack-fill);
    --edge: var(--_ack);
    --text: var(--_ack);
    font-style: italic;
    font-weight: 700;
  }
  .cluster .open {
    --fill: var(--_bg);
    --edge: var(--_warn);
  }
  .cluster :is(.open, .written, .diverged, .missed) {
    --edge-style: dashed;
    stroke-dasharray: 4 2;
  }
  .cluster .commit-marker {
    --fill: var(--_data);
    --text: var(--_bg);
  }
  .cluster .abort-marker {
    --fill: var(--_soft);
    --text: var(--_bg);
  }
  .record {
    cursor: pointer;
  }
  .record rect {
    fill: var(--fill);
    stroke: var(--edge);
    stroke-width: 1.25;
    transition:
      fill 0.3s,
      stroke 0.3s;
  }
  .record:hover rect {
    stroke: var(--_ink);
  }
  .record.commit-marker text,
  .record.abort-marker text {
    font-size: 11px;
  }
  .record .sequence {
    font-size: 10.5px;
  }
  .record text {
    fill: var(--text);
    font-family: var(--_mono);
    text-anchor: middle;
    dominant-baseline: central;
  }
  .chips {
    display: flex;
    flex-wrap: wrap;
    gap: 3px;
  }
  .chip {
    min-width: 22px;
    max-width: 100%;
    padding: 0 4px;
    overflow: hidden;
    border: 1px var(--edge-style) var(--edge);
    border-radius: 5px;
    background: var(--fill);
    color: var(--text);
    font-family: var(--_mono);
    font-size: 12px;
    font-style: normal;
    line-height: 20px;
    text-align: center;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .empty {
    color: var(--_meta);
    font-size: 12px;
    font-style: italic;
    line-height: 22px;
  }
  .list {
    display: flex;
    flex-direction: column;
    gap: 1px;
    margin-top: 2px;
  }
  .list.thread {
    flex-flow: row wrap;
    align-items: center;
    gap: 0 6px;
    min-height: 24px;
  }

  /* ---- A thread's progress, the metadata log, a rejected batch and the lag chart ---- */
  .progress {
    width: 100%;
    margin-block: 2px;
    fill: var(--_line);
  }
  .progress .done {
    fill: var(--_accent);
    transition: width 0.4s;
  }
  .cluster .metadata-log {
    display: flex;
    align-items: center;
    gap: 1px;
    height: 17px;
    margin-left: auto;
  }
  .metadata-log .note {
    margin-right: 4px;
  }
  .metadata-log .chip {
    min-width: 14px;
    height: 16px;
    padding: 0 2px;
    border-radius: 2px;
    font-size: 10.5px;
    line-height: 14px;
  }
  .metadata-log .chip:not(.missing, .unreplicated) {
    --fill: var(--_ack-fill);
  }
  .rejection {
    color: var(--_warn);
    font-size: 12.5px;
    font-weight: 650;
    line-height: 20px;
  }
  .lag-chart {
    display: flex;
    flex-wrap: wrap;
    align-items: flex-end;
    gap: 0 6px;
    width: 100%;
    padding-inline: 5px;
  }
  .lag-chart path {
    fill: var(--_warn-fill);
    stroke: var(--_warn);
    stroke-linejoin: round;
  }
  .lag-chart .note {
    font-size: 11px;
  }

  /* ---- Positions on a log: cursors, backlogs and boundaries such as the high watermark ---- */
  .cursor {
    fill: var(--tone);
    color: var(--tone, var(--_soft));
    font-style: normal;
  }
  .backlog {
    fill: var(--_mark);
  }
  .legend .backlog {
    width: 16px;
    height: 16px;
    border-radius: 3px;
    background: var(--_mark);
  }
  .highWatermark {
    color: var(--_accent);
  }
  .lastStableOffset {
    color: var(--_warn);
  }
  .committedOffset,
  .pendingOffset {
    color: var(--_ack);
  }
  .logStartOffset {
    color: var(--_soft);
  }
  .boundary line {
    stroke: currentColor;
    stroke-width: 2;
    stroke-linecap: round;
  }
  .pendingOffset line {
    stroke-dasharray: 2 4;
  }
  .boundary text {
    fill: currentColor;
    font: 500 11px var(--_sans);
  }

  /* ---- Wires, consumer groups, the notes on a card, and the excerpt of a program ---- */
  .wire {
    position: absolute;
    top: min(50% - 9px, 34px);
    right: calc(var(--gap) / -2 - 10px);
    color: var(--_accent);
    line-height: 0;
  }
  .wire .icon {
    width: 18px;
    height: 18px;
  }
  .consumers .wire {
    right: auto;
    left: calc(var(--gap) / -2 - 10px);
  }
  .subscriber .card .wire {
    margin-left: -5px;
  }
  .cluster .broker .wire {
    inset: calc(50% - 9px) auto auto -16px;
    rotate: none;
  }
  :is([data-has-line], .consumers:has([data-has-line]) .card) > .wire:not(.broken, .held) {
    display: none;
  }
  .wire.off {
    color: var(--_lane);
  }
  .wire.held {
    color: var(--_warn);
  }
  .wire.broken {
    color: var(--_lost);
  }
  .subscribers > * {
    padding: 2px 5px;
  }
  .subscribers > :first-child {
    padding-bottom: 0;
    border-radius: 10px 10px 0 0;
  }
  .subscriber {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    padding-block: 1px 3px;
  }
  .group {
    background: var(--_group);
  }
  .group:not(:has(~ .group)) {
    border-bottom-right-radius: 10px;
    border-bottom-left-radius: 10px;
  }
  /* Beside a client that is not a member, a narrow band connects the parts of the group's area. */
  .subscriber:not(.group):has(~ .group) {
    padding-right: 2px;
    border-right: 3px solid var(--_group);
  }
  .subscriber:not(.group) > .card {
    border-style: dashed;
    /* The ring around a clickable card would look like the group's area. */
    box-shadow: none;
  }
  .group > header {
    padding-inline: 5px 0;
  }
  .group > header h3 {
    font-size: 12px;
  }
  .assignment {
    color: var(--tone);
    font: 600 11.5px/17px var(--_mono);
  }
  .assignment.none {
    color: var(--_soft);
    font: italic 12px/17px var(--_sans);
  }
  .cluster .problem {
    margin-top: 4px;
    color: var(--_lost);
    font-size: 11.5px;
    font-weight: 600;
    line-height: 1.25;
    overflow-wrap: anywhere;
  }
  /* A session's countdown takes only the room that the header's line has left, so that the logs stay in place. */
  .session {
    display: flex;
    flex: 1;
    flex-wrap: wrap;
    column-gap: 8px;
    contain: inline-size;
    height: 1lh;
    overflow: hidden;
    color: var(--_warn);
    font-size: 12px;
    font-weight: 600;
    white-space: nowrap;
  }
  .session span {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .session code {
    font-size: 11px;
    font-weight: 400;
  }
  .on-highlight:not(.highlighted) {
    display: none;
  }
  .cluster .highlighted {
    outline: 2.5px solid var(--_ink);
    outline-offset: -1px;
    border-radius: 5px;
  }
  .cluster .card.highlighted {
    border-radius: 10px;
  }
  .excerpt {
    padding-block: 6px;
    overflow: hidden;
    border-radius: 10px;
    background: var(--_panel);
  }
  .excerpt pre {
    margin: 0;
    padding-inline: 10px;
    color: var(--_soft);
    font: 11.5px/16px var(--_mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .excerpt svg {
    display: block;
  }
  .excerpt .note {
    padding-inline: 10px;
  }
  .excerpt .now {
    background: var(--_mark);
    color: var(--_ink);
  }
  .excerpt .crash {
    background: var(--_lost-fill);
    box-shadow: inset 3px 0 var(--_lost);
  }
  /* A dashed rule marks where lines of the program are left out. */
  .excerpt .after-gap {
    margin-top: -1px;
    border-top: 1px dashed var(--_lane);
  }

  /* ---- The legend ---- */
  .cluster .legend {
    display: flex;
    flex-wrap: wrap;
    place-content: start center;
    gap: 0 14px;
    min-height: 26px;
    padding-block: 7px 1px;
    color: var(--_soft);
    font-size: 12px;
  }
  .legend span {
    display: flex;
    align-items: center;
    gap: 5px;
  }
  .legend .chip {
    min-width: 16px;
    height: 16px;
    padding: 0;
    border-radius: 4px;
    font-size: 10px;
    line-height: 14px;
  }
  .legend .bar {
    height: 14px;
    border-left: 2px solid;
  }

  @media (prefers-reduced-motion: reduce) {
    .card,
    .progress .done,
    .record rect {
      transition: none;
    }
  }
`;

export const clusterStyles = [cardStyles, levelStyles, ruleStyles, sizeStyles];
