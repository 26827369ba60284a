// What is wrong with the link or the file that a playground has opened.

import { html, nothing, type TemplateResult } from "lit";

import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import { type Link } from "../run/parse-link.js";
import { requests } from "../views/playground-commands.js";

/** The most actions that the notice lists, of those that could not be applied. */
const SKIPPED_SHOWN = 5;

/**
 * The notice's text, which is empty if nothing is wrong. `unread` are the link's actions that this version cannot read.
 */
export function openingNotice(run: LiveRun, link: Link | undefined, unread: string[], language: Language): string {
  const text = labMessages[language];
  const skipped = [...unread, ...run.unapplied];
  const { session, state } = run;
  if (link?.truncated) return text.linkTruncated;

  const problems =
    skipped.length > 0
      ? [session.linkError()?.[language], text.linkUnapplied(skipped.slice(0, SKIPPED_SHOWN))]
      : state.lesson.warnings.map((warning) => text.warning(warning[language]));
  return problems.filter(Boolean).join("\n");
}

/** Says that the reader's saved work has opened in place of the run of `link`, and offers that run. */
export function replacedLinkNotice(link: Link | undefined, language: Language): TemplateResult | typeof nothing {
  if (!link) return nothing;
  const text = playgroundMessages[language];
  return html`<div class="notice remark" role="status">
    ${text.linkReplaced} <button @click=${requests({ do: "open-saved", link })}>${text.openLinked}</button>
  </div>`;
}
