// The chain of causes behind a record's state, effect first. Each link seeks to its event.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { laneName, quoted } from "../../captions.js";
import { customElement } from "../../custom-element.js";
import type { TimelineInfo, WhyStep } from "../../engine/index.js";
import { seconds } from "../../format.js";
import { command } from "../../lab/commands.js";
import type { Language } from "../../messages/language.js";
import { whyMessages } from "../../messages/why.js";
import { shared } from "../../theme.js";

/** The experiment or the application did these, so the link below one is not its cause. */
const ROOT_CAUSES: readonly WhyStep["kind"][] = ["killed", "dying", "held", "cut", "sent-again", "send-called"];

function connective(previous: WhyStep, step: WhyStep): "because" | "meanwhile" | "earlier" | "later" {
  if (step.kind === "ok" || step.kind === "failed") return "meanwhile";
  if (step.event > previous.event) return "later";
  if (previous.kind === "new-leader") return ROOT_CAUSES.includes(step.kind) ? "because" : "earlier";
  // What else precedes a request, such as an earlier attempt or a crash, only decided when it was sent.
  if (previous.kind === "frame-sent") return step.kind === "send-called" ? "because" : "earlier";
  return ROOT_CAUSES.includes(previous.kind) ? "earlier" : "because";
}

@customElement("step-why")
export class StepWhy extends LitElement {
  @property({ attribute: false }) steps: WhyStep[] = [];
  @property({ attribute: false }) timeline!: TimelineInfo;
  /** The record's value. */
  @property() label: string | undefined;
  /** The current event. Its link is marked. */
  @property({ attribute: false }) event = -1;
  @property() language: Language = "en";

  static override styles = [
    shared,
    css`
      p {
        margin: 0;
        color: var(--_soft);
      }
      ol {
        margin: 0;
        padding: 0;
        list-style: none;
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
      .connective {
        color: var(--_soft);
      }
      [aria-current] span {
        color: var(--_ink);
      }
    `,
  ];

  override render(): TemplateResult {
    if (this.steps.length === 0) return html`<p>${whyMessages[this.language].empty}</p>`;
    const { steps } = this;
    return html`<ol>
      ${steps.map((step, index) => this.#link(step, steps[index - 1]))}
    </ol>`;
  }

  #link(step: WhyStep, previous: WhyStep | undefined): TemplateResult {
    const text = whyMessages[this.language];
    const lane = step.lane ?? -1;
    const who = laneName(this.timeline, lane, this.language);
    const isClient = this.timeline.lanes[lane]?.kind === "client";
    return html`<li>
      <button
        aria-current=${step.event === this.event ? "step" : nothing}
        @click=${() => command(this, { do: "seek-event", event: step.event })}
      >
        <span class="time">${seconds(step.us)}</span>
        <span>
          ${previous ? html`<span class="connective">${text[connective(previous, step)]}</span>` : nothing}
          ${text.link[step.kind]({ ...step, who, isClient, value: quoted(this.label) })}
        </span>
      </button>
    </li>`;
  }
}
