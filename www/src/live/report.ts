// A report is a single HTML file with a recording. This reads the data that is inlined in one, and saves a live run as
// a report.

import { html, type TemplateResult } from "lit";

import { download } from "../dom/download.js";
import { fetchSiteFile, siteUrl } from "../engine/assets.js";
import { loadEngine } from "../engine/index.js";
import type { Still } from "../engine/still.js";
import type { Language } from "../messages/language.js";
import type { LiveMessages } from "../messages/live.js";
import { openingStill } from "../report/opening.js";
import type { RunNote } from "../report/summary.js";
import { reportHtml, type Recording } from "../report/write.js";
import { requests } from "../views/playground-commands.js";
import type { RecordedRun } from "./recorded-run.js";

export async function inlinedRecording(): Promise<Uint8Array> {
  return new Uint8Array(await (await fetchSiteFile("recording.bin")).arrayBuffer());
}

export function inlinedNote(): RunNote | undefined {
  const json = document.body.dataset["report"];
  return json ? (JSON.parse(json) as RunNote) : undefined;
}

export function inlinedStill(): Still | undefined {
  const json = document.body.dataset["still"];
  return json ? (JSON.parse(json) as Still) : undefined;
}

const siteFiles = new Map<string, Uint8Array>();

async function readSiteFile(path: string): Promise<Uint8Array> {
  let bytes = siteFiles.get(path);
  if (!bytes) {
    const response = await fetch(siteUrl(path));
    if (!response.ok) throw new Error(`${response.url}: ${response.status} ${response.statusText}`);
    bytes = new Uint8Array(await response.arrayBuffer());
    siteFiles.set(path, bytes);
  }
  return bytes;
}

/** Fetches the files of a report now, so that one can be saved after the host has exited. */
export async function prepareReport(language: Language): Promise<void> {
  await reportHtml(readSiteFile, { bytes: [], findings: [] }, language);
}

export async function saveReport(run: RecordedRun, language: Language): Promise<void> {
  if (run.canAct) await run.download();
  const recording = (): Recording => ({ bytes: run.bytes(), findings: run.recording.findings });
  const still = await openingStill((await loadEngine()).Session, recording());
  const report = await reportHtml(readSiteFile, recording(), language, still);
  download(new File([report], "steplog-report.html", { type: "text/html" }));
}

export function reportMenu({ report: text }: LiveMessages, { isSaving }: { isSaving: boolean }): TemplateResult {
  return html`<div class="fields">
    <h3>${text.heading}</h3>
    <p class="wide">${text.explanation}</p>
    <p class="wide caution">${text.hasValues}</p>
    <button class="primary" data-focus ?disabled=${isSaving} @click=${requests({ do: "save-report" })}>
      ${isSaving ? text.saving : text.download}
    </button>
  </div>`;
}
