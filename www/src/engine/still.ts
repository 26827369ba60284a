// A cluster at one instant, as data that outlives its session. A playground and a report open with a stored one.

import type { ControlsView, LessonInfo, Session, Shot } from "./index.js";

/** The width of a stored scene. It cannot be narrowed later, so it must fit a phone. */
const WIDTH = { columns: 6, chips: 4 };

export interface Still {
  lesson: LessonInfo;
  shot: Shot;
}

/** A playground's opening picture, which is stored as gzipped JSON. */
export interface StoredOpening extends Still {
  controls: ControlsView;
  /** The version of the site's storyboards. */
  version: string;
}

export const openingFile = (experiment: string): string => `storyboards/${experiment}.opening.bin`;

export function stillOf(session: Session): Still {
  const { event, us } = session.position();
  return { lesson: session.lesson(), shot: { event, us, rounds: [], scene: session.scene(WIDTH) } };
}
