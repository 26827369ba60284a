import { css, unsafeCSS, type CSSResult } from "lit";

/** The playground uses the window's width, beyond the page's column. */
export const windowWide = (selector: string): CSSResult => css`
  @media screen and (min-width: 1010px) {
    ${unsafeCSS(selector)} {
      --width: max(100%, min(100vw - 48px, 1440px));
      width: var(--width);
      margin-left: calc((100% - var(--width)) / 2);
    }
  }
`;

export const indexStyles = css`
  :host {
    font-size: 15px;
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

  .featured,
  .opened {
    display: grid;
    justify-content: center;
    gap: 24px 32px;
  }
  .featured {
    grid-template-columns: minmax(0, 720px);
  }
  .opened {
    grid-template-columns: minmax(0, 880px);
  }
  .introduction {
    padding: 16px 8px 0;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 10px;
    margin: 24px 0 0;
  }
  .actions > * {
    padding: 9px clamp(12px, 2vw, 18px);
    border: 1px solid var(--_line);
    border-radius: 10px;
    background: var(--_bg);
    color: inherit;
    font-weight: 550;
    text-decoration: none;
  }
  .actions .start {
    border-color: var(--_accent);
    background: var(--_accent);
    color: var(--_on-accent);
  }
  .playground {
    --step-height: var(--playground-height);
    grid-template-columns: minmax(0, 1fr);
  }
  .playground .introduction {
    order: 1;
  }

  /* Not container queries: containment would confine a full-screen lab where there is no Fullscreen API. */
  @media (min-width: 1161px) {
    .featured.lesson {
      grid-template-columns: minmax(0, 1fr) 720px;
      align-items: center;
      column-gap: 48px;
    }
    .lesson .introduction {
      padding: 0;
    }
    .opened.lesson {
      grid-template-columns: minmax(0, 880px) 290px;
      column-gap: 24px;
    }
  }
`;
