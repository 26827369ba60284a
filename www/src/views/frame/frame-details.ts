// The details of one frame: its route and outcome, the faults that can be injected, and its bytes. The fault that
// delays a frame is called "hold".

import { LitElement, css, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { duration } from "../../basics/format.js";
import { customElement } from "../../dom/custom-element.js";
import { shared } from "../../dom/theme.js";
import type { Bytes, FrameView, Session, TimelineInfo, UserAction } from "../../engine/index.js";
import { frameMessages } from "../../messages/frame.js";
import type { Language } from "../../messages/language.js";
import { command } from "../commands.js";
import "./bytes.js";
import { frameLabel, frameSummary, hasPayload } from "./frame-text.js";

type FrameFault = Extract<UserAction, { kind: "frame-fault" }>["fault"];

/** The delays on offer. The longest exceeds the default `request.timeout.ms` of 30 s. */
const DELAYS_US: readonly number[] = [100_000, 1_000_000, 5_000_000, 35_000_000];

@customElement("step-frame")
export class StepFrame extends LitElement {
  @property({ attribute: false }) session!: Session;
  @property({ attribute: false }) timeline!: TimelineInfo;
  @property({ attribute: false }) frame!: FrameView;
  /** The current time of the run, at which the frame's outcome is described. */
  @property({ attribute: false }) us = 0;
  @property() language: Language = "en";
  @state() private delayUs = 1_000_000;
  /** The fault under the pointer or with the focus. Its explanation is shown. */
  @state() private explained: FrameFault | undefined;
  #bytes: Bytes | undefined;

  static override styles = [
    shared,
    css`
      h3 {
        margin: 0;
        padding-inline-end: 32px;
        font: 600 14px/1.5 var(--_sans);
        color: var(--_ink);
        overflow-wrap: anywhere;
      }
      p {
        margin: 2px 0 0;
        font-size: 12.5px;
        color: var(--_soft);
      }
      .faults {
        display: flex;
        flex-wrap: wrap;
        gap: 6px;
        margin-top: 8px;
      }
      .faults button,
      .faults select {
        min-height: 28px;
        padding: 2px 8px;
        font-size: 13px;
      }
      .delay {
        display: flex;
      }
      .delay button {
        border-radius: 6px 0 0 6px;
      }
      .delay select {
        padding-inline: 2px;
        border: 1px solid var(--_line);
        border-inline-start: 0;
        border-radius: 0 6px 6px 0;
        background: var(--_bg);
      }
      /* All hints share one cell, so the height does not change with the one shown. */
      .hints {
        display: grid;
      }
      .hints p {
        grid-area: 1 / 1;
        visibility: hidden;
      }
      .hints .shown {
        visibility: visible;
      }
      step-bytes {
        margin-top: 6px;
      }
    `,
  ];

  protected override willUpdate(changed: PropertyValues<this>): void {
    if (changed.has("frame") || changed.has("session"))
      this.#bytes = hasPayload(this.frame) ? this.session.frame(this.frame.id) : undefined;
  }

  override render(): TemplateResult {
    const { frame, language } = this;
    const text = frameMessages[language];
    const title = frame.kind === "request" ? text.request(frame.api) : frameLabel(frame, language);
    const payload = this.#bytes
      ? html`<step-bytes .content=${this.#bytes} .language=${language}></step-bytes>`
      : html`<p>${text.noPayload}</p>`;

    return html`
      <h3>${title}${hasPayload(frame) ? ` · v${frame.apiVersion}` : nothing}</h3>
      <p>${frameSummary(frame, this.us, this.timeline, language)}</p>
      <slot name="faults">${frame.name === undefined ? nothing : this.#faults(frame.name)}</slot>
      ${payload}
    `;
  }

  /** The buttons that inject a fault into the frame that the engine calls `name`. */
  #faults(name: string): TemplateResult {
    const text = frameMessages[this.language];
    const immediate: FrameFault[] = ["cut-before", "cut-after"];
    // Only a request can be sent again, because a client cannot handle a second response to one request.
    if (this.frame.kind === "request") immediate.push("send-again");

    const delays = DELAYS_US.map(
      (us) => html`<option value=${us} ?selected=${us === this.delayUs}>${duration(us)}</option>`,
    );
    const hints = ["hold" as const, ...immediate].map(
      (fault) => html`<p id=${fault} class=${fault === this.explained ? "shown" : ""}>${text.fault[fault].hint}</p>`,
    );

    return html`
      <div class="faults" role="group" aria-label=${text.faults}>
        <span class="delay">
          ${this.#button(name, "hold")}
          <select aria-label=${text.delayBy} @change=${this.#chooseDelay}>
            ${delays}
          </select>
        </span>
        ${immediate.map((fault) => this.#button(name, fault))}
      </div>
      <div class="hints">
        <p class=${this.explained ? "" : "shown"}>${text.faultsHint}</p>
        ${hints}
      </div>
    `;
  }

  #button(frameName: string, fault: FrameFault): TemplateResult {
    const spanUs = fault === "hold" ? this.delayUs : 0;
    const action: UserAction = { kind: "frame-fault", frame: frameName, fault, spanUs };
    const explain = (): void => {
      this.explained = fault;
    };
    const reset = (): void => {
      this.explained = undefined;
    };

    return html`<button
      aria-describedby=${fault}
      @pointerenter=${explain}
      @focus=${explain}
      @pointerleave=${reset}
      @blur=${reset}
      @click=${() => command(this, { do: "apply", action })}
    >
      ${frameMessages[this.language].fault[fault].label}
    </button>`;
  }

  #chooseDelay(event: Event): void {
    if (event.target instanceof HTMLSelectElement) this.delayUs = Number(event.target.value);
  }
}
