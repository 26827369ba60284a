// The list of what went wrong in a recording.

import { html, nothing, type TemplateResult } from "lit";

import { seconds } from "../basics/format.js";
import { experimentUrl } from "../catalog/location.js";
import type { Finding } from "../engine/index.js";
import { describeFinding, findingMessages, inReadingOrder, noFindings, severityLabel } from "../messages/findings.js";
import type { Language } from "../messages/language.js";
import { liveMessages } from "../messages/live.js";
import type { HistoryEntry, RunNote } from "../report/summary.js";
import { raises } from "../views/commands.js";
import type { RecordedRun } from "./recorded-run.js";

function lessonLink(lesson: string, language: Language): TemplateResult {
  return html`<a href=${experimentUrl(lesson, language)} target="_blank">${liveMessages[language].findings.lesson}</a>`;
}

function runNote({ title, text, output, fault, history }: RunNote, nowUs: number, language: Language): TemplateResult {
  const row = ({ us, text }: HistoryEntry): TemplateResult =>
    html`<li aria-current=${us === nowUs}>
      <button @click=${raises({ do: "seek", us })}><span>${text}</span> <time>${seconds(us)}</time></button>
    </li>`;
  return html`<div class="run-note caution" lang="en">
    <b>${title}</b>
    <p>${text} ${fault ? lessonLink(fault.lesson, language) : nothing}</p>
    ${output ? html`<pre tabindex="0">${output}</pre>` : nothing}
    ${
      fault
        ? html`<ol>
              ${history.map(row)}
            </ol>
            <p><small>${fault.method}</small></p>`
        : nothing
    }
  </div>`;
}

export function findingsPanel(
  { recording: { findings }, state }: RecordedRun,
  note: RunNote | undefined,
  language: Language,
): TemplateResult {
  const text = liveMessages[language].findings;

  const row = (finding: Finding): TemplateResult => {
    const { kind, us } = finding;
    const { title, detail, lesson } = describeFinding(finding, findingMessages[language]);
    return html`<li class="finding" data-kind=${kind} aria-current=${us === state.position.us}>
      <button title=${text.seek} @click=${raises({ do: "seek", us })}>
        <b>${title}</b> <time>${seconds(us)}</time>
      </button>
      <p><i>${severityLabel(finding, language)}</i> ${detail}</p>
      ${lesson ? lessonLink(lesson, language) : nothing}
    </li>`;
  };

  return html`<div class="entries findings" tabindex="0">
    ${note ? runNote(note, state.position.us, language) : nothing}
    ${
      findings.length > 0
        ? html`<ol>
            ${inReadingOrder(findings).map(row)}
          </ol>`
        : html`<p class="note none">${noFindings[language]}</p>`
    }
  </div>`;
}
