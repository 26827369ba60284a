// Prepares the labs for printing. The text around a lab describes its result, so a lab is printed as its last picture,
// with all its steps.

import type { CSSResult } from "lit";

import { pictureIn } from "./labs.js";

export function printResults(): void {
  addEventListener("beforeprint", () => {
    const lab = customElements.get("step-lab") as { elementStyles?: CSSResult[] } | undefined;
    // The picture uses the lab's own styles, because a linked stylesheet would not load before the page is printed.
    const sheets = lab?.elementStyles?.flatMap(({ styleSheet }) => styleSheet ?? []);
    if (!sheets) return;

    for (const noscript of document.querySelectorAll("step-lab:not(.printed + step-lab) > noscript")) {
      const picture = pictureIn(noscript)?.querySelector(".wide-lab > *");
      if (!picture) continue;

      const printed = Object.assign(document.createElement("div"), { className: "printed" });
      const root = printed.attachShadow({ mode: "open" });
      root.adoptedStyleSheets = sheets;
      root.append(picture);
      noscript.parentElement?.before(printed);
    }
  });
  addEventListener("afterprint", () => document.querySelectorAll(".printed").forEach((printed) => printed.remove()));
}
