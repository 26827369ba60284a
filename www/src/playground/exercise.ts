// A playground's exercise: its banner with the task and the hints, and the check of the reader's code.

import { html, nothing, type TemplateResult } from "lit";

import type { Catalog } from "../catalog/catalog.js";
import { exercisesOf } from "../catalog/curriculum.js";
import { experimentUrl } from "../catalog/location.js";
import { withInlineCode } from "../dom/inline-code.js";
import { landingPage } from "../engine/assets.js";
import type { CheckProgress, ExerciseView, Verdict } from "../engine/index.js";
import { nextTask } from "../engine/scheduler.js";
import { exerciseMessages } from "../messages/exercise.js";
import type { Language } from "../messages/language.js";
import type { LiveRun } from "../run/live-run.js";
import { type Link } from "../run/parse-link.js";
import type { JavaPrograms } from "./java-programs.js";

const SLICE_MS = 25;

interface Listener {
  changed(): void;
  checked(verdict: Verdict): void;
  /** The run has been replaced, or is now known to fail. */
  linkChanged(): void;
  showCode(): void;
}

/** In the book's order. An author's own exercise has none. */
function nextExercise(name: string, catalog: Catalog | undefined, language: Language): string | undefined {
  const names = catalog ? exercisesOf(catalog, catalog.experiments).map((entry) => entry.name) : [];
  const next = names.includes(name) && names[names.indexOf(name) + 1];
  const page = landingPage();
  return next && page !== undefined ? page + experimentUrl(next, language) : undefined;
}

/** Each kind has a tick or a cross once it has been tried. */
function faultList(
  { faults, checkedWith }: ExerciseView,
  { verdict, progress }: { verdict: Verdict | undefined; progress: CheckProgress | undefined },
  language: Language,
): TemplateResult {
  const text = exerciseMessages[language];
  const failed = verdict?.failure?.faults;
  const item = (label: string, hasFailed?: boolean, hasPassed?: boolean): TemplateResult =>
    html`<span class=${hasFailed ? "bad" : hasPassed ? "good" : ""}
      >${hasFailed ? "✗" : hasPassed ? "✓" : "○"} ${label}</span
    > `;
  return html`<details class="faults">
    <summary title=${text.checkedWith}>
      ${item(text.noFault, failed?.length === 0, verdict !== undefined || Boolean(progress?.runs))}
      ${faults.map((fault) => item(text.faults[fault], failed?.includes(fault), (verdict ?? progress)?.survived.includes(fault)))}
    </summary>
    ${checkedWith[language]}
  </details>`;
}

export class Exercise {
  readonly view: ExerciseView;
  /** While a check is running. */
  progress: CheckProgress | undefined;
  /** Of the last check that has ended, with the code that it checked and the journal of its run. */
  result: { verdict: Verdict; text: string; journal: string | undefined } | undefined;
  showsSolution = false;
  /** The actions of the link that was opened, if the result has another run. */
  replacedActions: string[] | undefined;
  readonly #run: LiveRun;
  readonly #programs: JavaPrograms;
  readonly #listener: Listener;
  /** The failure that an opened link states, with the journal of its run, until a check has a verdict. */
  #stated: { faults: string[]; journal: string } | undefined;
  #hints = 0;
  /** A failure folds the task, so that its history has room. */
  #isTaskReopened = false;
  #checking = new AbortController();

  constructor(view: ExerciseView, run: LiveRun, programs: JavaPrograms, listener: Listener) {
    this.view = view;
    this.#run = run;
    this.#programs = programs;
    this.#listener = listener;
  }

  /** Whether the picture shows the result's run: the failing one, or after a pass the one without faults. */
  get showsResult(): boolean {
    return this.result?.journal === this.#journal;
  }

  get #journal(): string {
    return JSON.stringify(this.#run.journal.map(({ us, action }) => [us, action]));
  }

  /** For a link: the kinds of fault under which the picture's run fails. Undefined if it is no failing run. */
  get failingFaults(): string[] | undefined {
    if (this.showsResult) return this.result?.verdict.failure?.faults;
    return this.#stated?.journal === this.#journal ? this.#stated.faults : undefined;
  }

  /** Ends by opening the result's run. Rejects if the text does not compile. */
  async check(text: string): Promise<void> {
    const verdict = await this.#check(text, [], async ({ failure }) => {
      await this.#programs.load(this.view.program, text, failure?.actions, failure?.us);
      return this.#journal;
    });
    if (verdict) this.#listener.checked(verdict);
  }

  /**
   * A fault at one microsecond may hit another line in another release, so a link to a failing run is checked again.
   * `origin` is the link that the reader followed, and `link` is that or the saved work.
   */
  async checkLink(link: Link, origin: Link | undefined): Promise<void> {
    const run = this.#run;
    const { program } = this.view;
    // In saved work that does not state a failure, the faults may be the only copy of what the reader has tried.
    const found = link.text === origin?.text ? run.session.linkedFaults(link.actions) : [];
    const faults = link.failure ?? (found.length > 0 && found);
    // The run of a check always has its program, even the starter.
    const [text] = run.journal.flatMap(({ action }) =>
      action.kind === "program" && action.client === program ? action.text : [],
    );
    if (!faults || text === undefined || link.truncated) return;
    this.#stated = { faults, journal: this.#journal };
    await this.#check(text, faults, async ({ failure }) => {
      this.#stated = undefined;
      if (!failure) return undefined;
      await this.#programs.load(program, text, failure.actions, run.state.position.us);
      // After a reload, the saved work may be a failure of the reader's own program.
      const programAction = run.session.programActions(program, text).at(-1) ?? "";
      const { actions } = origin?.failure !== false && origin?.actions.includes(programAction) ? origin : link;
      if (JSON.stringify(actions) !== JSON.stringify(run.session.linkActions())) this.replacedActions = actions;
      return this.#journal;
    });
  }

  /** Its faults may have been placed by hand. */
  async replayLink(actions: string[]): Promise<void> {
    await this.#run.openLink(actions, this.#run.state.position.us);
    this.#listener.linkChanged();
  }

  /** `open` resolves to the journal of the verdict's run, if it has opened that. Undefined after `cancel`. */
  async #check(
    text: string,
    firstFaults: string[],
    open: (verdict: Verdict) => Promise<string | undefined>,
  ): Promise<Verdict | undefined> {
    this.cancel();
    this.replacedActions = undefined;
    this.#isTaskReopened = false;
    const { signal } = (this.#checking = new AbortController());
    this.#show({ runs: 0, total: 1, survived: [] });
    this.result = undefined;
    this.showsSolution = false;
    await nextTask();
    if (signal.aborted || this.#run.isClosed) return undefined;
    let checker;
    try {
      checker = this.#run.session.checker(text);
      checker.tryFirst(firstFaults);
      while (!signal.aborted && !this.#run.isClosed) {
        const progress = checker.work(SLICE_MS);
        if (progress.verdict) {
          const journal = await open(progress.verdict);
          if (signal.aborted || this.#run.isClosed) break;
          this.result = { verdict: progress.verdict, text, journal };
          this.#listener.linkChanged();
          return progress.verdict;
        }
        if (progress.runs !== this.progress?.runs) this.#show(progress);
        await nextTask();
      }
      return undefined;
    } finally {
      checker?.free();
      if (!signal.aborted) this.#show(undefined);
    }
  }

  cancel(): void {
    this.#checking.abort();
    this.#show(undefined);
  }

  #show(progress: CheckProgress | undefined): void {
    this.progress = progress;
    this.#listener.changed();
  }

  #toggleSolution(): void {
    this.showsSolution = !this.showsSolution;
    this.#listener.showCode();
  }

  banner(catalog: Catalog | undefined, language: Language): TemplateResult {
    const text = exerciseMessages[language];
    const { task, hints, solution } = this.view;
    const changes = (change: () => void) => (): void => {
      change();
      this.#listener.changed();
    };
    const hasNext = this.#hints > 0 && this.#hints < hints.length;
    const hint = hints[this.#hints - 1];
    const verdict = this.result?.verdict;
    const isFolded = verdict?.failure !== undefined && !this.#isTaskReopened;
    const next = verdict && !verdict.failure && nextExercise(this.#run.state.lesson.name, catalog, language);
    return html`<div class="challenge">
      <p class="task" tabindex="0" ?hidden=${isFolded}>${withInlineCode(task[language])}</p>
      ${faultList(this.view, { verdict, progress: this.progress }, language)}
      <span class="challenge-buttons">
        ${next ? html`<a href=${next}>${text.next}</a>` : nothing}
        ${verdict?.failure ? html`<button aria-expanded=${!isFolded} @click=${changes(() => (this.#isTaskReopened = isFolded))}>${text.showTask}</button>` : nothing}
        ${
          hints.length > 0
            ? html`<button
                aria-expanded=${hint !== undefined}
                @click=${changes(() => (this.#hints = (this.#hints + 1) % (hints.length + 1)))}
              >
                ${hasNext ? text.nextHint : hint ? text.hideHint : text.hint}
              </button>`
            : nothing
        }
        ${
          solution
            ? html`<button aria-expanded=${this.showsSolution} @click=${changes(() => this.#toggleSolution())}>
                ${text.solution}
              </button>`
            : nothing
        }
      </span>
      ${hint ? html`<p class="challenge-hint" role="status">${withInlineCode(hint[language])}</p>` : nothing}
    </div>`;
  }
}
