// The caption below the picture of a live run: the closing sentences of the time since the reader's last action.

import type { TemplateResult } from "lit";

import type { Scene } from "../engine/index.js";
import { withToolLabels } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { RunEvents } from "../run/closing/events.js";
import type { ClusterState, Sentence } from "../run/closing/facts.js";
import { readSince } from "../run/closing/read.js";
import { closingSentences } from "../run/closing/sentences.js";
import type { LiveRun } from "../run/live-run.js";
import { command } from "../views/commands.js";
import { sentencesView } from "../views/sentences.js";

/** How far back the events are read at once, after a rewind and after skipping ahead. A busy run has too many more. */
const READ_US_MAX = { rewound: 15_000_000, skipped: 60_000_000 };

/** The time since one action. */
interface Stretch {
  /** Identifies the action within its run. */
  key: string;
  before: ClusterState | undefined;
  events: RunEvents;
  isIncomplete: boolean;
}

export class Caption {
  #stretch: Stretch | undefined;
  /** What the previous call has seen. Its state is that before an action that has been applied since. */
  #previous: { run: LiveRun; actionCount: number; state: ClusterState; sentences: Sentence[] } | undefined;
  readonly #viewer: EventTarget;

  /** `viewer` carries out the seek after a click on a sentence. */
  constructor(viewer: EventTarget) {
    this.#viewer = viewer;
  }

  /** Call this for each picture that is drawn without the caption. Its state may be that before the next action. */
  skip(run: LiveRun, scene: Scene): void {
    this.#stretch = undefined;
    this.#previous = {
      run,
      actionCount: run.actionCount,
      state: { scene, topics: run.controls.topics },
      sentences: [],
    };
  }

  /** Call this for each picture that is drawn with the caption. */
  render(run: LiveRun, scene: Scene, language: Language): TemplateResult {
    const goTo = (us: number): void => command(this.#viewer, { do: "seek", us });
    return sentencesView(this.#sentences(run, scene, language), language, goTo);
  }

  #sentences(run: LiveRun, scene: Scene, language: Language): Sentence[] {
    const { position, timeline } = run.state;
    const previous = this.#previous?.run === run ? this.#previous : undefined;
    const hasActed = previous !== undefined && previous.actionCount !== run.actionCount;
    const now = { scene, topics: run.controls.topics };

    const earlierStretch = previous && this.#stretch;
    const stretch = this.#stretchOf(run, earlierStretch, hasActed ? previous.state : undefined);
    this.#stretch = stretch;

    // After a click on a sentence, the later ones must stay, although their moments are now in the future.
    const isAtSentence = stretch === earlierStretch && previous?.sentences.some(({ us }) => us === position.us);
    const isLookingBack = isAtSentence && !run.playing && position.us < (stretch?.events.toUs ?? 0);
    let sentences = isLookingBack ? (previous?.sentences ?? []) : [];
    if (stretch && !isLookingBack) {
      follow(stretch, run);
      const { events, responses } = stretch.events;
      const labeled = withToolLabels(timeline, scene.clients);
      sentences = closingSentences(
        { ...stretch, events, responses, timeline: labeled, now, nowUs: position.us },
        language,
      );
    }

    this.#previous = { run, actionCount: run.actionCount, state: now, sentences };
    return sentences;
  }

  /** The stretch at the run's position. It is `earlier` unless that belongs to another action. */
  #stretchOf(run: LiveRun, earlier: Stretch | undefined, before: ClusterState | undefined): Stretch | undefined {
    // Ctrl-C only ends a command, whose effect must still be told.
    const index = run.journal.findLastIndex(({ us, action }) => us <= run.nowUs && action.kind !== "signal");
    const entry = run.journal[index];
    if (!entry) return undefined;

    const key = [index, entry.us, entry.action.kind].join();
    return earlier?.key === key ? earlier : { key, before, events: new RunEvents(entry.us), isIncomplete: false };
  }
}

/** Brings the stretch's events to the run's position. */
function follow(stretch: Stretch, run: LiveRun): void {
  const { nowUs, state } = run;
  const isRewound = nowUs < stretch.events.toUs;
  if (isRewound) {
    stretch.events = new RunEvents(stretch.events.fromUs);
    stretch.isIncomplete = false;
  }

  const { events } = stretch;
  const fromUs = Math.max(events.toUs, nowUs - READ_US_MAX[isRewound ? "rewound" : "skipped"]);
  stretch.isIncomplete ||= events.toUs < Math.max(fromUs, state.timeline.rewindFromUs);
  events.add(readSince(run, fromUs, "foreground"));
}
