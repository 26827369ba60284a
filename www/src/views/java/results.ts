// Draws what appears below a Java program's listing: its output, its state, and the complete files for download.

import { css, html, nothing, type TemplateResult } from "lit";

import { withInlineCode } from "../../dom/inline-code.js";
import type { ClientLogLine, JavaProcess, PrintedLine, Source } from "../../engine/index.js";
import { positionText } from "../../messages/java-position.js";
import { javaMessages } from "../../messages/java.js";
import { PUNCTUATION, type Language } from "../../messages/language.js";
import { proseMessages } from "../../messages/prose.js";
import { isAlive } from "../../run/processes.js";
import { customDeserializer } from "../../run/sample-records.js";
import "../code/copy-button.js";
import { downloadButton } from "../code/download-button.js";

/**
 * The most lines that are drawn while time runs. More would slow down a program that prints without a pause. The output
 * of each earlier start always has this limit.
 */
const PLAYING_LINES_MAX = 200;

function stateLine({ state, files, willRestart }: JavaProcess, isPlaying: boolean, language: Language): TemplateResult {
  const text = javaMessages[language];
  switch (state.kind) {
    case "stopped": {
      const place = state.at ? positionText(state.at, files, text) + PUNCTUATION[language].colon : nothing;
      return html`<p class="stderr" role="alert">${place}${withInlineCode(state.why[language])}</p>`;
    }
    case "exited":
      return html`<p role="status">${text.exited(state.code)}</p>`;
    case "killed":
      return html`<p role="status">${willRestart ? text.willRestart : text.killed}</p>`;
    default:
      return html`<p role="status">${isPlaying ? text[state.kind] : text.paused}</p>`;
  }
}

/**
 * Draws printed lines. Consecutive equal lines of standard error are drawn once, with a count. Otherwise the stack
 * frames of a StackOverflowError would push its name out of view.
 */
function printedLines(lines: PrintedLine[], language: Language): TemplateResult[] {
  const runs: { line: PrintedLine; count: number }[] = [];
  for (const line of lines) {
    const last = runs.at(-1);
    if (line.isError && last?.line.isError && last.line.text === line.text) last.count++;
    else runs.push({ line, count: 1 });
  }

  return runs.map(({ line: { text, isError }, count }) => {
    const times = count > 1 ? html` <i>${javaMessages[language].times(count)}</i>` : nothing;
    return html`<pre class=${isError ? "stderr" : "stdout"}>${text}${times}</pre>`;
  });
}

/** The log of the Kafka clients. While it is closed, it shows the last warning. */
function clientLog(log: ClientLogLine[], language: Language): TemplateResult {
  const label = javaMessages[language].clientLog(log.length);
  const warning = log.findLast(({ isWarning }) => isWarning);
  const line = ({ prefix, text, isWarning }: ClientLogLine): TemplateResult =>
    html`<pre>${prefix}<span class=${isWarning ? "warn" : "info"}>${text}</span></pre>`;

  return html`<details class="client-log">
    <summary>${label} ${warning ? html`<span>WARN ${warning.text}</span>` : nothing}</summary>
    <div class="lines" tabindex="0" role="group" aria-label=${label}><div>${log.map(line)}</div></div>
  </details>`;
}

/** The engine's remarks on a process, and a note for each deserializer for which no sample records can be made. */
function hints({ idle, problems, notices, waitingConsumers }: JavaProcess, language: Language): string[] {
  const ofEngine = [...idle, ...problems, ...notices].map((hint) => hint[language]);
  const customNames = new Set(waitingConsumers.flatMap(({ deserializers }) => customDeserializer(deserializers) ?? []));
  return [...ofEngine, ...[...customNames].map(javaMessages[language].noSamples)];
}

/**
 * The line that follows the output of the earlier start `index`, and says that the program was restarted. Only the line
 * of the latest crash is known, so only the start that ended in that crash quotes its code.
 */
function restartLine(
  { earlierOutput, crashLine = 0, files, state }: JavaProcess,
  index: number,
  language: Language,
): string {
  const text = javaMessages[language];
  // If the program is killed now, the latest crash belongs to the current start instead.
  const endedInLatestCrash = index === earlierOutput.length - 1 && state.kind !== "killed";
  // Lines count from 1, so the default of 0 for an unknown `crashLine` finds no code.
  const code = endedInLatestCrash ? files[0]?.text.split("\n")[crashLine - 1]?.trim() : undefined;
  return code ? text.restartedAfter(crashLine, code) : text.restarted;
}

/** A program's output and state. The host needs `terminalStyles`, `outputBoxStyles` and `resultStyles`. */
export function javaOutput(
  process: JavaProcess,
  language: Language,
  { isPlaying }: { isPlaying: boolean },
): TemplateResult {
  const isRunning = isPlaying && process.state.kind === "running";
  const lines = isRunning ? process.output.slice(-PLAYING_LINES_MAX) : process.output;
  const earlierStarts = process.earlierOutput.map(
    (earlier, index) =>
      html`${printedLines(earlier.slice(-PLAYING_LINES_MAX), language)}
        <pre class="summary">${restartLine(process, index, language)}</pre>`,
  );
  const summary = process.summary.map((line) => html`<pre class="summary">${withInlineCode(line[language])}</pre>`);

  return html`<div class="screen">
    <div class="lines" tabindex="0" role="log" aria-label=${proseMessages[language].output}>
      <div>${earlierStarts} ${printedLines(lines, language)}${summary}</div>
    </div>
    ${hints(process, language).map((hint) => html`<pre class="hint">${withInlineCode(hint)}</pre>`)}
    ${stateLine(process, isPlaying, language)}
    ${isAlive(process) && process.sent > 0 ? html`<p>${javaMessages[language].sentSoFar(process.sent)}</p>` : nothing}
    ${process.log.length > 0 ? clientLog(process.log, language) : nothing}
  </div>`;
}

export function completeFiles(files: Source[], language: Language): TemplateResult {
  return html`<div class="complete">
    <p>${javaMessages[language].completeFileHint}</p>
    ${files.map(
      (file) =>
        html`<header>
            ${downloadButton(file, language)} <step-copy .file=${file} .language=${language}></step-copy>
          </header>
          <pre tabindex="0" role="group" aria-label=${file.name}>${file.text}</pre>`,
    )}
  </div>`;
}

export const resultStyles = css`
  .screen p.stderr {
    color: #ffb0a8;
  }
  .summary,
  .client-log {
    color: #a8b3c4;
  }
  .client-log summary {
    /* A long warning must not widen the host's column. */
    contain: inline-size;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    cursor: pointer;
  }
  .client-log[open] summary span {
    display: none;
  }
  .client-log .info {
    color: #fff;
  }
  .client-log .warn {
    color: #f2cf87;
  }
  .complete header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    margin-block: 4px;
  }
  .complete pre {
    max-height: 360px;
    padding: 8px 12px;
    border-radius: 8px;
    background: var(--_panel);
    font: 12px/1.55 var(--_mono);
    overflow: auto;
  }
  .complete p,
  .interpreter {
    margin: 4px 0 0;
    color: var(--_soft);
    font-size: 12px;
  }
`;
