// The layout of the Java panel (java-panel.ts).

import { css } from "lit";

export const javaPanelStyles = css`
  :host {
    overflow: auto;
  }
  .text,
  step-java {
    flex: 1;
    min-height: 150px;
    --state-height: 100px;
  }
  step-java,
  .complete,
  .interpreter {
    padding: 4px 10px;
  }
  /* The listing needs the room while it is stepped. */
  .verdicts:has(~ step-java) {
    max-height: 24%;
  }
  :where(.verdicts) ~ step-java ~ .screen .lines {
    max-height: 2lh;
  }
  .actions {
    align-items: center;
  }
  .actions button:has(.icon) {
    display: flex;
    align-items: center;
    gap: 4px;
  }
  .icon {
    width: 14px;
    fill: currentColor;
  }
  .preparation {
    flex: none;
    max-height: 30%;
    padding-inline: 10px;
    overflow: auto;
  }
  ul {
    flex: none;
  }
  .screen {
    position: sticky;
    bottom: 0;
    flex: none;
    margin: 0;
    border-radius: 0;
  }
  .screen .lines {
    max-height: 80px;
  }
  .interpreter {
    margin: 0;
  }
  /* As on a phone. */
  @container view (max-height: 340px) {
    .actions {
      flex: none;
      flex-wrap: nowrap;
      overflow-x: auto;
      white-space: nowrap;
    }
    .text {
      min-height: 60px;
    }
    step-java {
      min-height: 128px;
      --state-height: 54px;
    }
    .screen {
      padding-block: 4px;
    }
    .screen .lines {
      max-height: 3lh;
    }
    step-java ~ .screen .lines {
      max-height: 1lh;
    }
  }
`;
