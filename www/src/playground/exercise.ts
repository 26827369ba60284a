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

/** The URL of the next exercise in the book's order. An author's own exercise has none. */
function nextExercise(name: string, catalog: Catalog | undefined, language: Language): string | undefined {
  const names = catalog ? exercisesOf(catalog, catalog.experiments).map((entry) => entry.name) : [];
  const next = names.includes(name) ? names[names.indexOf(name) + 1] : undefined;
  const page = landingPage();
  return next && page !== undefined ? page + experimentUrl(next, language) : undefined;
}

const FAULT_STATES = {
  failed: { tone: "bad", sign: "✗" },
  passed: { tone: "good", sign: "✓" },
  untried: { tone: "", sign: "○" },
};

function faultItem(
  label: string,
  result: { hasFailed: boolean | undefined; hasPassed: boolean | undefined },
): TemplateResult {
  let state = FAULT_STATES.untried;
  if (result.hasFailed) state = FAULT_STATES.failed;
  else if (result.hasPassed) state = FAULT_STATES.passed;
  return html`<span class=${state.tone}>${state.sign} ${label}</span> `;
}

/** The kinds of fault that the check injects. Each has a tick or a cross once it has been tried. */
function faultList(
  { faults, checkedWith }: ExerciseView,
  { verdict, progress }: { verdict: Verdict | undefined; progress: CheckProgress | undefined },
  language: Language,
): TemplateResult {
  const text = exerciseMessages[language];
  const failed = verdict?.failure?.faults;
  const survived = (verdict ?? progress)?.survived;

  const withoutFault = faultItem(text.noFault, {
    hasFailed: failed?.length === 0,
    hasPassed: verdict !== undefined || Boolean(progress?.runs),
  });
  const items = faults.map((fault) =>
    faultItem(text.faults[fault], { hasFailed: failed?.includes(fault), hasPassed: survived?.includes(fault) }),
  );

  return html`<details class="faults">
    <summary title=${text.checkedWith}>${withoutFault} ${items}</summary>
    ${checkedWith[language]}
  </details>`;
}

export class Exercise {
  readonly view: ExerciseView;
  /** The progress of the check that is running. */
  progress: CheckProgress | undefined;
  /** The verdict of the last check that has ended, with the code that it checked and the journal of its run. */
  result: { verdict: Verdict; text: string; journal: string | undefined } | undefined;
  showsSolution = false;
  /** The actions of the link that was opened, if the result has another run. */
  replacedActions: string[] | undefined;
  readonly #run: LiveRun;
  readonly #programs: JavaPrograms;
  readonly #listener: Listener;
  /** The failure that an opened link states, with the journal of its run, until a check has a verdict. */
  #stated: { faults: string[]; journal: string } | undefined;
  /** The number of the hint that is shown, from 1. Zero means none. */
  #hintNumber = 0;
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

  /** The kinds of fault under which the picture's run fails, for a link. Undefined if that run does not fail. */
  get failingFaults(): string[] | undefined {
    if (this.showsResult) return this.result?.verdict.failure?.faults;
    return this.#stated?.journal === this.#journal ? this.#stated.faults : undefined;
  }

  /** Checks the reader's code, and then opens the result's run. Rejects if the text does not compile. */
  async check(text: string): Promise<void> {
    const verdict = await this.#check(text, [], async ({ failure }) => {
      await this.#programs.load(this.view.program, text, failure?.actions, failure?.us);
      return this.#journal;
    });
    if (verdict) this.#listener.checked(verdict);
  }

  /**
   * Checks a link to a failing run again, because a fault at one microsecond may hit another line in another release.
   * `origin` is the link that the reader followed, and `link` is that or the saved work.
   */
  async checkLink(link: Link, origin: Link | undefined): Promise<void> {
    const run = this.#run;
    const { program } = this.view;
    const faults = this.#linkedFailure(link, origin);
    // The run of a check always has its program in the journal, even if that is the starter.
    const [text] = run.journal.flatMap(({ action }) =>
      action.kind === "program" && action.client === program ? action.text : [],
    );
    if (!faults || text === undefined || link.truncated) return;

    this.#stated = { faults, journal: this.#journal };
    await this.#check(text, faults, async ({ failure }) => {
      this.#stated = undefined;
      if (!failure) return undefined;
      await this.#programs.load(program, text, failure.actions, run.state.position.us);

      // After a reload, the saved work may be a failure of the reader's own program, and not that of `origin`.
      const programAction = run.session.programActions(program, text).at(-1) ?? "";
      const isOriginsFailure = origin && origin.failure !== false && origin.actions.includes(programAction);
      const { actions } = isOriginsFailure ? origin : link;
      if (JSON.stringify(actions) !== JSON.stringify(run.session.linkActions())) this.replacedActions = actions;
      return this.#journal;
    });
  }

  /** The kinds of fault under which a link's run fails, or false if it is no link to a failing run. */
  #linkedFailure(link: Link, origin: Link | undefined): string[] | false {
    // In saved work that does not state a failure, the faults may be the only copy of what the reader has tried.
    const injected = link.text === origin?.text ? this.#run.session.linkedFaults(link.actions) : [];
    if (link.failure !== undefined) return link.failure;
    return injected.length > 0 ? injected : false;
  }

  /** Opens a link's own run instead of the check's. Its faults may have been placed by hand. */
  async replayLink(actions: string[]): Promise<void> {
    await this.#run.openLink(actions, this.#run.state.position.us);
    this.#listener.linkChanged();
  }

  /**
   * Runs a check in slices, and resolves to its verdict, or to undefined after `cancel`.
   * `open` resolves to the journal of the verdict's run, if it has opened that run.
   */
  async #check(
    text: string,
    firstFaults: string[],
    open: (verdict: Verdict) => Promise<string | undefined>,
  ): Promise<Verdict | undefined> {
    this.cancel();
    this.#checking = new AbortController();
    const { signal } = this.#checking;
    const isCancelled = (): boolean => signal.aborted || this.#run.isClosed;

    this.replacedActions = undefined;
    this.#isTaskReopened = false;
    this.#show({ runs: 0, total: 1, survived: [] });
    this.result = undefined;
    this.showsSolution = false;

    await nextTask();
    if (isCancelled()) return undefined;

    let checker;
    try {
      checker = this.#run.session.checker(text);
      checker.tryFirst(firstFaults);
      while (!isCancelled()) {
        const progress = checker.work(SLICE_MS);
        if (progress.verdict) {
          const journal = await open(progress.verdict);
          if (isCancelled()) break;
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
    this.#listener.changed();
  }

  /** Shows the next hint, or none after the last. */
  #cycleHints(): void {
    this.#hintNumber = (this.#hintNumber + 1) % (this.view.hints.length + 1);
    this.#listener.changed();
  }

  #hintButton(language: Language): TemplateResult | typeof nothing {
    const text = exerciseMessages[language];
    const count = this.view.hints.length;
    if (count === 0) return nothing;

    const isOpen = this.#hintNumber > 0;
    let label = text.hint;
    if (isOpen) label = this.#hintNumber < count ? text.nextHint : text.hideHint;
    return html`<button aria-expanded=${isOpen} @click=${() => this.#cycleHints()}>${label}</button>`;
  }

  banner(catalog: Catalog | undefined, language: Language): TemplateResult {
    const text = exerciseMessages[language];
    const { task, hints, solution } = this.view;
    const hint = hints[this.#hintNumber - 1];
    const verdict = this.result?.verdict;
    const isFolded = verdict?.failure !== undefined && !this.#isTaskReopened;
    const hasPassed = verdict !== undefined && !verdict.failure;
    const next = hasPassed ? nextExercise(this.#run.state.lesson.name, catalog, language) : undefined;

    const toggleTask = (): void => {
      this.#isTaskReopened = isFolded;
      this.#listener.changed();
    };
    const taskButton = html`<button aria-expanded=${!isFolded} @click=${toggleTask}>${text.showTask}</button>`;
    const solutionButton = html`<button aria-expanded=${this.showsSolution} @click=${() => this.#toggleSolution()}>
      ${text.solution}
    </button>`;

    return html`<div class="challenge">
      <p class="task" tabindex="0" ?hidden=${isFolded}>${withInlineCode(task[language])}</p>
      ${faultList(this.view, { verdict, progress: this.progress }, language)}
      <span class="challenge-buttons">
        ${next ? html`<a href=${next}>${text.next}</a>` : nothing} ${verdict?.failure ? taskButton : nothing}
        ${this.#hintButton(language)} ${solution ? solutionButton : nothing}
      </span>
      ${hint ? html`<p class="challenge-hint" role="status">${withInlineCode(hint[language])}</p>` : nothing}
    </div>`;
  }
}
