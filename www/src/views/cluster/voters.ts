// Draws the KRaft quorum on the controllers' cards: each voter's part in an election, and the end of its metadata log.

import { html, nothing, type TemplateResult } from "lit";

import type { NodeView } from "../../engine/index.js";
import { pill } from "./card.js";
import type { Picture } from "./cluster-view.js";

/** The pill of a voter during an election: a candidate's votes so far, or for whom another voter has voted. */
export function voterPill({ id, status }: NodeView, { scene, text }: Picture): TemplateResult | typeof nothing {
  const { voters = [] } = scene;
  const voter = voters.find(({ node }) => node === id);
  if (!voter || status !== "running") return nothing;

  const candidate = text.candidates[voter.role];
  if (candidate) return pill(text.votes(candidate, voter.votes, voters.length), "warn");

  // A follower's vote is no longer of interest, because the election is over.
  const { votedFor } = voter;
  const hasVotedForOther = votedFor !== undefined && votedFor !== id;
  return hasVotedForOther && voter.role !== "follower" ? pill(text.votedFor(votedFor), "plain") : nothing;
}

/**
 * Draws the last records of a voter's metadata log by their epochs. Records that only other voters have are "missing".
 */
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
