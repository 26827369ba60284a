// The outer element and the heading that a lesson, the playground and the live view share.

import { html, type TemplateResult } from "lit";

import { icon } from "../dom/icons.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { raises } from "../views/commands.js";

/**
 * Draws the frame around `body`. `heading` must contain an element whose id is `title`, which labels the lab.
 * With `isPlain`, the stylesheet hides all controls except the transport (Back, Next and Play).
 */
export function labFrame(
  heading: TemplateResult,
  body: TemplateResult,
  language: Language,
  { fullScreen = false, isPlain = false }: { fullScreen?: boolean | undefined; isPlain?: boolean } = {},
): TemplateResult {
  const text = labMessages[language];
  return html`<section
    class="lab ${fullScreen ? "full-screen" : ""} ${isPlain ? "plain-lab" : ""}"
    lang=${language}
    aria-labelledby="title"
    tabindex="-1"
  >
    <div class="heading">
      ${heading}
      <button
        class="expand"
        aria-label=${fullScreen ? text.exitFullScreen : text.fullScreen}
        @click=${raises({ do: "toggle-full-screen" })}
      >
        ${icon(fullScreen ? "collapse" : "expand")}
      </button>
    </div>
    ${body}
  </section>`;
}
