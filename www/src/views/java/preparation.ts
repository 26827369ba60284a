// Draws what the compiler has found in a Java listing without errors, before it runs: demos that can be started, its
// Kafka settings, a field for its arguments, and the names that it uses without declaring them, which steplog supplies.

import { css, html, nothing, type TemplateResult } from "lit";

import type { Button } from "../../dom/button.js";
import { withInlineCode } from "../../dom/inline-code.js";
import type { JavaCheck, Source } from "../../engine/index.js";
import type { Language } from "../../messages/language.js";
import { listingMessages } from "../../messages/listing.js";

export interface PreparationActions {
  button: Button;
  /** Compiles the text again, because it may have changed since the check. */
  compile: () => Promise<JavaCheck | undefined> | JavaCheck | undefined;
  start: (sources: Source[]) => unknown;
  /** The program's arguments. They are changed in place, and apply from the next start. */
  args: string[];
}

/** Spaces separate arguments, except in double quotes. */
function splitArguments(line: string): string[] {
  return Array.from(line.matchAll(/"([^"]*)"|\S+/g), ([word, quoted]) => quoted ?? word);
}

function joinArguments(args: string[]): string {
  return args.map((word) => (/^\S+$/.test(word) ? word : `"${word}"`)).join(" ");
}

/**
 * Lists the names that steplog supplies to the listing, and the code that declares them. The `customary` names, such as
 * `producer`, are listed without code.
 */
function suppliedView({ customary, supplied }: JavaCheck, language: Language): unknown {
  const text = listingMessages[language];
  const names = [...new Set([...customary, ...supplied.map(({ name }) => name)])];
  if (names.length === 0) return nothing;

  const nameList = names.map((name) => `\`${name}\``).join(text.separator);
  const snippets = supplied.map(
    ({ code, isFromEarlier }) => `// ${isFromEarlier ? text.fromEarlier : text.fromUse}\n${code}`,
  );
  return html`<details>
    <summary>${text.supplied}${withInlineCode(nameList)}</summary>
    ${snippets.map((snippet) => html`<pre>${snippet}</pre>`)}
    <p>${text.seeCompleteFile}</p>
  </details>`;
}

function settingsView({ settings }: JavaCheck, language: Language): unknown {
  if (settings.length === 0) return nothing;
  return html`<table>
    <tr>
      ${listingMessages[language].columns.map((title) => html`<th>${title}</th>`)}
    </tr>
    ${settings.map(
      (row) =>
        html`<tr>
          <td>${row.key}</td>
          <td><b>${row.value}</b></td>
          <td>${withInlineCode(row.default[language])}</td>
        </tr>`,
    )}
  </table>`;
}

function argumentsInput(args: string[], language: Language): TemplateResult {
  const change = ({ currentTarget: input }: Event): void => {
    if (input instanceof HTMLInputElement) args.splice(0, Infinity, ...splitArguments(input.value));
  };

  // Keys must not reach the page, because a host such as mdBook turns pages on plain keys.
  return html`<label>
    ${listingMessages[language].programArguments}
    <input
      spellcheck="false"
      .value=${joinArguments(args)}
      @change=${change}
      @keydown=${(event: Event) => event.stopPropagation()}
    />
  </label>`;
}

export function preparationView(
  check: JavaCheck,
  { button, compile, start, args }: PreparationActions,
  language: Language,
): TemplateResult {
  // A demo is code that tries the listing out. It is added to the code that is supplied to the main source.
  const startDemo = async (index: number): Promise<void> => {
    const current = await compile();
    const [main, ...others] = current?.sources ?? [];
    const demo = current?.demos[index];
    if (!main || !demo) return;

    const withDemo = { ...main, supplied: [...(main.supplied ?? []), demo.code] };
    await start([withDemo, ...others]);
  };

  return html`<div class="preparation">
    ${check.demos.map(({ label }, index) => button(withInlineCode(label[language]), () => startDemo(index)))}
    ${settingsView(check, language)} ${check.takesArguments ? argumentsInput(args, language) : nothing}
    ${check.mistakes.map((mistake) => html`<p role="alert">${withInlineCode(mistake[language])}</p>`)}
    ${check.notes.map((note) => html`<p>${withInlineCode(note[language])}</p>`)} ${suppliedView(check, language)}
  </div>`;
}

export const preparationStyles = css`
  .preparation {
    font-size: 12.5px;
    overflow-wrap: anywhere;
  }
  .preparation > *,
  .preparation details > :not(summary) {
    margin: 6px 0 0;
  }
  .preparation label {
    display: flex;
    align-items: center;
    gap: 8px;
  }
  .preparation input {
    flex: 1;
    min-width: 0;
  }
  .preparation summary {
    color: var(--_soft);
    cursor: pointer;
  }
  .preparation :is(pre, td, input) {
    font: 12px/1.5 var(--_mono);
    white-space: pre-wrap;
  }
  .preparation table {
    border-collapse: collapse;
  }
  .preparation :is(th, td) {
    min-width: 5em;
    padding: 3px 8px;
    border-bottom: 1px solid var(--_line);
    background: var(--_panel);
    color: var(--_ink);
    font-size: 12px;
    text-align: start;
  }
`;
