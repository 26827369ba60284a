// The list of experiments, experiments/index.json: and the order of the lessons.

import { fetchSiteFile } from "../engine/assets.js";
import type { Text } from "../engine/index.js";
import { once } from "../engine/once.js";
import type { Picture } from "./topic-picture.js";

/** Written by scripts/experiments.ts. */
export interface Catalog {
  groups: Group[];
  experiments: Entry[];
}

/** One topic of the lessons. */
export interface Group {
  title: Text;
  question: Text;
  picture: Picture;
  lessons: string[];
}

export interface Entry {
  name: string;
  title: Text;
  about: Text;
  narrated: boolean;
  /** The lesson that offers this experiment as the value of a knob. */
  twinOf: string | null;
  /** The lesson whose full-size run this is. */
  lesson: string | null;
}

export interface ListedLesson extends Entry {
  group: Group;
  /** Its place in the learning order, from 1. */
  number: number;
}

export const loadCatalog = once(async () => (await (await fetchSiteFile("experiments/index.json")).json()) as Catalog);

export function lessonsOf({ groups, experiments }: Catalog): ListedLesson[] {
  const lessons = groups.flatMap((group) =>
    group.lessons.flatMap((name) =>
      experiments.filter((entry) => entry.name === name).map((entry) => ({ entry, group })),
    ),
  );
  return lessons.map(({ entry, group }, index) => ({ ...entry, group, number: index + 1 }));
}
