// A controller's part in an election, and the end of its metadata log.

import { html, nothing, type TemplateResult } from "lit";

import type { NodeView } from "../../engine/index.js";
import { pill } from "./card.js";
import type { Picture } from "./cluster-view.js";

export function voterPill({ id, status }: NodeView, { scene, text }: Picture): TemplateResult | typeof nothing {
  const { voters = [] } = scene;
  const voter = voters.find(({ node }) => node === id);
  if (!voter || status !== "running") return nothing;

  const candidate = text.candidates[voter.role];
  if (candidate) return pill(text.votes(candidate, voter.votes, voters.length), "warn");
  const { votedFor = id } = voter;
  return votedFor === id || voter.role === "follower" ? nothing : pill(text.votedFor(votedFor), "plain");
}

export function metadataLog({ id }: NodeView, { scene, text }: Picture): TemplateResult | typeof nothing {
  const { voters = [] } = scene;
  const voter = voters.find(({ node }) => node === id);
  if (!voter) return nothing;

  const cell = (_: unknown, index: number): TemplateResult => {
    const epoch = voter.log[index];
    let state = "";
    if (epoch === undefined) state = "missing";
    else if (voter.firstOffset + index >= voter.highWatermark) state = "unreplicated";
    return html`<i class="chip ${state}">${epoch}</i>`;
  };
  const longestLog = Math.max(...voters.map(({ log }) => log.length));

  return html`<p class="metadata-log">
    <span class="note">${text.metadataLog}</span>
    ${voter.firstOffset > 0 ? html`<i class="chip">⋯</i>` : nothing} ${Array.from({ length: longestLog }, cell)}
  </p>`;
}
