// Computes the storyboards of a lesson, for the site's build and `steplog export`. lab/storyboards.ts has the format.

import { gzipSync } from "node:zlib";

import { Session } from "../../pkg/steplog.js";
import type { Knobs, Storyboard, StoryboardsHeader } from "../lab/storyboards.js";
import { pagesStartUs } from "../views/sequence/pages.js";

/** The content of a lesson's file of storyboards. The engine must be loaded. */
export function storyboardFile(compiled: Uint8Array, identity: Pick<StoryboardsHeader, "version" | "file">): Buffer {
  const made = knobChoices(compiled).map((knobs) => ({ knobs, storyboard: storyboardOf(compiled, knobs) }));

  const variants = made.filter(({ storyboard }) => storyboard.steps.length > 0);
  const header: StoryboardsHeader = {
    ...identity,
    hasShareConsumers: variants.some(({ storyboard }) =>
      storyboard.lesson.clients.some(({ kind }) => kind === "share-consumer"),
    ),
    variants: variants.map(({ knobs, storyboard }) => ({ knobs, seed: storyboard.lesson.seed })),
  };

  const lines = [header, ...variants.map(({ storyboard }) => storyboard)];
  return gzipSync(lines.map((line) => JSON.stringify(line)).join("\n"));
}

/** Every combination of knob values. The defaults come first. */
export function knobChoices(compiled: Uint8Array): Knobs[] {
  const session = new Session(compiled, undefined, {});
  const { knobs } = session.lesson();
  session.free();

  let choices: Knobs[] = [{}];
  for (const { name, values, default: defaultValue } of knobs) {
    const ordered = [defaultValue, ...values.map(({ value }) => value).filter((value) => value !== defaultValue)];
    choices = choices.flatMap((choice) => ordered.map((value) => ({ ...choice, [name]: value })));
  }
  return choices;
}

function storyboardOf(compiled: Uint8Array, knobs: Knobs): Storyboard {
  const session = new Session(compiled, undefined, knobs);
  try {
    session.work(Infinity);
    const lesson = session.lesson();
    const timeline = session.timeline();
    const steps = timeline.steps.map(({ view = lesson.view, us }, step) => ({
      shots: session.shots(step),
      position: session.position(),
      ...(view === "sequence" && {
        sequence: session.sequence(pagesStartUs(session.beats("foreground"), us, 1), "foreground"),
      }),
    }));

    const clients = steps.at(-1)?.shots.at(-1)?.scene.clients ?? [];
    const programs = clients.filter(({ processed }) => processed).map(({ name }) => [name, session.code(name).program]);
    return {
      lesson,
      timeline,
      outcome: session.branches()[0]?.outcome,
      programs: Object.fromEntries(programs) as Storyboard["programs"],
      steps,
    };
  } finally {
    session.free();
  }
}
