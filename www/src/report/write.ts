// A report: a recording, the engine that replays it, and the lessons that its findings link to, in one HTML file.

import type { Language } from "../messages/language.js";
import { type ReadSiteFile, embedPage, singleFile } from "./single-file.js";

const TITLES = { en: "steplog report", zh: "steplog 报告" };
/** A report has no search, and no share link of an earlier release points to it. */
const UNUSED = /^(links-v1\/|experiments\/search-\w+\.json$)/;

export async function reportHtml(
  readSiteFile: ReadSiteFile,
  recording: Iterable<Uint8Array>,
  language: Language,
): Promise<Blob> {
  const page = await embedPage(readSiteFile, language, TITLES[language], "<body data-report>");
  return singleFile(readSiteFile, page, {
    includes: (path) => !UNUSED.test(path),
    extra: { "recording.bin": recording },
  });
}
