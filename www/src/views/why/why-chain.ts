// <step-why>: explains a record's state, such as why it was lost. One sentence names the cause. A list follows with the
// chain of events that led there, oldest first. A click on an event moves the run to it.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { seconds } from "../../basics/format.js";
import { renderMarkup } from "../../basics/markup.js";
import { customElement } from "../../dom/custom-element.js";
import { shared } from "../../dom/theme.js";
import type { TimelineInfo, Why, WhyStep } from "../../engine/index.js";
import { javaMessages } from "../../messages/java.js";
import type { Language } from "../../messages/language.js";
import { whyMessages } from "../../messages/why.js";
import { command } from "../commands.js";
import { causeSentence, linkText } from "./why-text.js";

/** These steps are about single frames. They are hidden until the reader ticks the checkbox. */
const FRAME_KINDS: WhyStep["kind"][] = ["written", "frame-sent", "frame-delivered"];

@customElement("step-why")
export class StepWhy extends LitElement {
  @property({ attribute: false }) why!: Why;
  @property({ attribute: false }) timeline!: TimelineInfo;
  /** The record's value. */
  @property() label: string | undefined;
  /** The current event. Its link is marked. */
  @property({ attribute: false }) event = -1;
  @property() language: Language = "en";
  @state() private showsFrames = false;

  static override styles = [
    shared,
    css`
      p {
        margin: 4px 0;
        padding: 6px 9px;
        border-radius: 6px;
        background: var(--_warn-fill);
        font-size: 13.5px;
        line-height: 1.45;
        overflow-wrap: anywhere;
      }
      code {
        font: 12px var(--_mono);
      }
      ol {
        columns: 2 300px;
        margin: 0;
        padding: 0;
        list-style: none;
      }
      li {
        break-inside: avoid;
      }
      li button {
        display: flex;
        align-items: baseline;
        gap: 10px;
        width: 100%;
        min-height: 24px;
        padding: 2px 6px;
        border: 0;
        border-inline-start: 3px solid transparent;
        border-radius: 0 4px 4px 0;
        background: none;
        font-size: 13px;
        line-height: 1.45;
        text-align: start;
        white-space: normal;
        overflow-wrap: anywhere;
      }
      li button:hover {
        background: var(--_panel);
      }
      li button[aria-current] {
        border-color: var(--_accent);
        background: var(--_mark);
      }
      .time {
        flex: none;
        min-width: 8ch;
        font: 11.5px var(--_mono);
        color: var(--_accent);
        text-align: end;
        text-decoration: underline;
      }
      li button.line {
        padding-inline-start: 12ch;
      }
      label {
        display: flex;
        align-items: center;
        gap: 4px;
        min-height: 24px;
        color: var(--_soft);
        font-size: 12px;
      }
      [aria-current] span {
        color: var(--_ink);
      }
    `,
  ];

  override render(): TemplateResult {
    const { cause } = this.why;
    // The engine lists the steps from the effect back to its cause. Reversing them first keeps steps of one event in
    // the order of cause and effect.
    const steps = this.why.steps.toReversed().sort((a, b) => a.event - b.event);
    const withoutFrames = steps.filter(({ kind }) => !FRAME_KINDS.includes(kind));
    const hasFrames = withoutFrames.length < steps.length;
    const styles = {
      bold: (parts: unknown[]) => html`<b>${parts}</b>`,
      code: (code: string) => html`<code>${code}</code>`,
    };

    return html`${cause ? html`<p>${renderMarkup(causeSentence(cause, this), styles)}</p>` : nothing}
      <ol>
        ${(this.showsFrames ? steps : withoutFrames).map((step) => this.#link(step))}
      </ol>
      ${hasFrames ? this.#framesCheckbox() : nothing}`;
  }

  #framesCheckbox(): TemplateResult {
    return html`<label>
      <input type="checkbox" .checked=${this.showsFrames} @change=${() => (this.showsFrames = !this.showsFrames)} />
      ${whyMessages[this.language].requests}
    </label>`;
  }

  #link(step: WhyStep): TemplateResult {
    return html`<li>
      <button
        aria-current=${step.event === this.event ? "step" : nothing}
        @click=${() => command(this, { do: "seek-event", event: step.event })}
      >
        <span class="time">${seconds(step.us)}</span>
        <span>${linkText(step, this)}</span>
      </button>
      ${step.javaLine ? this.#line(step.javaLine, step.event) : nothing}
    </li>`;
  }

  #line([program, line]: [string, number], event: number): TemplateResult {
    return html`<button class="link line" @click=${() => command(this, { do: "show-line", program, event })}>
      ${javaMessages[this.language].inFile(program, line)}
    </button>`;
  }
}
