// A report's findings as plain HTML, which stays until the replay can be shown.

import { escape } from "../basics/escape-html.js";
import { seconds } from "../basics/format.js";
import type { Finding } from "../engine/index.js";
import {
  describeFinding,
  findingMessages,
  findingsHeading,
  inReadingOrder,
  noFindings,
  severityLabel,
} from "../messages/findings.js";
import type { Language } from "../messages/language.js";
import { liveMessages } from "../messages/live.js";

export interface HistoryEntry {
  /** The entry's time on the report's timeline. */
  us: number;
  text: string;
}

/** What `steplog sweep`, which runs an application once for each fault, adds to the report of one run. */
export interface RunNote {
  title: string;
  text: string;
  output: string;
  /** The injected fault, or undefined if none happened. */
  fault: { us: number; lesson: string; method: string } | undefined;
  history: HistoryEntry[];
  /**
   * The findings to show. They replace the recording's, which include those that the sweep and its check have caused.
   */
  findings: Finding[];
}

export function summaryHtml(title: string, findings: Finding[], note: RunNote | undefined, language: Language): string {
  const text = liveMessages[language];
  const items = inReadingOrder(findings).map((finding) => {
    const { title, detail } = describeFinding(finding, findingMessages[language]);
    return `<li><b>${escape(title)}</b> <time>${seconds(finding.us)}</time><p><i>${severityLabel(finding, language)}</i> ${escape(detail)}</p></li>`;
  });

  const history = note?.history.map(({ us, text }) => `<li><time>${seconds(us)}</time> ${escape(text)}</li>`).join("");
  return `<main id="summary">
<h1>${title}</h1>
${note ? `<h2>${escape(note.title)}</h2><p>${escape(note.text)}</p><pre>${escape(note.output)}</pre><ol>${history}</ol>` : ""}
<h2>${findingsHeading(findings, language)}</h2>
${items.length > 0 ? `<ol>${items.join("\n")}</ol>` : `<p>${noFindings[language]}</p>`}
<p id="needs-scripts">${text.report.needsScripts}</p>
<p>${text.report.hasValues}</p>
</main>`;
}
