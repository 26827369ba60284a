// The style sheet of the pages that `steplog html` and `steplog lab` make from Markdown.

export const PAGE_STYLES = `
:root { color-scheme: light dark; }
body { margin: 0; font: 16px/1.65 system-ui, sans-serif; overflow-wrap: break-word; }
main { max-width: 820px; margin: auto; padding: 0 16px 40vh; }
h1, h2, h3 { line-height: 1.3; }
img { max-width: 100%; }
code { font: 0.875em/1.55 ui-monospace, monospace; }
pre { margin-bottom: 6px; padding: 12px 14px; border-radius: 8px; background: light-dark(#f5f7fa, #1f2530); line-height: 1.3; overflow: auto; }
blockquote { margin-inline: 0; padding-inline: 16px; border-left: 3px solid #8886; }
table { display: block; border-collapse: collapse; overflow: auto; }
th, td { padding: 4px 12px; border: 1px solid #8886; }
[data-step-setup] { display: none; }
.keyword { color: light-dark(#6440b8, #c3adff); }
.string { color: light-dark(#0f6848, #6ad6a8); }
.comment { color: light-dark(#566072, #a2abba); }
.identifier { color: light-dark(#0b57a8, #8cc2ff); }
a { color: light-dark(#0b57a8, #8cc2ff); }
:not(pre) > code { padding: 0.1em 0.3em; border-radius: 4px; background: #8882; }
hr { border: 0; border-top: 1px solid #8886; }
.anchor { position: absolute; margin-left: 0.2em; text-decoration: none; }
:hover > .anchor::after { content: "#"; }
.contents { display: block; width: fit-content; &.h2 { margin-left: 1em; } &.h3 { margin-left: 2em; } }
.math { font-family: ui-monospace, monospace; font-size: 0.875em; white-space: pre-wrap; }
.footnotes { font-size: 0.875em; }
.footnote-ref { line-height: 0; }
pre del { background: #f43f5e22; text-decoration-color: #f43f5e; }
pre ins { background: #10b98126; text-decoration: none; }
pre mark { background: #eab30830; color: inherit; }
.code-title { margin: 16px 0 -10px; font-size: 0.875em; font-weight: 600; }
.box { margin-block: 16px; padding: 10px 16px; border-radius: 8px; background: #8881; border-left: 3px solid #8886; }
.box > p { margin-block: 6px; }
.box-title, summary { font-weight: 600; }
summary { cursor: pointer; }
.box-tip, .box-important { border-color: #3b82f6; background: #3b82f614; }
.box-warning { border-color: #eab308; background: #eab30818; }
.box-danger, .box-caution { border-color: #f43f5e; background: #f43f5e14; }
.code-group {
  display: flex; flex-wrap: wrap; margin-block: 16px;
  > :not(label) { order: 1; width: 100%; }
  > label { padding: 4px 14px; border-bottom: 2px solid transparent; font-size: 0.875em; cursor: pointer; }
  > label > input { position: absolute; opacity: 0; }
  > label:has(:checked) { border-color: #3b82f6; }
  > label:has(:focus-visible) { outline: auto; }
  > label:not(:has(:checked)) + div { display: none; }
  pre { margin-top: 0; }
}
.chapters { padding-block: 10px; border-bottom: 1px solid #8886; [aria-current] { color: inherit; font-weight: 600; } }
.neighbours {
  display: flex; gap: 24px; margin-top: 40px; padding-top: 12px; border-top: 1px solid #8886;
  [rel="prev"]::before { content: "← "; }
  [rel="next"] { margin-left: auto; &::after { content: " →"; } }
}
@media print {
  .chapters, .neighbours { display: none; }
  .code-group, .code-group > label:not(:has(:checked)) + div { display: block; }
}
@media screen and (min-width: 1200px) {
  /* The space to the right of the text is for a lab, or for the picture of a code block. */
  main:has(step-lab:not([hidden]), pre) { max-width: 1460px; }
  section > :not(step-lab, :has(step-lab)) { box-sizing: border-box; max-width: 740px; }
  section:has(.beside):not(:has(.playground)) {
    position: relative; min-height: 680px; padding-right: calc(50% + 24px);
    .beside { position: absolute; inset: 0 0 0 50%; }
    .beside > * { position: sticky; top: 16px; margin: 0; }
  }
}
`;
