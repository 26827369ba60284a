// For `steplog lab --watch`: reloads a lab whenever its file changes, at the same step and with the same knobs.

import type { StepLabElement } from "../lab/element.js";

const INTERVAL_MS = 500;

export async function watchFile(lab: StepLabElement, src: string): Promise<void> {
  const url = new URL(src, location.href);
  let step: number | undefined;
  let shown: Record<string, string> = {};
  /** Only the knobs that the author has turned, so that an edited default applies. */
  let chosen: [name: string, value: string][] = [];
  let failed = false;
  lab.addEventListener("step-ready", ({ detail: { knobs } }) => {
    shown = knobs;
    chosen = chosen.filter(([name, value]) => knobs[name] === value);
  });
  lab.addEventListener("step-change", ({ detail }) => {
    chosen = Object.entries(detail.knobs).filter(
      ([name, value]) => value !== shown[name] || chosen.some(([known]) => known === name),
    );
    step = detail.step;
    shown = detail.knobs;
  });
  lab.addEventListener("step-error", () => {
    failed = true;
    // The edit may have removed a chosen knob or value.
    if (lab.knobs) lab.knobs = "";
  });
  for (let known: string | undefined, version = 1; ;) {
    const text = await fetch(url, { cache: "no-store" }).then(
      // An editor may remove the file for a moment while it saves.
      (response) => (response.ok ? response.text() : known),
      () => known,
    );
    if (text !== known && (known !== undefined || failed)) {
      url.searchParams.set("version", String(version++));
      const knobs = chosen.map((pair) => pair.join("=")).join(",");
      Object.assign(lab, { step: String(step ?? ""), knobs, src: url.href });
    }
    known = text;
    await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS));
  }
}
