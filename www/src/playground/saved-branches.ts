// Saves the branches of one run, and lists the saved ones that this run lacks: those of earlier visits and other tabs.

import { html, nothing, type TemplateResult } from "lit";

import { continues, isSameRun, type SavedBranch, type SavedScenario } from "../lab/saved-scenario.js";
import { clientLabels } from "../messages/client-labels.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import type { Link } from "../run/parse-link.js";
import { currentBranch } from "../run/run-state.js";
import { requests } from "../views/playground-commands.js";
import { actionText } from "./history.js";

/** The text of an action can be a whole file. */
const LABEL_LENGTH_MAX = 120;

/** The last action, after the title of the experiment if that is not the lab's own. */
function labelOf({ journal, state: { lesson } }: LiveRun, link: Link, language: Language): string {
  const last = journal.at(-1);
  const action = last ? actionText(last.action, clientLabels(lesson.clients, language), language) : "";
  const title = link.preset || link.file ? lesson.title[language] : "";

  const label = title && action ? labMessages[language].choice(title, action) : title + action;
  return label.length > LABEL_LENGTH_MAX ? `${label.slice(0, LABEL_LENGTH_MAX)}…` : label;
}

export class SavedBranches {
  readonly #run: LiveRun;
  readonly #stored: SavedScenario;
  /** Each branch of the run as it was when it was last the current one, by its id. */
  readonly #own = new Map<number, SavedBranch>();
  /** The saved branches that the run lacks. Reading them at each render would take too long. */
  #others: SavedBranch[] = [];
  /** The branches that the reader has deleted. Their rows stay, so that no other row moves under the pointer. */
  #deleted: SavedBranch[] = [];

  /** `link`, here and below, is the link to the run's current branch. */
  constructor(run: LiveRun, stored: SavedScenario, link: Link, language: Language) {
    this.#run = run;
    this.#stored = stored;
    this.#update(link, language);
    this.refresh();
  }

  /** Saves the run after an action, so that the next visit opens it. Returns false if the browser refuses. */
  save(link: Link, language: Language): boolean {
    const outdated = this.#update(link, language);
    const isSaved = this.#stored.save(link, [...this.#own.values()], outdated);
    this.refresh();
    return isSaved;
  }

  /** Call this when the page closes. If another tab has saved a run since, the next visit still opens that one. */
  savePosition(link: Link): void {
    const latest = this.#stored.link;
    if (!latest) return;

    const own = [...this.#own.values()];
    if (isSameRun(latest, link)) this.#stored.save(link, own);
    else this.#stored.changeBranches(own);
  }

  delete(link: Link): void {
    this.#deleted.push(...this.#others.filter((branch) => isSameRun(branch.link, link)));
    this.#stored.changeBranches([], [link]);
    this.refresh();
  }

  restore(link: Link): void {
    this.#stored.changeBranches(this.#deleted.filter((branch) => isSameRun(branch.link, link)));
    this.refresh();
  }

  /** Reads the storage again, which another tab may have changed. */
  refresh(): void {
    const own = [...this.#own.values()];
    const stored = this.#stored.branches;
    this.#others = stored.filter(({ link }) => !own.some((branch) => continues(branch.link, link)));
    this.#deleted = this.#deleted.filter(({ link }) => !stored.some((branch) => continues(branch.link, link)));
  }

  /** Records the current branch. Returns its earlier state, and the branches that the run no longer has. */
  #update(link: Link, language: Language): Link[] {
    const { branches } = this.#run.state;
    const outdated: Link[] = [];
    for (const [id, saved] of this.#own) {
      if (branches.some((branch) => branch.id === id && !branch.current)) continue;
      outdated.push(saved.link);
      this.#own.delete(id);
    }

    const id = currentBranch(branches)?.id ?? 0;
    this.#own.set(id, { link, label: labelOf(this.#run, link, language), savedAtMs: Date.now() });
    return outdated;
  }

  render(language: Language): TemplateResult | typeof nothing {
    const listed = [...this.#others, ...this.#deleted].sort((one, other) => other.savedAtMs - one.savedAtMs);
    if (listed.length === 0) return nothing;

    const text = playgroundMessages[language];
    const time = new Intl.DateTimeFormat(language, { dateStyle: "medium", timeStyle: "short" });
    const items = listed.map((branch) => {
      const { link, label, savedAtMs } = branch;
      const isDeleted = this.#deleted.includes(branch);
      return html`<li>
        <button ?disabled=${isDeleted} @click=${requests({ do: "open-saved", link })}>
          <span>${text.branch(link.actions.length, label || text.saved.unlabelled)}</span>
          <small>${time.format(savedAtMs)}</small>
        </button>
        <button @click=${requests({ do: isDeleted ? "restore-saved" : "delete-saved", link })}>
          ${isDeleted ? text.saved.restore : text.saved.delete}
        </button>
      </li>`;
    });
    return html`<h3>${text.saved.heading}</h3>
      <ol class="saved">
        ${items}
      </ol>`;
  }
}
