// A playground's cluster at one instant, as data that outlives its session. The site's build stores the opening ones.

import type { Controls, LessonInfo, Session, Shot } from "../engine/index.js";

/** Such a scene cannot be narrowed, so it has a width that fits a phone. */
const WIDTH = { columns: 6, chips: 4 };

/** Stored as gzipped JSON. */
export interface StoredOpening {
  lesson: LessonInfo;
  shot: Shot;
  controls: Controls;
  /** That of the site's storyboards. */
  version: string;
}

export const openingFile = (experiment: string): string => `storyboards/${experiment}.opening.bin`;

export function stillOf(session: Session): Pick<StoredOpening, "lesson" | "shot"> {
  const { event, us } = session.position();
  return { lesson: session.lesson(), shot: { event, us, rounds: [], scene: session.scene(WIDTH) } };
}
