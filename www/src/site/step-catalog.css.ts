// The styles of <step-catalog>: the search bar, the beginner's route, the tiles, the cards of exercises and challenges
// ("tasks"), the list of other experiments ("more"), and the results of a search.

import { css } from "lit";

export const catalogStyles = css`
  :host {
    /* The page does not jump while a search shortens the list. */
    min-height: 100vh;
    margin-top: 40px;
    padding-top: 24px;
  }
  h2 {
    font-size: 26px;
    font-weight: 650;
    letter-spacing: -0.01em;
  }
  .note {
    color: var(--_soft);
    font-size: 15px;
    overflow-wrap: anywhere;
  }
  .bar {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 12px 24px;
  }
  .bar div {
    flex: 1 1 260px;
  }
  input {
    width: 373px;
    max-width: 100%;
    padding: 9px 14px;
    border: 1px solid var(--_lane);
    border-radius: 10px;
    background: var(--_bg);
    /* Safari zooms into a field with smaller text. */
    font-size: 16px;
  }
  input::placeholder {
    color: var(--_soft);
  }
  .tasks,
  .features,
  .more {
    margin-top: 64px;
  }
  /* Laying out every list would delay the lab above them. */
  @media screen {
    :host(:not([revealed])) :is(.tile > *, .tasks, .features) {
      content-visibility: auto;
      contain-intrinsic-block-size: auto 160px;
      /* For focus rings. */
      overflow-clip-margin: 4px;
    }
  }

  .route {
    scroll-margin-top: 72px;
    margin-top: 20px;
    padding: 14px 12px 10px;
    border: 1px solid var(--_accent);
    border-radius: 14px;
    background: var(--_bg);
  }
  .route header {
    padding: 0 8px 6px;
  }
  .route .lessons {
    columns: 2 280px;
  }
  .recap .challenge {
    display: inline-block;
    margin: 12px 8px 4px;
    padding: 8px 16px;
    border-radius: 10px;
    background: var(--_accent);
    color: var(--_on-accent);
    font-weight: 550;
  }
  .route li {
    break-inside: avoid;
  }
  .tiles,
  .results {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 320px), 1fr));
    gap: 20px;
    margin-top: 20px;
  }
  .tile {
    display: grid;
    grid-row: span 3;
    grid-template-columns: minmax(0, 1fr);
    grid-template-rows: subgrid;
    gap: 0;
    overflow: hidden;
    border: 1px solid var(--_line);
    border-radius: 12px;
    background: var(--_bg);
  }
  .tile > :first-child {
    border-bottom: 1px solid var(--_line);
  }
  hgroup,
  .tile > h3 {
    padding: 14px 18px 8px;
  }
  hgroup h3 {
    color: var(--_accent);
  }
  .question,
  .tile > h3 {
    font-size: 17px;
    font-weight: 650;
    line-height: 1.35;
  }
  .tile .lessons {
    padding: 0 10px 14px;
  }
  .description {
    display: flex;
    flex-direction: column;
    align-items: start;
    justify-content: space-between;
    gap: 10px;
    padding: 0 18px 16px;
    color: var(--_soft);
    line-height: 1.55;
  }
  .description a {
    color: var(--_accent);
    font-weight: 550;
    text-decoration: underline;
  }
  /* These are the colours of the playground's console, which is dark in both themes. */
  .terminal {
    display: grid;
    align-content: center;
    padding: 18px;
    background: #131923;
    color: #dfe5ee;
    font: 12.5px/1.7 var(--_mono);
    white-space: pre-wrap;
  }
  .command {
    color: #9fd0ff;
  }

  .tasks {
    scroll-margin-top: 72px;
  }
  .tasks ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 250px), 1fr));
    gap: 12px;
    margin-top: 20px;
  }
  .tasks a {
    display: grid;
    grid-template-columns: auto 1fr;
    align-content: start;
    gap: 4px 10px;
    height: 100%;
    padding: 14px;
    border: 1px solid var(--_line);
    border-radius: 12px;
    background: var(--_bg);
  }
  .tasks a:is(:hover, [aria-current]) {
    border-color: var(--_ack);
  }
  .tasks .number {
    border-color: transparent;
    border-radius: 6px;
    font-weight: 700;
  }
  .tasks .number:not(.finished) {
    background: var(--_ack-fill);
    color: var(--_ack);
  }
  .tasks b {
    font-weight: 600;
    line-height: 22px;
  }
  .tasks small {
    grid-column: 2;
    overflow-wrap: anywhere;
  }

  .more {
    border-block: 1px solid var(--_line);
  }
  summary {
    padding: 16px 4px;
    font-size: 17px;
    cursor: pointer;
  }
  summary b {
    margin-inline: 4px 8px;
    font-weight: 650;
  }
  .more ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 320px), 1fr));
    gap: 0 20px;
    padding-bottom: 16px;
  }
  .more a,
  .results a {
    display: block;
    padding: 8px 12px;
    border-radius: 8px;
    overflow-wrap: anywhere;
  }
  :is(.more, .results) a:is(:hover, [aria-current]) {
    background: var(--_accent-fill);
  }
  .more code {
    display: block;
    color: var(--_soft);
    font-size: 12px;
  }

  .results {
    align-items: start;
  }
  .results section {
    padding: 6px;
    border: 1px solid var(--_line);
    border-radius: 12px;
    background: var(--_bg);
  }
  .results h3 {
    padding: 8px 12px 4px;
    font-size: 17px;
  }
  .results b {
    color: var(--_accent);
    font-size: 15px;
    font-weight: 600;
  }
  mark {
    border-radius: 2px;
    background: var(--_mark);
    color: var(--_ink);
  }

  @media (max-width: 624px) {
    :host {
      margin-top: 16px;
      padding-inline: 8px;
    }
    input {
      width: 100%;
    }
    h2 {
      font-size: 22px;
    }
    .tasks,
    .features,
    .more {
      margin-top: 44px;
    }
  }
`;
