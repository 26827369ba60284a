// <step-share>: the content of the Share popover. The code that exports loads on first use.

import { LitElement, css, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import type { Format } from "../basics/export-formats.js";
import { copyText } from "../dom/clipboard.js";
import { customElement } from "../dom/custom-element.js";
import { download } from "../dom/download.js";
import { shared } from "../dom/theme.js";
import type { UserAction } from "../engine/index.js";
import { loadChunk } from "../engine/load.js";
import type { Subject } from "../lab/shared-run.js";
import { messageOf } from "../messages/error-message.js";
import { exportMessages } from "../messages/export.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { embedTag } from "./embed-tag.js";
import { holdsPassword } from "./passwords.js";
import { typedTexts } from "./typed-texts.js";

@customElement("step-share")
export class StepShare extends LitElement {
  @property({ attribute: false }) subject!: Subject;
  /** The actions that the subject's link has. */
  @property({ attribute: false }) actions: UserAction[] = [];
  @property() language: Language = "en";
  /** The text that was copied last. */
  @state() private copied = "";
  /** The progress of a running export, from 0 to 1. */
  @state() private progress: number | undefined;
  @state() private outcome: { saved: string } | { error: string } | undefined;
  /** What the reader has typed, and the link therefore carries. */
  @state() private typed: string[] = [];

  static override styles = [
    shared,
    css`
      :host {
        font-size: 13px;
      }
      p {
        margin: 6px 0;
        overflow-wrap: anywhere;
      }
      h3:not(:first-child) {
        margin-block: 10px 4px;
      }
      .share-link,
      .formats {
        display: flex;
        align-items: center;
        gap: 4px 6px;
      }
      .formats {
        flex-wrap: wrap;
        margin-top: 5px;
      }
      .formats span {
        min-width: 7em;
        color: var(--_soft);
      }
      input {
        flex: 1;
        min-width: 0;
        padding: 4px 8px;
        border: 1px solid var(--_line);
        border-radius: 7px;
        background: var(--_panel);
        font: 12px var(--_mono);
      }
      .typed {
        max-height: 6.5em;
        margin: 0 0 6px;
        padding: 0 8px;
        overflow: auto;
        border: 1px solid var(--_line);
        border-radius: 7px;
        list-style: none;
        font: 12px/1.4 var(--_mono);
        white-space: pre-wrap;
        overflow-wrap: anywhere;
      }
      .typed li {
        padding: 2px 0;
      }
      .typed li + li {
        border-top: 1px solid var(--_line);
      }
      [aria-disabled="true"] {
        color: var(--_meta);
        cursor: default;
      }
      progress {
        accent-color: var(--_accent);
      }
      [role="alert"] {
        color: var(--_lost);
      }
    `,
  ];

  protected override willUpdate(changed: PropertyValues<this>): void {
    if (!changed.has("subject")) return;
    void typedTexts(this.subject, this.actions, this.language).then((typed) => (this.typed = typed));
  }

  override render(): TemplateResult {
    const lab = labMessages[this.language];
    const text = exportMessages[this.language];
    const { outcome, progress, typed } = this;

    const row = (label: string, formats: Format[]): TemplateResult =>
      html`<div class="formats" role="group" aria-label=${label}>
        <span>${label}</span>
        ${formats.map(
          (format) =>
            html`<button aria-disabled=${progress !== undefined} @click=${() => void this.#export(format)}>
              ${text.formats[format]}
            </button>`,
        )}
      </div>`;

    return html`<h3>${lab.share}</h3>
      <p>${text.linkHint}</p>
      ${typed.length > 0 ? this.#typedList(text.typed(typed.length)) : nothing}
      ${holdsPassword(this.subject, typed) ? html`<p role="alert">${text.password}</p>` : nothing}
      ${this.#copyable(lab.share, this.subject.url, text.copy, "primary")}
      <h3>${text.embed}</h3>
      ${this.#copyable(text.embed, embedTag(this.subject), text.copyTag, "")}
      ${"src" in this.subject.source.written ? html`<p>${text.relativeSource}</p>` : nothing}
      <h3>${text.heading}</h3>
      ${row(text.thisPicture, ["png", "svg"])} ${row(text.allSteps, ["strip", "gif", "markdown"])}
      <p role="status">
        ${progress === undefined ? nothing : html`<progress aria-label=${text.working} .value=${progress}></progress> ${text.working}`}
        ${outcome && "saved" in outcome ? text.saved(outcome.saved) : nothing}
      </p>
      ${outcome && "error" in outcome ? html`<p role="alert">${text.failed} ${outcome.error}</p>` : nothing}`;
  }

  #typedList(label: string): TemplateResult {
    const items = this.typed.map((text) => html`<li>${text}</li>`);
    // The list keeps white space, so its template must have none.
    // prettier-ignore
    return html`<p id="typed">${label}</p><ol class="typed" aria-labelledby="typed" tabindex="0">${items}</ol>`;
  }

  #copyable(label: string, value: string, action: string, style: string): TemplateResult {
    const copy = async ({ currentTarget: button }: Event): Promise<void> => {
      this.copied = (await copyText(value, this.renderRoot)) ? value : "";
      if (button instanceof HTMLElement) button.focus();
    };
    return html`<div class="share-link">
      <input readonly aria-label=${label} .value=${value} />
      <button class=${style} @click=${copy}>${action}</button>
      <output>${this.copied === value ? labMessages[this.language].copied : nothing}</output>
    </div>`;
  }

  async #export(format: Format): Promise<void> {
    if (this.progress !== undefined) return;

    const { subject, language } = this;
    const { name } = subject.source;
    // The pictures take their theme from the lab, because the reader may close this popover during the export.
    const theme = (this.getRootNode() as ShadowRoot).host;
    this.progress = 0;
    this.outcome = undefined;

    try {
      const { exportFiles, zipped } = await loadChunk(import("./index.js"));
      const progressed = (fraction: number): void => {
        this.progress = fraction;
      };
      const files = await exportFiles(subject, { format, name, language, theme, progressed });
      const file = files[0] && files.length === 1 ? files[0] : await zipped(name, files);
      download(file);
      this.outcome = { saved: file.name };
    } catch (error) {
      this.outcome = { error: messageOf(error, language) };
    }
    this.progress = undefined;
  }
}
