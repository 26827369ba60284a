// Prepares the labs for printing. The text around a lab describes its result, so a lab is printed as its last picture,
// with all its steps.

import { pictureIn } from "./labs.js";

export function printResults(): void {
  addEventListener("beforeprint", () => {
    // The rules are copied, because a new link to their stylesheet would not load before the page is printed.
    const rules = document.querySelector<HTMLLinkElement>("link#picture-styles")?.sheet?.cssRules;
    if (!rules) return;

    const sheet = new CSSStyleSheet();
    sheet.replaceSync(Array.from(rules, ({ cssText }) => cssText).join("\n"));

    for (const noscript of document.querySelectorAll("step-lab:not(.printed + step-lab) > noscript")) {
      const picture = pictureIn(noscript)?.querySelector(".wide-lab > *");
      if (!picture) continue;

      const printed = Object.assign(document.createElement("div"), { className: "printed" });
      const root = printed.attachShadow({ mode: "open" });
      root.adoptedStyleSheets = [sheet];
      root.append(picture);
      noscript.parentElement?.before(printed);
    }
  });
  addEventListener("afterprint", () => document.querySelectorAll(".printed").forEach((printed) => printed.remove()));
}
