// The sizes of the cluster view: first with its columns side by side, and then stacked, as on a phone.
// The classes `huge` and `dense` are densities (see layout.ts), and `crowded` marks a side with compact cards.

import { css } from "lit";

export const sizeStyles = css`
  @container view (min-width: 561px) {
    .producers.crowded {
      flex-basis: clamp(150px, 26%, 280px);
    }
    .consumers.crowded {
      flex-basis: clamp(170px, 31%, 340px);
    }
    .producers.crowded.alone {
      flex-basis: clamp(170px, 31%, 340px);
    }
    .consumers.crowded.alone {
      flex-basis: 40%;
    }
    .crowded .card.client {
      display: flex;
      flex-wrap: wrap;
      align-content: flex-start;
      align-items: center;
      column-gap: 6px;
      padding-block: 1px 3px;
    }
    .crowded .client > :is(.note, .problem) {
      width: 100%;
    }
    .dense .card:is(.broker, .transaction) {
      padding-block: 1px;
    }
    .dense .brokers {
      gap: 4px;
    }
    .crowded .client header {
      max-width: 100%;
    }
    .crowded .assignment {
      padding-right: 14px;
    }
    .crowded .list {
      max-width: 100%;
      flex-flow: row wrap;
      align-items: center;
      gap: 0 6px;
    }
    .crowded :is(.chip, .empty) {
      line-height: 16px;
    }
    .huge .card {
      padding-block: 10px 12px;
      box-shadow: 0 2px 10px #1b22300d;
    }
    .huge .card h3 {
      align-self: auto;
      font-size: 16px;
    }
    .huge .card h3 .icon {
      display: block;
      width: 40px;
      height: 40px;
      margin-bottom: 2px;
      stroke-width: 1;
    }
    .huge .card header {
      align-items: last baseline;
      margin-bottom: 4px;
    }
    .huge .kind {
      position: absolute;
      top: 22px;
      left: 56px;
      display: block;
      color: var(--_soft);
      font-size: 12px;
    }
    .huge .more {
      top: 9px;
    }
    .huge .list {
      gap: 3px;
    }
    .huge .list .chip {
      min-width: 24px;
      font-size: 14px;
      line-height: 26px;
    }
    .huge .legend {
      padding-top: 16px;
      font-size: 13px;
    }
  }
  .huge .ruler {
    font-size: 12px;
  }

  @container view (max-width: 560px) {
    .summary {
      column-gap: 8px;
      font-size: 11px;
    }
    .cluster {
      grid-template-rows: minmax(0, min(16px, var(--top, 16px))) 0 minmax(min-content, 1fr);
      padding: 6px 8px 0;
    }
    .flow {
      flex-direction: column;
      align-items: stretch;
      gap: 16px;
    }
    .flow > * {
      position: static;
    }
    .brokers,
    .brokers:only-child {
      margin-left: 18px;
    }
    /* This margin is the room for the lines to the consumers. */
    .brokers:has(+ .consumers),
    .consumers {
      margin-right: 12px;
    }
    .space {
      height: 0;
    }
    .side,
    .side.alone {
      flex: none;
      flex-flow: row wrap;
    }
    .side {
      gap: 3px;
    }
    .side > * {
      flex: 1 1 100%;
      min-width: 0;
    }
    .subscribers > * {
      padding: 0 3px 3px;
    }
    .subscriber:not(.group):has(~ .group) {
      padding-right: 0;
    }
    .card {
      padding-block: 2px;
    }
    .card.client,
    .card.database {
      display: flex;
      flex-wrap: wrap;
      align-content: flex-start;
      align-items: center;
      gap: 0 12px;
      padding: 2px 26px 5px 10px;
    }
    .card.database {
      border-radius: 50% / 5px;
    }
    .crowded .card:is(.client, .database) {
      column-gap: 8px;
      padding: 1px 8px 2px;
    }
    .crowded .card.client:has(.more[tabindex="0"]) {
      padding-right: 26px;
    }
    /* A card's reserved height already includes its bottom padding. Without the padding, that room is left for a
       picture that was not measured, in which a short list can make the name's line higher. */
    .cluster .card[data-reserved]:is(.client, .database) {
      padding-bottom: 0;
    }
    :is(.crowded, .dense) .more {
      top: -1px;
    }
    /* In a lesson, a compact card has no settings button, because the lab offers the settings below the picture. */
    .crowded .more[tabindex="-1"],
    .hash {
      display: none;
    }
    .cluster .crowded h3,
    .dense .card h3 {
      font-size: 12px;
    }
    .crowded :is(.note, .empty, .chip, .assignment),
    .dense .pill {
      font-size: 11px;
      line-height: 15px;
    }
    .crowded .chip {
      min-width: 17px;
      padding-inline: 2px;
    }
    .cluster .crowded :is(.list, .problem) {
      min-height: 19px;
      margin: 0;
      line-height: 19px;
    }
    .cluster .crowded header,
    .cluster.dense header {
      --header-top: 0;
      min-height: 18px;
    }
    /* This aligns a client's name with the records beside it. */
    .dense .side:not(.crowded) .client header {
      --header-top: 2px;
    }
    .dense .brokers {
      gap: 3px;
    }
    .cluster .legend {
      column-gap: 10px;
      min-height: 0;
      padding-top: 3px;
      font-size: 11px;
    }
    .key-paths {
      position: relative;
      display: flex;
      flex-wrap: wrap;
      gap: 0 12px;
    }
    .key-paths .note {
      position: absolute;
      top: -18px;
      right: 24px;
    }
    .lag-chart {
      width: auto;
    }
    .group:has(> .lag-chart) {
      display: flex;
      align-items: center;
    }
    .gauge {
      order: 1;
      padding-bottom: 1px;
      line-height: 13px;
    }
    .level {
      line-height: inherit;
    }
    :is(.lag-chart, .metadata-log) .note {
      display: none;
    }
    .card.client header {
      max-width: 100%;
      padding-right: 0;
    }
    .list {
      margin-block: 0 2px;
      flex-flow: row wrap;
      align-items: center;
      gap: 0 6px;
      max-width: 100%;
    }
    .wire,
    .consumers .wire {
      top: auto;
      right: auto;
      bottom: -15px;
      left: calc(50% - 7px);
      rotate: 90deg;
    }
    .wire .icon {
      width: 14px;
      height: 14px;
    }
    .consumers .wire {
      top: -15px;
      bottom: auto;
    }
    :is(.subscriber, .consumers > * + *, .producers > :not(:last-child)) .wire {
      display: none;
    }
  }
`;
