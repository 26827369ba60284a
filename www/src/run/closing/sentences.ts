// Says what has mattered in a run, in at most three sentences. A code block ends with them, and a playground has them
// as its caption. In order of rank, they tell:
//
// 1. A fault, and what came of it (faults.ts).
// 2. Why something that the reader expected did not happen (reasons.ts).
// 3. The effect (effects.ts).

import { fixSpacing } from "../../messages/client-labels.js";
import type { Language } from "../../messages/language.js";
import { effectSentences, requestSentences } from "./effects.js";
import { Account, type RunFacts, type Sentence } from "./facts.js";
import { elections, faultSentences } from "./faults.js";
import { reasonSentences, spareReasons } from "./reasons.js";

const SENTENCES_MAX = 3;

/** The sentences of the highest ranks, in the order of their moments. */
export function closingSentences(facts: RunFacts, language: Language): Sentence[] {
  const account = new Account(facts, language);
  const faults = faultSentences(account);
  const ranked = [...faults.first, ...reasonSentences(account), ...effectSentences(account), ...elections(account)];
  if (ranked.length === 0) ranked.push(...requestSentences(account));
  ranked.push(...faults.spare, ...spareReasons(account));

  const distinct = ranked.filter((sentence) => ranked.find(({ text }) => text === sentence.text) === sentence);
  const chosen = distinct.slice(0, SENTENCES_MAX).sort((a, b) => a.us - b.us);
  return chosen.map(({ text, us }) => ({ text: fixSpacing(text), us }));
}
