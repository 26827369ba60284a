import { css } from "lit";

export const flowStyles = css`
  :host {
    height: 100%;
    overflow: auto;
    scrollbar-width: thin;
  }
  .application {
    --link-width: clamp(14px, 7cqw, 80px);
    display: grid;
    grid-auto-flow: column;
    grid-template: auto 1fr / minmax(0, 3.7fr) var(--link-width) minmax(0, 5fr) var(--link-width) minmax(0, 5.4fr);
    min-height: 100%;
    padding: 6px 14px;
  }
  h3 {
    color: var(--_soft);
    font-size: 12px;
    text-align: center;
  }
  ul {
    display: grid;
    grid-auto-rows: 1fr;
    grid-template-columns: minmax(0, 1fr);
    align-items: center;
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    padding-block: 2px;
  }
  .node {
    display: block;
    width: 100%;
    padding: 3px 9px 4px;
    border-color: var(--_lane);
    font-size: 13px;
    line-height: 18px;
    text-align: start;
  }
  .node:hover {
    border-color: var(--_accent);
    box-shadow: 0 0 0 2px var(--_accent-fill);
  }
  .node.producer {
    border-radius: 4px 16px 16px 4px;
  }
  .node.topic {
    border-radius: 3px;
    background: var(--_panel);
  }
  .node:is(.group, .consumer) {
    padding-left: 12px;
    border-radius: 16px 4px 4px 16px;
    background: var(--_bg);
  }
  .title {
    display: flex;
    justify-content: space-between;
    gap: 0 4px;
  }
  .title .pill {
    flex: none;
  }
  b {
    min-width: 0;
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  .facts {
    display: flex;
    flex-wrap: wrap;
    gap: 1px 5px;
    font-variant-numeric: tabular-nums;
    overflow-wrap: anywhere;
  }
  .note > span {
    display: inline-block;
  }
  .links {
    position: relative;
    grid-row: span 2;
    display: grid;
    grid-template-rows: subgrid;
  }
  svg {
    position: absolute;
    grid-row: 2 / 3;
    width: 100%;
    height: 100%;
    overflow: visible;
  }
  path {
    fill: none;
    stroke: var(--_meta);
    stroke-width: 1.25;
    vector-effect: non-scaling-stroke;
  }
  path.active {
    stroke: var(--_accent);
    stroke-width: 2.25;
  }
  path.unused {
    stroke-dasharray: 3 3;
  }
  path.faint {
    opacity: 0.15;
  }

  @container view (max-width: 560px) {
    .application {
      padding-inline: 6px;
    }
    .node,
    .node:is(.group, .consumer) {
      padding-inline: 5px;
      border-radius: 6px;
      font-size: 11.5px;
      line-height: 15px;
    }
    .note {
      font-size: 11px;
    }
    .title,
    .short-name {
      flex-wrap: wrap;
    }
    .short-name > :last-child {
      white-space: normal;
    }
  }
`;
