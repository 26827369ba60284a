// For `steplog lab --watch`: reloads a lab whenever its file changes, at the same step and with the same knobs.

import type { StepLabElement } from "../lab/element.js";

const INTERVAL_MS = 500;

export async function watchFile(lab: StepLabElement, src: string): Promise<void> {
  const url = new URL(src, location.href);
  let step: number | undefined;
  /** The knobs' values that the lab showed last. */
  let shown: Record<string, string> = {};
  /** The knobs that the author has changed in the lab. Only these survive a reload, so an edited default applies. */
  let chosen: [name: string, value: string][] = [];
  let failed = false;

  lab.addEventListener("step-ready", ({ detail: { knobs } }) => {
    shown = knobs;
    chosen = chosen.filter(([name, value]) => knobs[name] === value);
  });
  lab.addEventListener("step-change", ({ detail }) => {
    chosen = Object.entries(detail.knobs).filter(
      ([name, value]) => value !== shown[name] || chosen.some(([chosenName]) => chosenName === name),
    );
    step = detail.step;
    shown = detail.knobs;
  });
  lab.addEventListener("step-error", () => {
    failed = true;
    // The edit may have removed a chosen knob or value.
    if (lab.knobs) lab.knobs = "";
  });

  let previousText: string | undefined;
  let version = 1;
  for (;;) {
    // An editor may remove the file for a moment while it saves.
    const text = (await fetchText(url)) ?? previousText;

    // The first text is the one that the lab has loaded already, so it causes a reload only if that load has failed.
    const isFirstText = previousText === undefined;
    if (text !== previousText && (!isFirstText || failed)) {
      // A lab reloads when its `src` changes.
      url.searchParams.set("version", String(version++));
      const knobs = chosen.map((pair) => pair.join("=")).join(",");
      Object.assign(lab, { step: String(step ?? ""), knobs, src: url.href });
    }

    previousText = text;
    await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS));
  }
}

/** The file's current text, or undefined if the server does not send it. */
async function fetchText(url: URL): Promise<string | undefined> {
  const response = await fetch(url, { cache: "no-store" }).catch(() => undefined);
  return response?.ok ? response.text() : undefined;
}
