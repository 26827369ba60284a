// <step-real-steps>: instructions for running a code block or a lab on the reader's own machine, with Apache Kafka or
// with steplog. The instructions for steplog appear only if the page says where to download it.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { kafkaSteps, type ClusterPlan } from "../../chapter/for-real/kafka-steps.js";
import type { Step } from "../../chapter/for-real/step.js";
import { steplogSteps, type Subject } from "../../chapter/for-real/steplog-steps.js";
import type { TextFile } from "../../chapter/listing-files.js";
import { customElement } from "../../dom/custom-element.js";
import { downloadAddress, hasInvalidAddress } from "../../dom/get-steplog.js";
import { withInlineCode } from "../../dom/inline-code.js";
import { shared } from "../../dom/theme.js";
import type { Language } from "../../messages/language.js";
import { realStepsMessages } from "../../messages/real-steps.js";
import "../code/copy-button.js";
import { downloadButton } from "../code/download-button.js";

export { planOfLab } from "../../chapter/for-real/kafka-steps.js";

/**
 * What the reader wants to run. The instructions for steplog use `subject`, and those for Kafka `plan` and `blocks`.
 */
export interface RealRun {
  subject: Subject;
  plan: ClusterPlan;
  blocks?: Step[];
}

@customElement("step-real-steps")
export class RealSteps extends LitElement {
  @property({ attribute: false }) run!: RealRun;
  @property() language: Language = "en";

  static override styles = [
    shared,
    css`
      /* A long command must not widen the host's column. */
      :host {
        contain: inline-size;
        font-size: 13px;
        overflow-wrap: anywhere;
      }
      summary {
        padding-block: 4px;
        cursor: pointer;
      }
      .way > summary {
        font-weight: 600;
      }
      ol {
        margin: 0;
        padding-inline-start: 26px;
      }
      li {
        margin-bottom: 10px;
      }
      p {
        margin: 0;
      }
      a {
        color: var(--_accent);
      }
      .code {
        display: flex;
        flex-wrap: wrap;
        align-items: start;
        gap: 4px 6px;
        margin-top: 4px;
      }
      pre {
        flex: 1 1 260px;
        max-height: 280px;
        margin: 0;
        padding: 5px 8px;
        border-radius: 6px;
        background: var(--_panel);
        font: 12px/1.5 var(--_mono);
        white-space: pre;
        overflow: auto;
      }
      .file {
        display: flex;
        flex-wrap: wrap;
        align-items: baseline;
        gap: 0 12px;
      }
      .file details[open] {
        width: 100%;
      }
      .file button.link {
        min-height: 24px;
      }
      [role="alert"] {
        color: var(--_lost);
      }
    `,
  ];

  override render(): TemplateResult {
    const { subject, plan, blocks = [] } = this.run;
    const { language } = this;
    const text = realStepsMessages[language];
    const address = downloadAddress();
    // The first method that is offered is expanded.
    const withSteplog = address
      ? this.#method(text.withSteplog, steplogSteps(address, subject, language), { isOpen: true })
      : nothing;
    const withKafka = this.#method(text.withKafka, kafkaSteps(plan, blocks, language), { isOpen: !address });

    return html`${hasInvalidAddress() ? html`<p role="alert">${text.invalidAddress}</p>` : nothing} ${withSteplog}
    ${withKafka}`;
  }

  #method(title: string, steps: Step[], { isOpen }: { isOpen: boolean }): TemplateResult {
    return html`<details class="way" ?open=${isOpen}>
      <summary>${title}</summary>
      <ol>
        ${steps.map((step) => this.#step(step))}
      </ol>
    </details>`;
  }

  #step({ sentences, link, files = [], commands = [] }: Step): TemplateResult {
    const { language } = this;
    return html`<li>
      <p>${withInlineCode(sentences.join(language === "zh" ? "" : " "))}</p>
      ${link ? html`<a href=${link} target="_blank">${link}</a>` : nothing}
      ${files.map(
        (file) =>
          html`<div class="file">
            <details>
              <summary>${file.name}</summary>
              ${this.#code(file)}
            </details>
            ${downloadButton(file, language)}
          </div>`,
      )}
      ${commands.map((text) => this.#code({ name: "bash", text }, realStepsMessages[language].copyHint))}
    </li>`;
  }

  #code(file: TextFile, hint?: string): TemplateResult {
    return html`<div class="code">
      <pre tabindex="0" role="group" aria-label=${file.name}>${file.text}</pre>
      <step-copy .file=${file} .hint=${hint} .language=${this.language}></step-copy>
    </div>`;
  }
}
