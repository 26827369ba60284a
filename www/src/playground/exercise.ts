// A playground's exercise: its banner with the task and the hints, and the check of the reader's code.
//
// A "check" runs the code many times, with different faults. Its verdict is a pass, or one run that fails. That run is
// then opened in the picture. The reader can change the picture's run afterwards, so a result remembers its own run by
// a "journal key": the run's list of actions, as JSON.
//
// A share link can claim that its run fails, and under which kinds of fault. When such a link is opened, its code is
// checked again (`checkLink`), and the failing run that this check finds replaces the link's run.

import { html, nothing, type TemplateResult } from "lit";

import type { Catalog } from "../catalog/catalog.js";
import { exercisesOf } from "../catalog/curriculum.js";
import { experimentUrl } from "../catalog/location.js";
import { withInlineCode } from "../dom/inline-code.js";
import { landingPage } from "../engine/assets.js";
import type { CheckProgress, ExerciseView, Verdict } from "../engine/index.js";
import { nextTask } from "../engine/scheduler.js";
import type { SavedWork } from "../lab/saved-work.js";
import { exerciseMessages } from "../messages/exercise.js";
import type { Language } from "../messages/language.js";
import type { LiveRun } from "../run/live-run.js";
import { type Link } from "../run/parse-link.js";
import type { JavaPrograms } from "./java-programs.js";

/** How long a check computes before it lets the page respond. */
const SLICE_MS = 25;

interface Listener {
  changed(): void;
  checked(verdict: Verdict, code: string): void;
  /** The run has been replaced, or is now known to fail. */
  linkChanged(): void;
  showCode(): void;
}

interface CheckRequest {
  code: string;
  /** The kinds of fault to try first. */
  firstFaults: string[];
  /** Called with the verdict. It may open the verdict's run in the picture, and then resolves to its journal key. */
  openRun(verdict: Verdict): Promise<string | undefined>;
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

/** Draws one kind of fault with its state. If both flags are set, `hasFailed` decides. */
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
  // `failed` lists the kinds of fault in the failing run. It is empty if the code fails even without a fault.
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
  /**
   * The verdict of the last check that has ended, and the code that it checked. `journalKey` identifies the run that
   * was opened for the verdict, and is undefined if none was.
   */
  result: { verdict: Verdict; code: string; journalKey: string | undefined } | undefined;
  showsSolution = false;
  /** The actions of the opened link, if checking it has replaced its run with another. The reader can replay them. */
  replacedActions: string[] | undefined;
  readonly #run: LiveRun;
  readonly #programs: JavaPrograms;
  readonly #listener: Listener;
  /** The failure that an opened link claims, and the link's run. It is cleared by the verdict. */
  #claimedFailure: { faults: string[]; journalKey: string } | undefined;
  /** The number of the hint that is shown, from 1. Zero means none. */
  #hintNumber = 0;
  /** Whether the reader has unfolded the task. A failure folds it, to make room for the failure's history. */
  #isTaskReopened = false;
  /** Aborting this cancels the check that is running. */
  #checking = new AbortController();

  constructor(view: ExerciseView, run: LiveRun, programs: JavaPrograms, listener: Listener) {
    this.view = view;
    this.#run = run;
    this.#programs = programs;
    this.#listener = listener;
  }

  /** Whether the picture shows the result's run: the failing one, or after a pass the one without faults. */
  get showsResult(): boolean {
    return this.result?.journalKey === this.#journalKey;
  }

  /** Identifies the run that is in the picture. */
  get #journalKey(): string {
    return JSON.stringify(this.#run.journal.map(({ us, action }) => [us, action]));
  }

  /** The kinds of fault under which the picture's run fails, for a link. Undefined if that run does not fail. */
  get failingFaults(): string[] | undefined {
    if (this.showsResult) return this.result?.verdict.failure?.faults;
    return this.#claimedFailure?.journalKey === this.#journalKey ? this.#claimedFailure.faults : undefined;
  }

  /** Checks the reader's code, opens the result's run, and plays it after a pass. Rejects if the code does not compile. */
  async check(code: string): Promise<void> {
    const openRun = async ({ failure }: Verdict): Promise<string> => {
      await this.#programs.load(this.view.program, code, failure?.actions, failure?.us);
      return this.#journalKey;
    };

    const verdict = await this.#runChecker({ code, firstFaults: [], openRun });
    if (!verdict) return;

    // A run without a failure opens at its start, where the code has done nothing yet.
    if (!verdict.failure) this.#programs.resume();
    this.#listener.checked(verdict, code);
  }

  /**
   * If the opened link leads to a failing run, checks its code again. The link's own faults cannot be trusted: they
   * have exact times, and in another release the program may be at another line at those times.
   *
   * Code that has passed in an earlier visit is checked again too, so that it is shown as solved.
   *
   * `origin` is the link that the reader followed. `link` is what was opened: either `origin`, or work saved since.
   */
  async checkLink(link: Link, { origin, solution }: SavedWork): Promise<void> {
    const run = this.#run;
    const { program } = this.view;
    const faults = this.#linkedFailure(link, origin);
    // The run of a check always has the program's code in its journal, even if that is the unchanged starter.
    const [code] = run.journal.flatMap(({ action }) =>
      action.kind === "program" && action.client === program ? action.text : [],
    );
    if (code === undefined || link.truncated || (!faults && code !== solution)) return;

    const openRun = async ({ failure }: Verdict): Promise<string | undefined> => {
      this.#claimedFailure = undefined;
      // If the code passes, the link's own run stays in the picture. Without other actions, it is one of the check's.
      const isPlainRun = String(run.session.linkActions()) === String(run.session.programActions(program, code));
      if (!failure) return isPlainRun ? this.#journalKey : undefined;

      await this.#programs.load(program, code, failure.actions, run.state.position.us);
      this.#offerReplacedRun(link, origin, code);
      return this.#journalKey;
    };

    this.#claimedFailure = faults && { faults, journalKey: this.#journalKey };
    await this.#runChecker({ code, firstFaults: faults ?? [], openRun });
  }

  /**
   * Lets the reader replay the run that the check has replaced. There are two candidates:
   *
   * - `origin`, the link that the reader has followed. It is offered if its run may fail and has the checked code.
   * - Otherwise `link`, the saved work. After a reload, the checked code may be the reader's own, which `origin` lacks.
   */
  #offerReplacedRun(link: Link, origin: Link | undefined, code: string): void {
    const { session } = this.#run;
    // `programActions` lists the knobs first, and ends with the action that sets the program's code.
    const actionWithCode = session.programActions(this.view.program, code).at(-1) ?? "";
    // `failure` is false if a link says that its run does not fail. An old link says nothing.
    const mayOriginFail = origin !== undefined && origin.failure !== false;
    const offersOrigin = mayOriginFail && origin.actions.includes(actionWithCode);
    const { actions } = offersOrigin ? origin : link;

    const isSameRun = JSON.stringify(actions) === JSON.stringify(session.linkActions());
    if (!isSameRun) this.replacedActions = actions;
  }

  /** The kinds of fault under which a link's run fails. Undefined if it is no link to a failing run. */
  #linkedFailure(link: Link, origin: Link | undefined): string[] | undefined {
    if (link.failure === false) return undefined;
    if (link.failure !== undefined) return link.failure;

    // An old link does not say whether it fails, so its injected faults are taken as a failure. Saved work is not
    // treated that way, because the check would replace faults of which the reader has no other copy.
    const isOrigin = link.text === origin?.text;
    const injected = isOrigin ? this.#run.session.faultKindsInLink(link.actions) : [];
    return injected.length > 0 ? injected : undefined;
  }

  /** Opens a link's own run instead of the check's. Its faults may have been placed by hand. */
  async replayLink(actions: string[]): Promise<void> {
    await this.#run.openLink(actions, this.#run.state.position.us);
    this.#listener.linkChanged();
  }

  /** Forgets the previous check's result, and shows a check that has made no progress yet. */
  #resetForCheck(): void {
    this.replacedActions = undefined;
    this.#isTaskReopened = false;
    this.#setProgress({ runs: 0, total: 1, survived: [] });
    this.result = undefined;
    this.showsSolution = false;
  }

  /**
   * Cancels any earlier check, checks the code in slices, and stores the result. Resolves to the verdict, or to
   * undefined if this check is cancelled or the run is closed.
   */
  async #runChecker({ code, firstFaults, openRun }: CheckRequest): Promise<Verdict | undefined> {
    this.cancel();
    this.#checking = new AbortController();
    const { signal } = this.#checking;
    const isCancelled = (): boolean => signal.aborted || this.#run.isClosed;
    this.#resetForCheck();

    await nextTask();
    if (isCancelled()) return undefined;

    // The checker is created inside the `try`, because that throws if the code does not compile.
    let checker;
    try {
      checker = this.#run.session.checker(code);
      checker.tryFirst(firstFaults);
      while (!isCancelled()) {
        const progress = checker.work(SLICE_MS);
        const { verdict } = progress;
        if (verdict) {
          const journalKey = await openRun(verdict);
          if (isCancelled()) return undefined;

          this.result = { verdict, code, journalKey };
          this.#listener.linkChanged();
          return verdict;
        }

        if (progress.runs !== this.progress?.runs) this.#setProgress(progress);
        await nextTask();
      }
      return undefined;
    } finally {
      checker?.free();
      // After `cancel`, the progress is cleared already, or belongs to a later check.
      if (!signal.aborted) this.#setProgress(undefined);
    }
  }

  cancel(): void {
    this.#checking.abort();
    this.#setProgress(undefined);
  }

  #setProgress(progress: CheckProgress | undefined): void {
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
