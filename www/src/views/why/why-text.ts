// The texts for why-chain.ts: the sentence that names the cause of a record's state, and a clause for each step (link)
// in the chain of events.

import type { CausalEvent, TimelineInfo, WhyCause, WhyStep } from "../../engine/index.js";
import { clientLabels, fixSpacing } from "../../messages/client-labels.js";
import { faultMessages } from "../../messages/faults.js";
import type { Language } from "../../messages/language.js";
import { laneName, quoted } from "../../messages/mark-captions.js";
import { textOf } from "../../messages/marks.js";
import { whyMessages, type Facts, type Link } from "../../messages/why.js";

export interface Context {
  timeline: TimelineInfo;
  /** The record's value. */
  label: string | undefined;
  language: Language;
}

/** The text of one step in the list. A `cut-after` fault is only scheduled at its step, so it has a text of its own. */
export function linkText(step: WhyStep, context: Context): string {
  return step.what.type === "fault" && step.what.fault.verb === "cut-after"
    ? whyMessages[context.language].cutScheduled
    : clauseOf(step, context);
}

function clauseOf(step: WhyStep, { timeline, label, language }: Context): string {
  const { kind, what } = step;
  const fault = what.type === "fault" ? what.fault : undefined;
  // A step may have no lane, and a fault no peer. No lane has the index -1.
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

  // Some clauses are worded differently for a real client.
  const text = whyMessages[language];
  const clauses = timeline.lanes[lane]?.real ? { ...text.link, ...text.realLink } : text.link;
  return fixSpacing(textOf<CausalEvent, Link>(clauses, what, link));
}

const escapeMarkup = (text: string): string => text.replace(/[\\*`]/g, "\\$&");

/** The sentence that names the cause, in the markup of a narration. */
export function causeSentence({ fault, reason }: WhyCause, context: Context): string {
  // TypeScript cannot relate the kind of a reason to the parameter of its message.
  const sentence = whyMessages[context.language].cause[reason.kind] as (facts: Facts & typeof reason) => string;

  const value = escapeMarkup(quoted(context.label));
  const clause = escapeMarkup(clauseOf(fault, context));
  const labelOf = clientLabels(context.timeline.lanes, context.language);
  const labeled = "first" in reason ? { ...reason, first: escapeMarkup(labelOf(reason.first)) } : reason;

  return fixSpacing(sentence({ ...labeled, value, fault: clause, faultKind: fault.kind }));
}
