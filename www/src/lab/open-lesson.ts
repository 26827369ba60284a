// Opens a lesson at its first position: from a stored storyboard if one fits, and otherwise in the engine.

import { openSession } from "../engine/index.js";
import { once } from "../engine/once.js";
import { type Link } from "../run/parse-link.js";
import type { Destination } from "../run/run-state.js";
import { applyLink } from "./link.js";
import { Run, type RunListener } from "./run.js";
import type { Source } from "./source.js";
import { StoredRun } from "./stored-run.js";
import type { Knobs } from "./storyboards.js";

interface LessonRequest {
  source: Source;
  seed: bigint | undefined;
  knobs: Knobs;
  link: Link | undefined;
  start: Destination;
}

interface Opener extends RunListener {
  /** Closes the run. */
  signal: AbortSignal;
  /** Shows progress until the engine has loaded. */
  whileLoading<T>(work: Promise<T>): Promise<T>;
}

export interface OpenLesson {
  run: Run | StoredRun;
  /** The actions of the link that this version cannot read. */
  unread: string[];
  /**
   * Set if `run` is a stored run. Loads the engine, and resolves to a run in which the reader's choices so far are
   * repeated. Resolves to undefined if the lesson is closed meanwhile.
   */
  startEngine?: () => Promise<Run | undefined>;
}

/** Resolves to undefined if the run is closed meanwhile, or has reported a failure. */
export async function openLesson(request: LessonRequest, opener: Opener): Promise<OpenLesson | undefined> {
  const { source, seed, knobs, link, start } = request;
  const { signal } = opener;
  const storyboards = await source.storyboards?.(seed);
  if (signal.aborted) return undefined;

  const openRun = async (): Promise<Run | undefined> => {
    const session = await opener.whileLoading(openSession(source.load(), seed, knobs));
    const run = new Run(session, opener, storyboards);
    if (signal.aborted) {
      run.close();
      return undefined;
    }

    signal.addEventListener("abort", () => run.close());
    return run;
  };

  const needsEngine = Boolean(link?.actions.length) || !StoredRun.canReach(start);
  const storyboard = needsEngine ? undefined : storyboards?.find(knobs);
  if (storyboards && storyboard) {
    const stored = new StoredRun(storyboards, storyboard, opener.changed);
    await stored.go(start);
    const startEngine = once(async () => {
      const run = await openRun();
      const hasCaughtUp = await run?.catchUpWith(stored);
      return hasCaughtUp ? run : undefined;
    });
    return { run: stored, unread: [], startEngine };
  }

  const run = await openRun();
  if (!run) return undefined;
  const unread = link ? await applyLink(run.session, source.name, link) : [];
  return (await run.go(start)) ? { run, unread } : undefined;
}
