// <step-copy>: a button that copies the text of a file, such as a complete program or a command.

import { LitElement, css, html, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { copyText } from "../../dom/clipboard.js";
import { customElement } from "../../dom/custom-element.js";
import { shared } from "../../dom/theme.js";
import { codeMessages } from "../../messages/code.js";
import type { Language } from "../../messages/language.js";

const FEEDBACK_MS = 2_000;

@customElement("step-copy")
export class StepCopy extends LitElement {
  @property({ attribute: false }) file!: { name: string; text: string };
  /** The tooltip. The default one names the file. */
  @property() hint: string | undefined;
  @property() language: Language = "en";
  @state() private result: "copied" | "copyFailed" | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;

  static override styles = [
    shared,
    css`
      button {
        min-height: 28px;
        padding: 2px 10px;
        font-size: 13px;
      }
    `,
  ];

  override render(): TemplateResult {
    const text = codeMessages[this.language];
    return html`<button class="copy" title=${this.hint ?? text.copyHint(this.file.name)} @click=${this.#copy}>
      <span aria-live="polite">${text[this.result ?? "copy"]}</span> <slot></slot>
    </button>`;
  }

  async #copy(): Promise<void> {
    this.result = (await copyText(this.file.text, this.renderRoot)) ? "copied" : "copyFailed";
    // Without the Clipboard API, copying moves the focus.
    this.renderRoot.querySelector("button")?.focus();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => (this.result = undefined), FEEDBACK_MS);
  }
}
