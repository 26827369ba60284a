// A playground's exercise: its banner with the task and the hints, and the check of the reader's code.

import { html, nothing, type TemplateResult } from "lit";

import type { CheckProgress, ExerciseView, Verdict } from "../engine/index.js";
import { nextTask } from "../engine/scheduler.js";
import { exerciseMessages } from "../messages/exercise.js";
import type { Language } from "../messages/language.js";
import { withInlineCode } from "./inline-code.js";
import type { JavaPrograms } from "./java-programs.js";
import type { LiveRun } from "./live-run.js";

const SLICE_MS = 25;

interface Listener {
  changed(): void;
  checked(verdict: Verdict): void;
  showCode(): void;
}

export class Exercise {
  readonly view: ExerciseView;
  /** While a check is running. */
  progress: CheckProgress | undefined;
  /** Of the last check that has ended, with the code that it checked and the journal of its run. */
  result: { verdict: Verdict; text: string; journal: string } | undefined;
  showsSolution = false;
  readonly #run: LiveRun;
  readonly #programs: JavaPrograms;
  readonly #listener: Listener;
  #hints = 0;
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

  /** Ends by opening the result's run. Rejects if the text does not compile. */
  async check(text: string): Promise<void> {
    this.cancel();
    const { signal } = (this.#checking = new AbortController());
    this.#show({ runs: 0, total: 1 });
    [this.result, this.showsSolution] = [undefined, false];
    await nextTask();
    if (signal.aborted || this.#run.isClosed) return;
    let checker;
    try {
      checker = this.#run.session.checker(text);
      while (!signal.aborted && !this.#run.isClosed) {
        const progress = checker.work(SLICE_MS);
        if (progress.verdict) {
          await this.#programs.load(this.view.program, text, progress.verdict.failure?.actions);
          if (signal.aborted || this.#run.isClosed) return;
          this.result = { verdict: progress.verdict, text, journal: this.#journal };
          return this.#listener.checked(progress.verdict);
        }
        if (progress.runs !== this.progress?.runs) this.#show(progress);
        await nextTask();
      }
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

  banner(language: Language): TemplateResult {
    const [text, { task, checkedWith, hints, solution }] = [exerciseMessages[language], this.view];
    const changes = (change: () => void) => (): void => {
      change();
      this.#listener.changed();
    };
    const hasNext = this.#hints > 0 && this.#hints < hints.length;
    const hint = hints[this.#hints - 1];
    return html`<div class="challenge">
      <p class="task" tabindex="0">${withInlineCode(task[language])} <small>${checkedWith[language]}</small></p>
      <span class="challenge-buttons">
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
