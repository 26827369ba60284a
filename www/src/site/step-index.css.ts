import { css } from "lit";

export const indexStyles = css`
  :host {
    font-size: 15px;
  }
  p,
  h2,
  ol,
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  h2 {
    font-size: 26px;
    font-weight: 650;
    letter-spacing: -0.01em;
  }
  a {
    color: inherit;
    text-decoration: none;
  }
  step-lab {
    border-radius: 12px;
    box-shadow:
      0 1px 2px rgb(15 25 50 / 4%),
      0 16px 48px -16px rgb(15 25 50 / 16%);
  }
  .placeholder {
    display: grid;
    place-items: center;
    height: 100%;
    border: 1px solid var(--_line);
    border-radius: 12px;
    background: var(--_bg);
  }

  .featured {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 720px;
    align-items: center;
    gap: 32px 56px;
    padding-top: 12px;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 10px;
    margin-top: 28px;
  }
  .actions > * {
    padding: 9px 18px;
    border: 1px solid var(--_line);
    border-radius: 10px;
    font-weight: 550;
  }
  .actions .start {
    border-color: var(--_accent);
    background: var(--_accent);
    color: var(--_on-accent);
  }

  /* The playground uses the window's width, beyond the page's column. */
  .wide {
    --width: max(100%, min(100vw - 48px, 1440px));
    width: var(--width);
    margin-left: calc((100% - var(--width)) / 2);
  }
  @media (min-width: 1010px) {
    .wide {
      --step-height: clamp(620px, 100vh - 96px, 900px);
    }
  }
  .opened {
    max-width: 880px;
    margin-inline: auto;
  }
  .position {
    display: flex;
    align-items: baseline;
    justify-content: space-between;
    gap: 16px;
    margin-bottom: 12px;
    padding-inline: 4px;
    color: var(--_soft);
    font-size: 14px;
  }
  .position b {
    margin-right: 8px;
    color: var(--_ink);
    font-weight: 600;
  }
  .position button {
    flex: none;
  }
  nav {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: 12px;
    margin-top: 20px;
  }
  nav a {
    padding: 12px 16px;
    border: 1px solid var(--_line);
    border-radius: 12px;
    background: var(--_bg);
    font-weight: 550;
  }
  nav a:hover {
    border-color: var(--_accent);
  }
  nav a:not(.previous) {
    grid-column: -2;
    color: var(--_accent);
    text-align: end;
  }
  small {
    display: block;
    color: var(--_soft);
    font-size: 13px;
    font-weight: 400;
  }

  .catalog {
    /* The page does not jump while a search shortens the list. */
    min-height: 90vh;
    margin-top: 64px;
    padding-top: 24px;
  }
  .bar {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 12px 24px;
  }
  input {
    width: 340px;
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
  .status {
    min-height: 1lh;
    margin-block: 4px 8px;
    color: var(--_soft);
    overflow-wrap: anywhere;
  }
  .group {
    display: grid;
    grid-template-columns: 220px minmax(0, 1fr);
    gap: 12px 32px;
    padding-block: 26px;
    border-top: 1px solid var(--_line);
  }
  .group h3 {
    padding-top: 14px;
    font-size: 17px;
  }
  ol,
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 320px), 1fr));
  }
  ol {
    gap: 10px;
  }
  li a {
    display: flex;
    align-items: center;
    gap: 12px;
    height: 100%;
    border-radius: 10px;
    overflow-wrap: anywhere;
  }
  ol a {
    padding: 12px 14px;
    border: 1px solid var(--_line);
    background: var(--_bg);
    font-weight: 500;
  }
  ol a:hover,
  ol a[aria-current] {
    border-color: var(--_accent);
  }
  .number {
    flex: none;
    width: 28px;
    border-radius: 7px;
    background: var(--_accent-fill);
    color: var(--_accent);
    font: 600 13px/28px var(--_mono);
    text-align: center;
  }
  [aria-current] .number {
    background: var(--_accent);
    color: var(--_on-accent);
  }
  mark {
    border-radius: 2px;
    background: var(--_mark);
    color: var(--_ink);
  }

  .more {
    margin-top: 40px;
  }
  .more > p {
    margin-block: 4px 20px;
    color: var(--_soft);
  }
  ul {
    gap: 0 32px;
  }
  ul li {
    border-top: 1px solid var(--_line);
  }
  ul a {
    align-items: start;
    padding-block: 11px;
    font-size: 14px;
  }
  ul a:hover .title,
  ul a[aria-current] .title {
    color: var(--_accent);
    text-decoration: underline;
  }
  ul code {
    display: block;
    margin-top: 2px;
    color: var(--_soft);
    font-size: 12px;
  }

  /* Not a container query: containment would confine a full-screen lab where there is no Fullscreen API. */
  @media (max-width: 1160px) {
    .featured {
      grid-template-columns: minmax(0, 720px);
      justify-content: center;
    }
    .group {
      grid-template-columns: minmax(0, 1fr);
    }
    .group h3 {
      padding-top: 0;
    }
  }
  @media (max-width: 624px) {
    .featured {
      gap: 24px;
      padding-top: 4px;
    }
    .actions {
      margin-top: 18px;
    }
    .introduction,
    .position,
    .catalog {
      padding-inline: 8px;
    }
    nav {
      grid-template-columns: 1fr;
    }
    .catalog {
      margin-top: 32px;
    }
    input {
      width: 100%;
    }
    h2 {
      font-size: 22px;
    }
  }
`;
