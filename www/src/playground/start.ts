// The instant at which a playground's new run opens.

import type { Session } from "../engine/index.js";
import type { Opening } from "../lab/scenario.js";
import { linkedUs } from "../run/parse-link.js";

/** Saved work reopens at most this long after its last action, so that a tab left running reloads quickly. */
const RESTORED_IDLE_US = 60_000_000;

/** The instant at which a run opens. `opening` is undefined for a run that starts over. */
export function startUs(session: Session, opening: Opening | undefined): number {
  const us = linkedUs(opening?.link);
  if (us === undefined) return session.lesson().opening?.us ?? 0;

  const isSavedWork = opening?.saved.scenario.link?.text === opening?.link?.text;
  if (!isSavedWork) return us;

  const lastActionUs = session.journal().at(-1)?.us ?? 0;
  return Math.min(us, lastActionUs + RESTORED_IDLE_US);
}
