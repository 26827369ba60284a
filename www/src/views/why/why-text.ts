// The text of a "why": its first sentence, and each link with the word that joins it to the one above.

import { laneName, quoted } from "../../captions.js";
import { clientLabels, fixSpacing } from "../../client-labels.js";
import type { LinkEvent, TimelineInfo, WhyCause, WhyStep } from "../../engine/index.js";
import { faultMessages } from "../../messages/faults.js";
import type { Language } from "../../messages/language.js";
import { textOf } from "../../messages/marks.js";
import { whyMessages, type Facts, type Link } from "../../messages/why.js";

type Kind = WhyStep["kind"];

export interface Context {
  timeline: TimelineInfo;
  /** The record's value. */
  label: string | undefined;
  language: Language;
}

/** The kinds of link that can cause a link. It only follows any other in time. */
const CAUSES: Partial<Record<Kind, readonly Kind[]>> = {
  ok: ["frame-delivered", "written"],
  failed: ["frame-delivered", "timeout", "waiting-for-metadata"],
  written: ["frame-sent"],
  "frame-sent": ["send-called", "sent-by-application"],
  "frame-delivered": ["frame-sent", "appended", "sent-again"],
  "frame-lost": ["killed", "power-cut", "disk-lost", "shut-down"],
  "frame-cut": ["cut"],
  appended: ["frame-delivered"],
  "waiting-for-metadata": ["send-called"],
  recovered: ["power-cut", "disk-lost", "log-dir-failed"],
  truncated: ["new-leader"],
  "will-truncate": ["new-leader"],
  "share-session-closed": ["killed", "closed"],
  polled: ["sought", "offset-reset"],
};

export function connective(
  previous: WhyStep,
  step: WhyStep,
  cause: WhyCause | undefined,
): "because" | "meanwhile" | "earlier" | "later" {
  if (step.event > previous.event) return step.kind === "ok" || step.kind === "failed" ? "meanwhile" : "later";
  const isElectionsFault = previous.kind === "new-leader" && step.event === cause?.fault.event;
  // A broker's own disk decides what it recovers.
  const isElsewhere = previous.kind === "recovered" && previous.lane !== step.lane;
  return isElectionsFault || (CAUSES[previous.kind]?.includes(step.kind) && !isElsewhere) ? "because" : "earlier";
}

export function linkText(step: WhyStep, context: Context): string {
  return step.what.type === "fault" && step.what.fault.verb === "cut-after"
    ? whyMessages[context.language].cutScheduled
    : clauseOf(step, context);
}

function clauseOf(step: WhyStep, { timeline, label, language }: Context): string {
  const { kind, what } = step;
  const fault = what.type === "fault" ? what.fault : undefined;
  const lane = step.lane ?? -1;
  const link: Link = {
    kind,
    partition: step.partition ?? "",
    who: step.client ?? laneName(timeline, lane, language),
    peer: laneName(timeline, fault?.peerLane ?? -1, language),
    isClient: timeline.lanes[lane]?.kind === "client",
    value: quoted(label),
  };
  if (fault) return fixSpacing(faultMessages[fault.verb][language].why?.({ ...link, ...fault }) ?? "");
  const text = whyMessages[language];
  const clauses = timeline.lanes[lane]?.real ? { ...text.link, ...text.realLink } : text.link;
  return fixSpacing(textOf<LinkEvent, Link>(clauses, what, link));
}

const escapeMarkup = (text: string): string => text.replace(/[\\*`]/g, "\\$&");

/** In the markup of a narration. */
export function causeSentence({ fault, reason }: WhyCause, context: Context): string {
  // TypeScript cannot relate the kind of a reason to the parameter of its message.
  const sentence = whyMessages[context.language].cause[reason.kind] as (facts: Facts & typeof reason) => string;
  const [value, clause] = [escapeMarkup(quoted(context.label)), escapeMarkup(clauseOf(fault, context))];
  const labelOf = clientLabels(context.timeline.lanes, context.language);
  const labeled = "first" in reason ? { ...reason, first: escapeMarkup(labelOf(reason.first)) } : reason;
  return fixSpacing(sentence({ ...labeled, value, fault: clause, faultKind: fault.kind }));
}
