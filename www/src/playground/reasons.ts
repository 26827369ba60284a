// Below the picture of a live run: why a client or a log is waiting.

import { css, html, nothing, type TemplateResult } from "lit";

import { withInlineCode } from "../dom/inline-code.js";
import type { WaitReason, Scene } from "../engine/index.js";
import { blankHeight } from "../lab/room.js";
import type { LabelOf } from "../messages/client-labels.js";
import { PUNCTUATION, type Language } from "../messages/language.js";
import { level } from "../views/cluster/gauge.js";

/** While time runs, a shorter wait would only flicker. */
const WAIT_US_MIN = 500_000;

export class LastingReasons {
  /** When each reason was first seen. */
  #sinceUs = new Map<string, number>();

  /** The scene's reasons that have lasted long enough. In a paused run, that is all of them. */
  lasting({ reasons = [] }: Scene, us: number, isPlaying: boolean): WaitReason[] {
    const previous = this.#sinceUs;
    this.#sinceUs = new Map();

    const lasting: WaitReason[] = [];
    for (const reason of reasons) {
      const key = `${reason.subject} ${reason.why.en}`;
      // In a paused run every reason counts as having lasted forever.
      const sinceUs = isPlaying ? (previous.get(key) ?? us) : -Infinity;
      this.#sinceUs.set(key, sinceUs);
      if (us - sinceUs >= WAIT_US_MIN) lasting.push(reason);
    }
    return lasting;
  }
}

/** Lists the reasons. Subjects that wait for the same reason share a row. */
export function reasonsView(reasons: WaitReason[], labelOf: LabelOf, language: Language): unknown {
  if (reasons.length === 0) return nothing;

  const { colon, enumeration } = PUNCTUATION[language];
  const sameAs = (reason: WaitReason): WaitReason[] => reasons.filter(({ why }) => why.en === reason.why.en);
  const row = (reason: WaitReason): TemplateResult => {
    const names = sameAs(reason).map(({ subject, isTopic }) => (isTopic ? subject : labelOf(subject)));
    return html`<div class="reason">
      <p><b>${names.join(enumeration)}</b>${colon}${withInlineCode(reason.why[language])}</p>
      ${reason.bytes.map((bytes) => level(bytes, "B"))} ${reason.ms && level(reason.ms, "ms")}
    </div>`;
  };

  const distinct = reasons.filter((reason) => sameAs(reason)[0] === reason);
  return html`<div class="reasons" tabindex="0">${distinct.map(row)}</div>`;
}

/** Lets the reasons beside a crowded picture's counters grow by the height that the picture leaves blank. */
export function fitReasons(root: ParentNode): void {
  const reasons = root.querySelector<HTMLElement>(".readout .reasons");
  const cluster = root.querySelector(".cluster");
  if (reasons && cluster) reasons.style.setProperty("--_room", `${reasons.offsetHeight + blankHeight(cluster)}px`);
}

export const reasonStyles = css`
  .reasons {
    flex: none;
    max-height: 34%;
    margin: 2px 10px;
    overflow: auto;
    border-radius: 8px;
    background: var(--_panel);
    font-size: 12.5px;
    line-height: 16px;
    overflow-wrap: anywhere;
  }
  /* A crowded picture keeps the height that its cards need. */
  .readout .reasons {
    flex: 3 1 260px;
    max-height: max(32px, var(--_room, 0px));
    margin: 0;
  }
  .readout .reason {
    padding-block: 0;
  }
  .readout:has(.reasons) .activity {
    flex-basis: 160px;
  }
  .reason {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 12px;
    padding: 4px 8px;
  }
  .reason p {
    flex: 9 1 280px;
    margin: 0;
  }
  .reason .level {
    flex: 1 1 auto;
    column-gap: 10px;
  }
`;
