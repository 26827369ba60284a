// Runs the scenario on real processes through `steplog lab`, and shows the result beside the simulator's.
// On a static site it shows the steps for a terminal instead.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";
import { guard } from "lit/directives/guard.js";
import { until } from "lit/directives/until.js";

import { customElement } from "../dom/custom-element.js";
import { shared } from "../dom/theme.js";
import { siteUrl } from "../engine/assets.js";
import { compile, loadEngine, openSession } from "../engine/index.js";
import { loadChunk } from "../engine/load.js";
import { labToken } from "../lab/lab-token.js";
import { FILE_NAME } from "../lab/saved-work.js";
import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";

/** `report` is what `steplog run --json` prints. */
interface Result {
  report?: { ok: boolean; facts: { name: string; value: unknown }[] } | null;
  messages: string;
}

@customElement("step-run-for-real")
export class StepRunForReal extends LitElement {
  @property({ attribute: false }) currentFile!: () => Promise<string>;
  @property() language: Language = "en";
  @state() private results: { simulated: Result; real: Result } | undefined;
  @state() private running = false;
  @state() private error = "";

  static override styles = [
    shared,
    css`
      :host {
        font-size: 13px;
      }
      p,
      pre,
      table {
        margin: 8px 0;
      }
      pre {
        padding: 6px 10px;
        border-radius: 7px;
        background: var(--_panel);
        font: 12px/1.5 var(--_mono);
        white-space: pre-wrap;
        overflow-wrap: anywhere;
      }
      table {
        width: 100%;
        border-collapse: collapse;
      }
      th,
      td {
        padding: 3px 6px;
        border-bottom: 1px solid var(--_line);
        text-align: start;
        overflow-wrap: anywhere;
      }
      tbody th {
        font-weight: 400;
      }
      step-real-steps {
        contain-intrinsic-inline-size: 480px;
      }
      .differs {
        background: var(--_warn-fill);
      }
      [role="alert"] {
        color: var(--_lost);
      }
    `,
  ];

  override render(): TemplateResult {
    const { runForReal, real: text } = playgroundMessages[this.language];
    const token = labToken();
    const start = html`<p>${text.explanation}</p>
      <button class="primary" ?disabled=${this.running} @click=${() => void this.#run(token)}>
        ${this.running ? text.running : text.start}
      </button>`;
    const showsSteps = !token || this.error !== "";

    return html`<h3>${runForReal}</h3>
      ${token ? start : nothing} ${this.error ? html`<pre role="alert">${this.error}</pre>` : nothing}
      ${this.results ? this.#table(this.results) : nothing}
      ${showsSteps ? guard([this.language], () => until(this.#steps())) : nothing}`;
  }

  async #steps(): Promise<TemplateResult> {
    const { language } = this;
    try {
      const { planOfLab } = await loadChunk(import("../views/checks/real-steps.js"));
      const file = { name: FILE_NAME, text: await this.currentFile() };
      const session = await openSession(compile("playground", file.name, file.text), undefined, {});
      const plan = await planOfLab(await loadEngine(), session);
      const run = { subject: { lesson: session.lesson(), files: [file] }, plan };
      session.free();
      return html`<step-real-steps .run=${run} .language=${language}></step-real-steps>`;
    } catch (error) {
      return html`<pre role="alert">${messageOf(error, language)}</pre>`;
    }
  }

  #table({ simulated, real }: { simulated: Result; real: Result }): TemplateResult {
    const text = playgroundMessages[this.language].real;
    const valueOf = ({ report }: Result, fact: string): string => {
      const value = report?.facts.find(({ name }) => name === fact)?.value;
      return value === undefined || value === null ? "–" : JSON.stringify(value);
    };
    const row = (label: string, left: string, right: string): TemplateResult =>
      html`<tr class=${left === right ? "" : "differs"}>
        <th scope="row">${label}</th>
        <td>${left}</td>
        <td>${right}</td>
      </tr>`;
    const outcome = ({ report }: Result): string => (report?.ok ? text.completed : text.failed);
    const facts = (simulated.report ?? real.report)?.facts ?? [];
    const outputs = [...new Set([simulated.messages, real.messages])];

    return html`<table>
        <thead>
          <tr>
            <td></td>
            <th scope="col">${text.simulated}</th>
            <th scope="col">${text.real}</th>
          </tr>
        </thead>
        <tbody>
          ${row(text.outcome, outcome(simulated), outcome(real))}
          ${facts.map(({ name }) => row(name, valueOf(simulated, name), valueOf(real, name)))}
        </tbody>
      </table>
      ${outputs.map((output) => (output ? html`<pre>${output}</pre>` : nothing))}`;
  }

  async #run(token: string): Promise<void> {
    this.running = true;
    this.error = "";
    this.results = undefined;

    try {
      const headers = { Authorization: `Bearer ${token}` };
      const url = siteUrl(`api/run?lang=${this.language}`);
      const response = await fetch(url, { method: "POST", headers, body: await this.currentFile() });

      // A server other than `steplog lab` responds with an HTML page or with 404.
      const type = response.headers.get("Content-Type") ?? "";
      const isResult = response.ok && !type.startsWith("text/html");
      const isErrorOfLab = type.startsWith("text/plain") && response.status !== 404;
      if (isResult) this.results = (await response.json()) as typeof this.results;
      else if (isErrorOfLab) this.error = await response.text();
      else this.error = playgroundMessages[this.language].real.noLab;
    } catch (error) {
      this.error = messageOf(error, this.language);
    }
    this.running = false;
  }
}
