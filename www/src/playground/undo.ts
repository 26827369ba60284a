// The Undo button. It removes the last action before the position, and after a rewind also all later actions.
// If it removes several, a notice offers to restore them.

import { html, nothing, type TemplateResult } from "lit";

import type { ActionView } from "../engine/index.js";
import type { SavedTexts } from "../lab/saved-texts.js";
import { clientLabels } from "../messages/client-labels.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import { currentBranch } from "../run/run-state.js";
import { requests } from "../views/playground-commands.js";
import { actionText } from "./history.js";

/** The last action before the position, and all later ones. */
function removedByUndo({ journal, state }: LiveRun): ActionView[] {
  const first = journal.findLastIndex(({ us }) => us <= state.position.us);
  return first < 0 ? [] : journal.slice(first);
}

/**
 * Saves, as the editor's drafts, the Java programs that Undo is about to remove. Call this before the run's `undo`.
 * A program that came from a link or from saved work exists only in the journal, and would be lost.
 */
export function keepUndoneJava(run: LiveRun, saved: SavedTexts): void {
  // An existing draft is never replaced. The newest action comes first, so that its code is the one that is kept.
  const keep = (name: string, text = ""): void => saved.set(name, saved.get(name) ?? text);
  for (const { action } of removedByUndo(run).toReversed()) {
    if (action.kind === "run-java") keep(action.name, action.files[0]?.text);
    else if (action.kind === "program") keep(action.client, action.text);
  }
}

function removedText([first, ...later]: ActionView[], { state }: LiveRun, language: Language): string | undefined {
  const labelOf = clientLabels(state.lesson.clients, language);
  return first && playgroundMessages[language].undoScope(actionText(first.action, labelOf, language), later.length);
}

/** The Undo button. Its count is a badge, because a wider button would move the slider while that is dragged. */
export function undoButton(run: LiveRun, language: Language): TemplateResult {
  const text = playgroundMessages[language];
  const removed = removedByUndo(run);
  const scope = removedText(removed, run, language);
  return html`<button
    class="undo"
    title=${scope === undefined ? nothing : text.willUndo(scope)}
    aria-disabled=${removed.length === 0}
    @click=${requests({ do: "undo" })}
  >
    ${text.undo}${removed.length > 1 ? html`<b aria-hidden="true">${removed.length}</b>` : nothing}
  </button>`;
}

/** Several actions that one Undo has removed. The session keeps their branch. */
export class UndoneWork {
  readonly #removed: ActionView[];
  readonly #branch: number;
  readonly #endUs: number;

  /** What the run's next `undo` removes, if that is more than one action. */
  static of(run: LiveRun): UndoneWork | undefined {
    const removed = removedByUndo(run);
    const branch = currentBranch(run.state.branches);
    return branch && removed.length > 1 ? new UndoneWork(removed, branch.id, run.range.toUs) : undefined;
  }

  private constructor(removed: ActionView[], branch: number, endUs: number) {
    this.#removed = removed;
    this.#branch = branch;
    this.#endUs = endUs;
  }

  /** Restores the actions, and returns to where the reader was before the rewind, so that they are in the picture. */
  async restore(run: LiveRun): Promise<void> {
    await run.switchTo(this.#branch, Math.max(this.#endUs, this.#removed.at(-1)?.us ?? 0));
  }

  render(run: LiveRun, language: Language): TemplateResult {
    const text = playgroundMessages[language];
    return html`<div class="notice remark" role="status">
      ${text.undone(removedText(this.#removed, run, language) ?? "")}
      <button class="link" @click=${requests({ do: "restore" })}>${text.restore}</button>
      <button class="link" @click=${requests({ do: "dismiss" })}>${labMessages[language].close}</button>
    </div>`;
  }
}
