// Says what has mattered in a run, in at most three sentences. A code block ends with them, and a playground has them
// as its caption. In order of rank, they tell:
//
// 1. A fault, and what came of it (faults.ts).
// 2. Why something that the reader expected did not happen (reasons.ts).
// 3. The effect (effects.ts and changes.ts), or else what was found (findings.ts).

import { fixSpacing } from "../../messages/client-labels.js";
import type { Language } from "../../messages/language.js";
import { automaticTopics, changeSentences } from "./changes.js";
import { effectSentences } from "./effects.js";
import { Account, unique, type RunFacts, type Sentence } from "./facts.js";
import { elections, faultSentences, retries } from "./faults.js";
import { findingSentences } from "./findings.js";
import { reasonSentences, spareReasons } from "./reasons.js";

const SENTENCES_MAX = 3;

/** The sentences of the highest ranks. They are in the order of time, unless they tell of a block without a fault. */
export function closingSentences(facts: RunFacts, language: Language): Sentence[] {
  const account = new Account(facts, language);
  const affected = new Account({ ...facts, lanes: facts.affectedLanes ?? facts.lanes }, language);
  const faults = faultSentences(affected);
  const ranks = [
    faults.first,
    [...reasonSentences(affected), ...retries(affected)],
    [...changeSentences(account), ...effectSentences(account, affected), ...elections(account)],
  ];
  if (facts.block && ranks.flat().length === 0) ranks.push(findingSentences(account));
  ranks.push(faults.spare, automaticTopics(account), spareReasons(account));

  const all = ranks.flat();
  const distinct = all.filter((sentence) => all.find(({ text }) => text === sentence.text) === sentence);
  const chosen = distinct.slice(0, SENTENCES_MAX);
  const ordered = (facts.block && faults.first.length === 0 ? ranks : [all]).flatMap((rank) =>
    chosen.filter((sentence) => rank.includes(sentence)).sort((a, b) => a.us - b.us),
  );
  return unique(ordered).map((sentence) => ({ ...sentence, text: fixSpacing(sentence.text) }));
}
