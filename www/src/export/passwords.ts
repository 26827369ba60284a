// Whether sharing a run would publish a credential.

import type { Subject } from "../lab/shared-run.js";

/** Matches a credential that is given a value, as in `password=x` or `put("ssl.key.password", "x")`, or a PEM key. */
const CREDENTIAL = /(passw(or)?d|passphrase|secret|user[._]info)\w*\\?["']?\s*(=|[,:(]\s*\\?["'])|PRIVATE KEY-/i;

/** Whether the link's actions, the lab's inline file or the reader's `typedTexts` contain a credential. */
export function holdsPassword({ link, source: { written } }: Subject, typedTexts: string[]): boolean {
  const texts = [...link.actions, ...typedTexts, "inline" in written ? written.inline : ""];
  return texts.some((text) => CREDENTIAL.test(text));
}
