// The banner of a challenge: its task, its hint, and whether the reader has solved it. A challenge is a task that the
// reader solves with actions in the playground. A "timed" one opens paused, because it fails if too much time passes.

import { css, html, nothing, type TemplateResult } from "lit";

import type { Catalog } from "../catalog/catalog.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import { requests } from "../views/playground-commands.js";

export const CHALLENGE_PREFIX = "challenge-";

export class ChallengeBanner {
  showsHint = false;
  /** Whether the challenge was solved at the last `render`. */
  isSolved = false;

  render(run: LiveRun, catalog: Catalog | undefined, language: Language): TemplateResult | typeof nothing {
    const challenge = run.session.challenge();
    this.isSolved = challenge?.state === "solved";
    if (!challenge) return nothing;

    const text = playgroundMessages[language].challenge;
    const { state, solution, timed } = challenge;
    const hint = challenge.hint[language];
    const next = nextChallenge(run.state.lesson.name, catalog);
    const waitsForPlay = timed && !run.playing && run.journal.length === 0;
    const status = {
      open: waitsForPlay ? text.paused : nothing,
      solved: html`<b>${text.solved}</b> ${challenge.explanation[language]}`,
      failed: html`<b>${text.failed}</b> ${challenge.failure?.[language]}`,
    };

    const tryAgainButton = html`<button class="primary" @click=${requests({ do: "try-again" })}>
      ${text.tryAgain}
    </button>`;
    const toggleHint = requests({ do: "toggle-hint" });
    const hintButton = html`<button aria-expanded=${this.showsHint} @click=${toggleHint}>${text.hint}</button>`;
    const showSolution = requests({ do: "show-solution", actions: solution });
    const solutionButton = html`<button @click=${showSolution}>${text.showSolution}</button>`;
    const nextButton = (preset: string): TemplateResult =>
      html`<button class=${state === "solved" ? "primary" : ""} @click=${requests({ do: "open-preset", preset })}>
        ${text.next}
      </button>`;

    return html`<div class="challenge ${state}">
      <p class="task">${challenge.task[language]}</p>
      <span class="challenge-buttons">
        ${state === "failed" ? tryAgainButton : nothing} ${hint ? hintButton : nothing}
        ${solution.length > 0 ? solutionButton : nothing} ${next ? nextButton(next) : nothing}
      </span>
      ${this.showsHint ? html`<p class="challenge-hint">${hint}</p>` : nothing}
      <p role="status">${status[state]}</p>
      ${state === "solved" && solution.length === 0 ? ownSolution(run, text.ownSolution) : nothing}
    </div>`;
  }
}

/** Shows the reader's actions as a `solution` line, for an author whose file has none. A JSON array is valid TOML. */
function ownSolution({ session }: LiveRun, text: string): TemplateResult {
  return html`<details class="own-solution">
    <summary>${text}</summary>
    <code>solution = ${JSON.stringify(session.linkActions())}</code>
  </details>`;
}

function nextChallenge(name: string, catalog: Catalog | undefined): string | undefined {
  const experiments = (catalog?.experiments ?? []).map((entry) => entry.name);
  const names = experiments.filter((experiment) => experiment.startsWith(CHALLENGE_PREFIX));
  return names.includes(name) ? names[names.indexOf(name) + 1] : undefined;
}

export const challengeStyles = css`
  .challenge {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 12px;
    padding: 4px 14px;
    border-bottom: 1px solid var(--_line);
    background: var(--_accent-fill);
    font-size: 13.5px;
    line-height: 19px;
    overflow-wrap: anywhere;
  }
  .challenge.solved {
    background: var(--_data-fill);
  }
  .challenge.failed {
    background: var(--_warn-fill);
  }
  .challenge p {
    flex: 1 1 100%;
    margin: 0;
  }
  .challenge p,
  .challenge-buttons {
    padding-block: 2px;
  }
  .challenge .task {
    flex-basis: 320px;
    font-weight: 600;
  }
  :host([exercise]) .task {
    flex-basis: 100%;
  }
  .faults {
    flex: 1 1 180px;
    font-size: 12px;
  }
  .faults summary {
    cursor: pointer;
  }
  .faults span {
    margin-inline-end: 4px;
    white-space: nowrap;
  }
  .faults .bad {
    color: var(--_lost);
    font-weight: 600;
  }
  .challenge a {
    align-self: center;
    color: var(--_ink);
    font-weight: 600;
  }
  .challenge.open [role="status"] {
    padding: 0;
  }
  .own-solution {
    max-height: 96px;
    overflow: auto;
  }
  .own-solution code {
    user-select: all;
  }
  .challenge-buttons {
    display: flex;
    flex-wrap: wrap;
    gap: 5px;
    font-size: 13px;
    white-space: nowrap;
  }
  @container frame (max-width: 938px) {
    .challenge {
      padding: 2px 10px;
      font-size: 12.5px;
      line-height: 16px;
    }
    .challenge-buttons {
      font-size: 12px;
    }
    /* Half a line shows that a long task scrolls. */
    :host([exercise]) .task {
      max-height: 8.7lh;
      overflow: auto;
      scrollbar-width: thin;
      font-weight: 400;
    }
  }
`;
