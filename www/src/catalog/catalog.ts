// Loads the list of experiments, experiments/index.json, and puts its lessons in order.

import { fetchSiteFile } from "../engine/assets.js";
import type { Text } from "../engine/index.js";
import { once } from "../engine/once.js";
import { learningOrder, type Curriculum, type Group } from "./curriculum.js";

/** The content of experiments/index.json, which scripts/experiments.ts writes. */
export interface Catalog extends Curriculum {
  experiments: Entry[];
}

export interface Entry {
  name: string;
  title: Text;
  about: Text;
  narrated: boolean;
  isExercise: boolean;
  /** The lesson that offers this experiment as the value of a knob. */
  twinOf: string | null;
  /** The lesson whose full-size run this is. */
  lesson: string | null;
}

export interface ListedLesson extends Entry {
  group: Group;
  /** The lesson's position in the learning order, from 1. */
  number: number;
}

export const loadCatalog = once(async () => (await (await fetchSiteFile("experiments/index.json")).json()) as Catalog);

export function lessonsOf(catalog: Catalog): ListedLesson[] {
  return learningOrder(catalog).flatMap((name, index) => {
    const entry = catalog.experiments.find((entry) => entry.name === name);
    const group = catalog.groups.find(({ lessons }) => lessons.includes(name));
    return entry && group ? { ...entry, group, number: index + 1 } : [];
  });
}
