// Reads book/lessons.toml: the route, and the topics of the landing page, each with its question, picture and lessons.
import { z } from "zod";

import { didYouMean } from "../src/bin/command.js";
import type { Entry } from "../src/catalog/catalog.js";
import type { Curriculum } from "../src/catalog/curriculum.js";
import { bilingual, inContext, parseToml } from "./toml-file.js";

/** The marks that a cell of a topic's picture can have. src/site/topic-picture.ts has a style for each. */
const MARKS = [
  ...["pending", "missing", "selected", "lost", "duplicate"],
  ...["aborted", "commit-marker", "abort-marker", "high-watermark"],
];

function splitCell(cell: string): { text: string; mark?: string | undefined } {
  const [text = "", mark] = cell.split(":");
  return { text, mark };
}

const cells = z
  .string()
  .transform((cells) => cells.split(" ").map(splitCell))
  .pipe(z.array(z.object({ text: z.string(), mark: z.enum(MARKS).optional() })));

const name = z.union([bilingual, z.string().transform((name) => ({ en: name, zh: name }))]);

const picture = z.strictObject({
  cards: z.array(z.strictObject({ name, state: z.enum(["leads", "down"]).optional(), cells })),
  caption: bilingual,
});

const file = z.strictObject({
  route: z.array(z.string()).default([]),
  recap: z.strictObject({ challenge: z.string(), summaries: z.record(z.string(), bilingual) }).optional(),
  challenges: z.record(z.string(), z.string()).default({}),
  exercises: z.record(z.string(), z.string()).default({}),
  group: z.array(z.strictObject({ title: bilingual, question: bilingual, picture, lessons: z.array(z.string()) })),
});

export function readCurriculum(text: string, experiments: Entry[]): Curriculum {
  const { route, recap, challenges, exercises, group: groups } = parseToml(text, file);

  const listed = checkGroups(groups, experiments);
  for (const name of [...route, ...Object.keys({ ...challenges, ...exercises })])
    if (!listed.includes(name)) throw new Error(`no group has the lesson \`${name}\`${didYouMean(name, listed)}`);

  const known = experiments.map(({ name }) => name);
  const checkExists = (kind: string, name: string): void => {
    if (!known.includes(name)) throw new Error(`there is no ${kind} \`${name}\`${didYouMean(name, known)}`);
  };
  for (const name of Object.values(challenges)) checkExists("challenge", name);
  for (const name of Object.values(exercises)) checkExists("exercise", name);

  if (recap) {
    checkExists("challenge", recap.challenge);
    if (Object.keys(recap.summaries).join() !== route.join())
      throw new Error(`[recap.summaries] must have the route's lessons, in order: ${route.join(", ")}`);
  }
  return { route, recap, groups, challenges, exercises };
}

/** Checks that the groups list only lessons that exist, and each of them once. Returns the names of those lessons. */
function checkGroups(groups: Curriculum["groups"], experiments: Entry[]): string[] {
  const known = experiments.map(({ name }) => name);
  const listed: string[] = [];
  for (const { title, lessons } of groups)
    inContext(`the group "${title.en}"`, () => {
      if (lessons.length === 0) throw new Error("it has no lessons: add one, or remove the group");
      for (const name of lessons) {
        const entry = experiments.find((entry) => entry.name === name);
        if (!entry) throw new Error(`there is no experiment \`${name}\` that runs in a page${didYouMean(name, known)}`);
        if (entry.twinOf) throw new Error(`\`${name}\` is a twin: list its lesson \`${entry.twinOf}\` instead`);
        if (listed.includes(name)) throw new Error(`\`${name}\` is listed twice: remove one`);
        listed.push(name);
      }
    });
  return listed;
}
