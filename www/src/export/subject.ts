// What is exported: a copy of the reader's run, opened from its share link, and the steps that are shown of it.
//
// A lesson has narrated steps. For any other run, this file makes steps from its events. A mark is a change of state
// that an event has caused, such as an election, and has a caption. A knob is a setting that a reader can vary.

import { openSession, type LessonInfo, type MarkView, type Session, type TimelineInfo } from "../engine/index.js";
import { applyLink } from "../lab/link.js";
import { Run } from "../lab/run.js";
import { openScenario } from "../lab/scenario.js";
import type { Subject } from "../lab/shared-run.js";
import { type Source } from "../lab/source.js";
import { exportMessages } from "../messages/export.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { caption } from "../messages/mark-captions.js";
import { parseKnobs, parseSeed } from "../run/attributes.js";
import { isNotable } from "../run/notable.js";
import { type Link } from "../run/parse-link.js";
import type { Destination } from "../run/run-state.js";

/** The most steps of an export, which is as many as a lesson may have. */
const STEPS_MAX = 7;
/** The events that matter most in a run without narration: faults, elections and truncations. */
const DECISIVE = new Set<MarkView["kind"]>(["killed", "power-cut", "disk-lost", "became-leader", "truncated"]);

export interface Step {
  destination: Destination;
  us: number;
  /** The caption, in the markup of a narration. */
  text: string;
  question?: { text: string; choices: string[]; answer: string | undefined };
}

/** Opens a copy of the run, and computes it to its end, or in a playground to the link's position. */
export async function openRun({ source, link }: Subject, language: Language): Promise<Run> {
  const session = link.playground
    ? await liveSession(source, link, language)
    : await lessonSession(source, link, language);
  const run = new Run(session, {
    changed: () => undefined,
    failed(error) {
      throw error;
    },
  });
  await run.go({ us: Infinity });
  return run;
}

async function lessonSession(source: Source, link: Link, language: Language): Promise<Session> {
  const text = labMessages[language];
  const session = await openSession(source.load(), parseSeed(link.seed, text), parseKnobs(link.knobs, text));
  await applyLink(session, source.name, link);
  return session;
}

async function liveSession(source: Source, link: Link, language: Language): Promise<Session> {
  const { session } = await openScenario({ source, link, seed: "", knobs: "" }, language);
  const { destination } = link;
  session.runUntil(typeof destination === "object" && "us" in destination ? destination.us : 0);
  return session;
}

/** A lesson's steps. A run without narration has its notable events instead. Call it at the run's end. */
export function stepsOf(run: Run, language: Language): Step[] {
  const { steps, answer } = run.state.timeline;
  if (steps.length === 0) return eventSteps(run, language);

  return steps.map(({ us, text, question }, step) => {
    const choices = question?.choices.map((choice) => choice[language]) ?? [];
    const asked = question && {
      text: question.text[language],
      choices,
      answer: answer === undefined ? undefined : choices[answer],
    };
    return { destination: { step }, us, text: text[language], ...(asked && { question: asked }) };
  });
}

/** Each knob with its value, such as `acks: all`. */
export function choicesOf({ knobs }: LessonInfo, language: Language): string[] {
  return knobs.map(({ name, label, values, value }) => {
    const chosen = values.find((known) => known.value === value)?.label?.[language] ?? value;
    return labMessages[language].choice(label?.[language] ?? name, chosen);
  });
}

/** The caption of a position that is not a step. */
export function captionAt({ session, state }: Run, language: Language): string {
  return asMarkup(caption(session.latestMarks(), state.timeline, language));
}

/** Escapes plain text, so that it can be used as the markup of a narration. */
const asMarkup = (text: string): string => text.replace(/[\\*`]/g, "\\$&");

/**
 * Makes steps from the events of a run without narration: an opening just before the reader's first action, the most
 * important events from there on, and the end of the run.
 */
function eventSteps(run: Run, language: Language): Step[] {
  const { timeline, position } = run.state;
  const actionTimes = run.session.journal().map(({ us }) => us);
  // The run cannot be rewound to before `rewindFromUs`.
  const fromUs = Math.max(0, timeline.rewindFromUs, actionTimes[0] ?? 0);
  const beforeUs = fromUs - 1;
  const opening =
    fromUs > 0 ? [{ destination: { us: beforeUs }, us: beforeUs, text: exportMessages[language].before }] : [];

  const { marks } = run.session.sequence(fromUs, "foreground");
  const ranked = rankedMarks(marks, actionTimes, timeline);

  // The map removes repeated events, and keeps their ranking. One step is left for the end, and one for any opening.
  const timesByEvent = new Map(ranked.map(({ event, us }) => [event, us]));
  const chosen = [...timesByEvent].slice(0, STEPS_MAX - 1 - opening.length);
  chosen.sort(([firstEvent], [secondEvent]) => firstEvent - secondEvent);
  const steps = chosen.map(([event, us]) => {
    const eventMarks = marks.filter((mark) => mark.event === event);
    return { destination: { event }, us, text: asMarkup(caption(eventMarks, timeline, language)) };
  });

  const endText = position.atEnd ? labMessages[language].runEnds : captionAt(run, language);
  return [...opening, ...steps, { destination: { us: Infinity }, us: position.us, text: endText }];
}

/**
 * The marks that may become steps, most important first: the effects of the reader's actions, then the decisive marks,
 * and then others. A mark may be listed more than once.
 */
function rankedMarks(marks: MarkView[], actionTimes: number[], timeline: TimelineInfo): MarkView[] {
  const notable = marks.filter((mark) => isNotable(mark, timeline));
  // An action's effect is the first notable mark at or after it.
  const effects = actionTimes.flatMap((us) => notable.find((mark) => mark.us >= us) ?? []);
  const decisive = marks.filter(({ kind }) => DECISIVE.has(kind));
  const others = notable.length > 0 ? notable : marks;
  return [...spread(effects), ...spread(decisive), ...spread(others)];
}

/** Picks as many items as fit between the opening and the end. They are evenly spaced from the first to the last. */
function spread<T>(items: T[]): T[] {
  const count = STEPS_MAX - 2;
  if (items.length <= count) return items;
  return Array.from(
    { length: count },
    (_, index) => items[Math.round((index * (items.length - 1)) / (count - 1))] as T,
  );
}
