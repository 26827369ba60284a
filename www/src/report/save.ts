// Saves a report from Node.

import { Session } from "../../pkg/steplog.js";
import { replaceFile } from "../files/replace-file.js";
import type { Language } from "../messages/language.js";
import { prepareDirectoryOf } from "./directory.js";
import { openingStill } from "./opening.js";
import { readPackagedSite } from "./packaged-site.js";
import { type Recording, reportHtml } from "./write.js";

const SLICE_BYTES = 1 << 20;

export async function saveReport(path: string, recording: Recording, language: Language): Promise<void> {
  const html = await reportHtml(readPackagedSite, recording, language, await openingStill(Session, recording));
  await prepareDirectoryOf(path);
  await replaceFile(path, slices(html));
}

/** Reads a blob in slices, which avoids a second copy of a large report. */
async function* slices(blob: Blob): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < blob.size; at += SLICE_BYTES)
    yield new Uint8Array(await blob.slice(at, at + SLICE_BYTES).arrayBuffer());
}
