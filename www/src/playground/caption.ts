// The caption below the picture of a live run: the closing sentences of the time since the reader's last action.

import type { ReactiveElement, TemplateResult } from "lit";

import type { Language } from "../messages/language.js";
import type { Sentence } from "../run/closing/facts.js";
import { ActionClosing } from "../run/closing/stretch.js";
import type { LiveRun } from "../run/live-run.js";
import { command } from "../views/commands.js";
import { sentencesView } from "../views/sentences.js";

/** How long one render may read the run's events. */
const READ_MS_MAX = 8;
/** While time runs, the sentences are written this often. */
const REFRESH_MS = 250;

interface Written {
  sentences: Sentence[];
  /** The run's position, its number of actions and the language, for which they were written. */
  us: number;
  actionCount: number;
  language: Language;
  /** When they were written, by `performance.now()`. */
  atMs: number;
}

export class Caption {
  readonly #viewer: ReactiveElement;
  readonly #run: LiveRun;
  readonly #closing: ActionClosing;
  #written: Written | undefined;

  /** `viewer` draws the caption, and carries out the seek after a click on a sentence. */
  constructor(viewer: ReactiveElement, run: LiveRun) {
    this.#viewer = viewer;
    this.#run = run;
    this.#closing = new ActionClosing(run);
  }

  /** Undefined if there is nothing to say. */
  render(language: Language): TemplateResult | undefined {
    if (!this.#keepsSentences(language)) this.#write(language);

    const sentences = this.#written?.sentences ?? [];
    const goTo = (us: number): void => command(this.#viewer, { do: "seek", us });
    return sentences.length > 0 ? sentencesView(sentences, language, goTo) : undefined;
  }

  #keepsSentences(language: Language): boolean {
    const { actionCount, nowUs, playing } = this.#run;
    const written = this.#written;
    if (written?.actionCount !== actionCount || written.language !== language) return false;
    if (playing) return nowUs >= written.us && performance.now() - written.atMs < REFRESH_MS;

    // After a click on a sentence, the later ones must stay, although their moments are now in the future.
    return nowUs < written.us && written.sentences.some(({ us }) => us === nowUs);
  }

  #write(language: Language): void {
    const { actionCount, nowUs: us } = this.#run;
    const atMs = performance.now();
    const sentences = this.#closing.sentences(language, () => performance.now() - atMs > READ_MS_MAX);

    this.#written = sentences && { sentences, us, actionCount, language, atMs };
    if (!sentences) requestAnimationFrame(() => this.#viewer.requestUpdate());
  }
}
