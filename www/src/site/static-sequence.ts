// The Sequence tab of a static lab. Like static-lab.ts, it runs only under Node.

import { css, html, type TemplateResult } from "lit";

import type { Player } from "../lab/player.js";
import type { Language } from "../messages/language.js";
import { sequenceStyles } from "../views/sequence/sequence-view.css.js";
import { StepSequence } from "../views/sequence/sequence-view.js";

export const staticSequenceStyles = css`
  .static-sequence {
    display: flex;
    flex-direction: column;
    height: 100%;
    padding: 6px 14px 28px;
    ${sequenceStyles}
    .toolbar {
      display: none;
    }
    /* A diagram that is too high shows its end. */
    .scroller {
      display: flex;
      flex: auto;
      flex-direction: column-reverse;
      overflow: hidden;
      scrollbar-gutter: auto;
    }
    .headings,
    .scroller svg {
      position: static;
      width: 100%;
      height: auto;
      margin-bottom: auto;
    }
    @media print {
      max-height: 680px;
      padding-bottom: 4px;
    }
  }
`;

/** Draws the Sequence tab, or returns undefined if the player shows another view. */
export function staticSequence(
  { run, step, view }: Player,
  width: number,
  language: Language,
): TemplateResult | undefined {
  if (view !== "sequence") return undefined;
  const { timeline, position, sequence: stored, shots } = run.state;
  const properties: Partial<StepSequence> = {
    stored,
    timeline,
    position,
    language,
    stepFrame: step?.frame,
    scene: shots?.at(-1)?.scene,
  };
  const diagram = Object.assign(new StepSequence(), properties).renderStatic(width);
  return html`<div class="static-sequence">${diagram}</div>`;
}
