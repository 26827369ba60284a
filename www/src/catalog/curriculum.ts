// The lessons of book/lessons.toml, and their order.

import type { Text } from "../engine/index.js";

export interface Curriculum {
  /** The lessons that a beginner takes first, in order. */
  route: string[];
  /** The recap that ends the route: a challenge, and a summary of each lesson by its name. */
  recap?: { challenge: string; summaries: Partial<Record<string, Text>> } | undefined;
  groups: Group[];
  /** The challenge that follows each lesson, by the lesson's name. */
  challenges: Partial<Record<string, string>>;
  /** The exercise that follows each lesson, by the lesson's name. */
  exercises: Partial<Record<string, string>>;
}

/** One topic of the lessons. */
export interface Group {
  title: Text;
  question: Text;
  picture: Picture;
  lessons: string[];
}

export function learningOrder({ route, groups }: Curriculum): string[] {
  return [...new Set([...route, ...groups.flatMap(({ lessons }) => lessons)])];
}

export function recapAfter({ route, recap }: Curriculum, lesson: string | undefined): Curriculum["recap"] {
  return lesson === route.at(-1) ? recap : undefined;
}

/** The exercises among `experiments`, in the curriculum's order. Those that follow no lesson are last. */
export function exercisesOf<Experiment extends { name: string; isExercise: boolean }>(
  { exercises }: Curriculum,
  experiments: Experiment[],
): Experiment[] {
  const all = experiments.filter(({ isExercise }) => isExercise);
  const listed = Object.values(exercises).flatMap((name) => all.filter((exercise) => exercise.name === name));
  return [...new Set([...listed, ...all])];
}

export interface Picture {
  cards: { name: Text; state?: "leads" | "down" | undefined; cells: Cell[] }[];
  caption: Text;
}

/** A cell of a topic's picture. scripts/lesson-groups.ts lists the possible marks. */
export interface Cell {
  text: string;
  mark?: string | undefined;
}
