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
 * The attributes that give the run's state. A step of a narrated lesson gets `knobs`, `step`, `view` and `seed`, which
 * an author can read and edit. Any other state needs the whole link, in `state`.
 */
function stateAttributes({ link, isScripted }: Subject): Record<string, string> {
  const { playground, destination, knobs, view, seed, text } = link;
  if (playground) return { mode: "playground", state: text };

  const isAtStep = typeof destination === "object" && "step" in destination;
  if (!isScripted || !isAtStep) return { state: text };
  return { knobs, step: String(destination.step + 1), view: view ?? "", seed };
}
