// The <step-lab> tag that opens a run as the reader sees it.

import { escape, escapeAttribute } from "../basics/escape-html.js";
import type { Subject } from "../lab/shared-run.js";

/** Writes the tag on one line, because in Markdown a blank line would end it. */
export function embedTag(subject: Subject): string {
  const { name, written } = subject.source;
  const sourceAttributes = "inline" in written ? { id: name } : written;
  const attributes = Object.entries({ ...sourceAttributes, ...stateAttributes(subject) })
    .filter(([, value]) => value)
    .map(([key, value]) => ` ${key}="${escapeAttribute(value)}"`);

  const file = "inline" in written ? escape(written.inline).replace(/\r?\n/g, "&#10;") : "";
  const children = file ? `<pre><code class="language-toml">${file}</code></pre>` : "";
  return `<step-lab${attributes.join("")}>${children}</step-lab>`;
}

/**
 * The attributes for the run's state. It uses those that an author can read and edit, if they can express the state.
 */
function stateAttributes({ link, isScripted }: Subject): Record<string, string> {
  const { playground, destination, knobs, view, seed, text } = link;
  if (playground) return { mode: "playground", state: text };
  if (!isScripted || typeof destination !== "object" || !("step" in destination)) return { state: text };
  return { knobs, step: String(destination.step + 1), view: view ?? "", seed };
}
