// Colours, fonts and the rules that every element shares. A host page overrides a token with `--step-NAME`.

import { css, unsafeCSS, type CSSResult } from "lit";

const PALETTE: Record<string, [light: string, dark: string]> = {
  bg: ["#ffffff", "#171b22"],
  panel: ["#f5f7fa", "#1e232c"],
  ink: ["#1b2230", "#e6e9ee"],
  // Secondary text.
  soft: ["#566072", "#a2abba"],
  line: ["#dde2ea", "#343c49"],
  // A stronger line, as for the lanes of the sequence diagram and the borders of inputs.
  lane: ["#b4bdcb", "#566072"],
  accent: ["#1b5ccc", "#8ab6ff"],
  "accent-fill": ["#e4edfd", "#20324f"],
  "on-accent": ["#ffffff", "#10151d"],
  data: ["#0f6848", "#6ad6a8"],
  "data-fill": ["#d2efe0", "#1d4536"],
  ack: ["#6440b8", "#c3adff"],
  "ack-fill": ["#ece5fc", "#352b55"],
  fetch: ["#96590a", "#e8b25f"],
  meta: ["#656e7d", "#969fad"],
  lost: ["#b91c3a", "#ff8d9f"],
  "lost-fill": ["#fdeef0", "#3d2029"],
  warn: ["#874f00", "#f3c272"],
  "warn-fill": ["#ffe9c2", "#46341a"],
  // The background of what is highlighted, such as the current line of a program.
  mark: ["#fff1c2", "#453c18"],
  group: ["#e7ebf2", "#29313e"],
  "key-1": ["#c9e0ff", "#24406b"],
  "key-2": ["#fbd3e9", "#5a2846"],
  "key-3": ["#e2efae", "#3d4a17"],
  "key-4": ["#bdeeee", "#14494d"],
  "key-5": ["#e0d5fb", "#42346e"],
};

/** What a host page can set. */
export const THEME_PROPERTIES = [
  "color-scheme",
  ...[...Object.keys(PALETTE), "sans", "mono"].map((name) => `--step-${name}`),
];

function colors(pick: (light: string, dark: string) => string): CSSResult {
  const rules = Object.entries(PALETTE).map(([name, pair]) => `--_${name}: var(--step-${name}, ${pick(...pair)});`);
  return unsafeCSS(rules.join(""));
}

const light = colors((value) => value);
const dark = colors((_, value) => value);

/** The tokens, for an outermost element. Without a `theme` attribute, it follows the page's `color-scheme`. */
export const tokens = css`
  :host {
    ${colors((...pair) => `light-dark(${pair.join(", ")})`)}
    --_mono: var(--step-mono, ui-monospace, "SF Mono", "Cascadia Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace);
    --_sans: var(
      --step-sans,
      system-ui,
      -apple-system,
      "Segoe UI",
      "PingFang SC",
      "Microsoft YaHei",
      "Noto Sans CJK SC",
      sans-serif
    );
  }
  :host([theme="light"]) {
    color-scheme: light;
  }
  :host([theme="dark"]) {
    color-scheme: dark;
  }
  @supports not (color: light-dark(#000, #fff)) {
    :host {
      ${light}
    }
    :host([theme="dark"]) {
      ${dark}
    }
    @media (prefers-color-scheme: dark) {
      :host(:not([theme="light"])) {
        ${dark}
      }
    }
  }
`;

export const shared = css`
  /* Chinese has no italics, and a slanted font is hard to read. */
  :lang(zh) {
    font-style: normal !important;
  }
  :host {
    display: block;
    min-width: 0;
    color: var(--_ink);
    font: 14px/1.45 var(--_sans);
    letter-spacing: normal;
    text-align: start;
  }
  :host([hidden]) {
    display: none !important;
  }
  *,
  *::before,
  *::after {
    box-sizing: border-box;
  }
  h3 {
    margin: 0;
    font: 600 13.5px/1.45 var(--_sans);
  }
  code {
    font: 0.92em var(--_mono);
  }
  button,
  select,
  input {
    font: inherit;
    color: inherit;
  }
  button,
  select {
    background: var(--_bg);
    border: 1px solid var(--_line);
    border-radius: 7px;
    padding: 3px 10px;
    cursor: pointer;
  }
  button:hover {
    border-color: var(--_soft);
  }
  button.primary {
    background: var(--_accent);
    border-color: var(--_accent);
    color: var(--_on-accent);
    font-weight: 600;
  }
  a,
  button.link {
    border: 0;
    border-radius: 2px;
    background: none;
    padding: 0;
    color: var(--_accent);
    text-align: start;
    text-decoration: underline;
    text-decoration-thickness: 1px;
    text-underline-offset: 3px;
  }
  :focus-visible {
    outline: 2px solid var(--_accent);
    outline-offset: 1px;
  }
  .short-name {
    display: flex;
    white-space: pre;
  }
  .short-name > :first-child {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .visually-hidden {
    position: absolute;
    width: 1px;
    height: 1px;
    overflow: hidden;
    clip-path: inset(50%);
    white-space: nowrap;
  }
`;
