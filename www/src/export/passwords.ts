// Whether sharing a run would publish a credential.

import { loadChunk } from "../engine/load.js";
import type { Subject } from "../lab/shared-run.js";
import type { Language } from "../messages/language.js";

/** A variable, a setting or an option of a JAAS line that is given a value; or a key in PEM. */
const CREDENTIAL = /(passw(or)?d|passphrase|secret|user[._]info)\w*\\?["']?\s*(=|[,:(]\s*\\?["'])|PRIVATE KEY-/i;

/** Searches the experiment's file and the link's actions, which have every program that has run, even an edited one. */
export async function holdsPassword({ link, source: { written } }: Subject, language: Language): Promise<boolean> {
  const texts = [...link.actions, "inline" in written ? written.inline : ""];
  if (link.file) {
    const { decompressFile } = await loadChunk(import("../lab/scenario.js"));
    texts.push(await decompressFile(link.file, language));
  }
  return texts.some((text) => CREDENTIAL.test(text));
}
