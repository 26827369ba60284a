// The whole run as one track, painted with moments and, one below the other, with the nodes that were away; dragging and keys seek.
// Above it stand elections and changes of the ISR, each a link to its moment.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";
import { customElement, property } from "lit/decorators.js";

import { command } from "../commands.js";
import { laneName } from "../describe.js";
import type { Meta, Outage } from "../engine.js";
import { clock, seconds } from "../format.js";
import type { Messages } from "../messages/index.js";
import { shared } from "./theme.js";
import { Width } from "./width.js";

/** A letter above the track, and what is around the text there. */
const LETTER_PX = 6.7;
const PADDING_PX = 12;
/** Beside the track, for the names of its rows. */
const NAMES_PX = 26;

/** Who leads and who is in sync from some moment on. */
interface Standing {
  leader: number;
  inSync: number[];
}

/** What stands at one place above the track. */
interface Decided {
  event: number;
  us: number;
  /** By partition: how it stands afterwards. */
  after: Map<number, Standing>;
  says: string[];
}

/** PageUp and PageDown. */
const LEAP_US = 1_000_000;

@customElement("step-scrubber")
export class StepScrubber extends LitElement {
  @property({ attribute: false }) meta!: Meta;
  @property({ attribute: false }) us = 0;
  @property({ attribute: false }) text!: Messages;
  readonly #width = new Width(this, 320);

  static override styles = [
    shared,
    css`
      .all {
        display: grid;
        grid-template-columns: var(--names) minmax(0, 1fr);
      }
      .name {
        font: 11px/26px var(--_mono);
        color: var(--_soft);
      }
      .names {
        display: grid;
      }
      .names .name {
        line-height: 1;
        align-self: center;
      }
      .track {
        grid-column: 2;
        position: relative;
        height: max(30px, var(--rows) * 13px);
        border-radius: 6px;
        background: var(--_data-fill);
        cursor: pointer;
        touch-action: none;
      }
      .done {
        position: absolute;
        inset: auto auto 0 0;
        height: 3px;
        background: var(--_data);
        border-radius: 0 0 0 6px;
      }
      .away,
      .dying,
      .start,
      .tag {
        position: absolute;
        top: calc(100% * var(--row, 0) / var(--rows));
        height: calc(100% / var(--rows));
      }
      .away {
        overflow: clip;
        background: repeating-linear-gradient(135deg, var(--_lost-fill) 0 6px, transparent 6px 11px), var(--_bg);
        border-inline: 1px solid var(--_lost);
      }
      /* As in the diagram. */
      .dying {
        background: repeating-linear-gradient(90deg, var(--_warn) 0 3px, transparent 3px 5px), var(--_bg);
        min-width: 3px;
      }
      .start {
        border-inline-start: 1px dashed var(--_warn);
      }
      .tag {
        display: flex;
        align-items: center;
        padding-inline: 5px;
        font-size: 11.5px;
        white-space: nowrap;
        color: var(--_ink);
        pointer-events: none;
      }
      .moment {
        position: absolute;
        bottom: 0;
        width: 2px;
        height: 8px;
        margin-inline-start: -1px;
        background: var(--_ink);
        opacity: 0.55;
      }
      ol {
        position: relative;
        height: 28px;
        margin: 0;
        padding: 0;
        list-style: none;
      }
      li {
        position: absolute;
        translate: -50% 0;
      }
      li b {
        color: var(--_accent);
      }
      li button {
        padding: 0 5px;
        border-radius: 5px;
        font: 11px/22px var(--_mono);
        white-space: nowrap;
      }
      li button::after {
        content: "";
        position: absolute;
        inset: 100% auto auto 50%;
        height: 5px;
        border-inline-start: 1px solid var(--_soft);
      }
      .now {
        position: absolute;
        inset: -4px auto -4px 0;
        width: 3px;
        margin-inline-start: -1.5px;
        background: var(--_accent);
        border-radius: 2px;
      }
      .now::before {
        content: "";
        position: absolute;
        top: -4px;
        inset-inline-start: -4px;
        width: 11px;
        height: 11px;
        border-radius: 50%;
        background: var(--_accent);
      }
    `,
  ];

  override render(): TemplateResult {
    const { meta, us, text } = this;
    const decided = this.#decided();
    const away = [...new Set(meta.outages.map(({ lane }) => lane))].sort((a, b) => a - b);
    const named = decided.length > 0 || away.length > 1;
    return html`<div class="all" style="--names:${named ? NAMES_PX : 0}px;--rows:${Math.max(away.length, 1)}">
      ${
        decided.length === 0
          ? nothing
          : html`<span class="name" title=${text.decisions}>ISR</span>
              <ol aria-label=${text.decisions}>
                ${decided.map(
                  (one) =>
                    html`<li style="left:${this.#middle(one).toFixed(1)}px">
                      <button
                        title=${one.says.join("\n")}
                        aria-label=${one.says.join("; ")}
                        @click=${() => command(this, { do: "seek-event", event: one.event, frame: -1 })}
                      >
                        ${differing(one).map((standing, index) => [index > 0 ? " | " : "", this.#standing(standing)])}
                      </button>
                    </li>`,
                )}
              </ol>`
      }
      ${
        away.length > 1
          ? html`<div class="names" aria-hidden="true">
              ${away.map((lane) => html`<span class="name">${meta.lanes[lane]?.name}</span>`)}
            </div>`
          : nothing
      }
      <div
        class="track"
        role="slider"
        tabindex="0"
        aria-label=${text.position}
        aria-description=${meta.outages.map((outage) => this.#outageText(outage)).join("; ")}
        aria-valuemin="0"
        aria-valuemax=${meta.endUs}
        aria-valuenow=${us}
        aria-valuetext=${text.positionOf(clock(us), seconds(meta.endUs))}
        @pointerdown=${this.#drag}
        @pointermove=${this.#drag}
        @keydown=${this.#keys}
      >
        ${meta.outages.map((outage) => this.#outage(outage, away))}
        ${meta.moments
          .filter((at) => at >= 0)
          .map((at) => html`<span class="moment" style="left:${this.#percent(at)}"></span>`)}
        <span class="done" style="width:${this.#percent(us)}"></span>
        <span class="now" style="left:${this.#percent(us)}"></span>
      </div>
    </div>`;
  }

  /** The in-sync set, in which the leader stands out. */
  #standing({ leader, inSync }: Standing): unknown[] {
    if (leader < 0) return [this.text.noLeader];
    return inSync.map((node, index) => [index > 0 ? ", " : "", node === leader ? html`<b>${node}</b>` : node]);
  }

  /** Elections and changes of the ISR; what would overlap is one. */
  #decided(): Decided[] {
    const { meta, text } = this;
    const found: Decided[] = [];
    const before = new Map<number, Standing>();
    for (const [event, us, partition, leader, epoch, ...inSync] of meta.decisions) {
      const was = before.get(partition);
      before.set(partition, { leader, inSync });
      if (!was || us < 0 || (was.leader === leader && was.inSync.join() === inSync.join())) continue;
      const log = meta.partitions[partition];
      const name = log ? text.log(log.topic, log.partition) : "";
      const says = `${seconds(us)}, ${text.decision(name, text.leads(leader, epoch), inSync.join(", ") || text.none)}`;
      let next: Decided = { event, us, after: new Map([[partition, { leader, inSync }]]), says: [says] };
      for (let last = found.at(-1); last && this.#touch(last, next); last = found.at(-1)) {
        // Those that share a label lead to the last of them, for that is what the label says.
        next = {
          us: last.us,
          event: next.event,
          after: new Map([...last.after, ...next.after]),
          says: [...last.says, ...next.says],
        };
        found.pop();
      }
      found.push(next);
    }
    return found;
  }

  #touch(a: Decided, b: Decided): boolean {
    return this.#middle(b) - this.#middle(a) < (this.#widthOf(a) + this.#widthOf(b)) / 2 + 4;
  }

  /** Above its moment, as far as the edges allow. */
  #middle(decided: Decided): number {
    const [half, width] = [this.#widthOf(decided) / 2, this.#width.px - NAMES_PX];
    return Math.max(half, Math.min((width * decided.us) / Math.max(this.meta.endUs, 1), width - half));
  }

  #widthOf(decided: Decided): number {
    const texts = differing(decided).map(({ leader, inSync }) => (leader < 0 ? this.text.noLeader : inSync.join(", ")));
    return texts.join(" | ").length * LETTER_PX + PADDING_PX;
  }

  #outage(outage: Outage, away: number[]): TemplateResult {
    const end = outage.servingUs ?? this.meta.endUs;
    const place = (from: number, to: number): string =>
      `--row:${away.indexOf(outage.lane)};left:${this.#percent(from)};width:${this.#share(to - from)}`;
    const tag = (text: string): TemplateResult | typeof nothing =>
      away.length > 1 ? nothing : html`<span class="tag">${text}</span>`;
    return html`
      <span class="away" style=${place(outage.dyingUs, end)} title=${this.#outageText(outage)}
        >${tag(this.text.away)}</span
      >
      <span class="dying" style=${place(outage.dyingUs, outage.deadUs)}></span>
      ${
        outage.startUs === null || outage.startUs === outage.servingUs
          ? nothing
          : html`<span class="start" style=${place(outage.startUs, end)}>${tag(this.text.starting)}</span>`
      }
    `;
  }

  #outageText(outage: Outage): string {
    const node = laneName(this.meta, outage.lane, this.text);
    const from = seconds(outage.dyingUs);
    return outage.servingUs === null
      ? this.text.outageOpen(node, from)
      : this.text.outage(node, from, seconds(outage.servingUs));
  }

  #share(us: number): string {
    return `${((100 * us) / Math.max(this.meta.endUs, 1)).toFixed(3)}%`;
  }

  #percent(us: number): string {
    return this.#share(Math.max(us, 0));
  }

  #drag(event: PointerEvent): void {
    if (!(event.currentTarget instanceof HTMLElement)) return;
    if (event.type === "pointerdown") event.currentTarget.setPointerCapture(event.pointerId);
    else if (!event.currentTarget.hasPointerCapture(event.pointerId)) return;
    const box = event.currentTarget.getBoundingClientRect();
    const share = Math.min(Math.max((event.clientX - box.left) / box.width, 0), 1);
    command(this, { do: "seek", us: Math.round(share * this.meta.endUs) });
  }

  /** Arrows step as everywhere in the lab; a slider also leaps. */
  #keys(event: KeyboardEvent): void {
    const leap = event.key === "PageUp" ? -LEAP_US : event.key === "PageDown" ? LEAP_US : 0;
    if (leap === 0) return;
    event.preventDefault();
    event.stopPropagation();
    command(this, { do: "seek", us: Math.min(Math.max(this.us + leap, 0), this.meta.endUs) });
  }
}

/** Several partitions often stand alike. */
function differing({ after }: Decided): Standing[] {
  return [...new Map([...after.values()].map((standing) => [JSON.stringify(standing), standing])).values()];
}
