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
@media screen and (min-width: 1200px) {
  main:has(step-lab:not([hidden])) { max-width: 1460px; }
  section > :not(step-lab, :has(step-lab)) { box-sizing: border-box; max-width: 820px; }
  section:has(.beside):not(:has(.playground)) {
    position: relative; min-height: 680px; padding-right: calc(50% + 24px);
    .beside { position: absolute; inset: 0 0 0 50%; }
    .beside > * { position: sticky; top: 16px; margin: 0; }
  }
}
`;
