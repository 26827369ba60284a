// Whether sharing a run would publish a credential.

import { loadChunk } from "../engine/load.js";
import type { Subject } from "../lab/shared-run.js";
import type { Language } from "../messages/language.js";

/** Matches a credential that is given a value, as in `password=x` or `put("ssl.key.password", "x")`, or a PEM key. */
const CREDENTIAL = /(passw(or)?d|passphrase|secret|user[._]info)\w*\\?["']?\s*(=|[,:(]\s*\\?["'])|PRIVATE KEY-/i;

/**
 * Whether the experiment's file or the link's actions contain a credential. The actions include the code of every
 * program that has run.
 */
export async function holdsPassword({ link, source: { written } }: Subject, language: Language): Promise<boolean> {
  const texts = [...link.actions, "inline" in written ? written.inline : ""];
  if (link.file) {
    const { decompressFile } = await loadChunk(import("../lab/scenario.js"));
    texts.push(await decompressFile(link.file, language));
  }
  return texts.some((text) => CREDENTIAL.test(text));
}
