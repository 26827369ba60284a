// A report: a recording, the engine that replays it, and the lessons that its findings link to, in one HTML file.

import { escapeAttribute } from "../basics/escape-html.js";
import type { Finding } from "../engine/index.js";
import type { Still } from "../engine/still.js";
import type { Language } from "../messages/language.js";
import { type ReadSiteFile, embedPage, singleFile } from "./single-file.js";
import { type RunNote, summaryHtml } from "./summary.js";

const TITLES = { en: "steplog report", zh: "steplog 报告" };
/** The files that a report leaves out. It has no search, and no share link of an earlier release points to it. */
const UNUSED = /^(links-v1\/|experiments\/search-\w+\.json$)/;

export interface Recording {
  bytes: Iterable<Uint8Array>;
  findings: Finding[];
  note?: RunNote;
}

export async function reportHtml(
  readSiteFile: ReadSiteFile,
  { bytes, findings, note }: Recording,
  language: Language,
  still?: Still,
): Promise<Blob> {
  const summary = summaryHtml(TITLES[language], findings, note, language);
  const json = (value: object | undefined): string => (value ? escapeAttribute(JSON.stringify(value)) : "");
  const body = `<body data-report="${json(note)}" data-still="${json(still)}">`;
  const page = await embedPage(readSiteFile, language, TITLES[language], body + summary);
  return singleFile(readSiteFile, page, {
    includes: (path) => !UNUSED.test(path),
    extra: { "recording.bin": bytes },
    startsEarly: true,
  });
}
