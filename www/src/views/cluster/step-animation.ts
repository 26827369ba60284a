// Plans the animation from one step of a lesson to the next, as a sequence of intervals.
//
// A step has a list of shots. A shot is a scene, with the wait and the rounds of messages that lead to it. A round is a
// set of messages that are drawn in flight together. Each wait and each round gets an interval, during which the
// previous shot's scene is still shown. Then the new scene gets an interval of rest. For the shots A, B and C:
//
//   scene A: B's wait, B's rounds    scene B: rest, C's wait, C's rounds    scene C stays after the animation

import type { Scene, Shot, ShotMessage, Tab, Wait } from "../../engine/index.js";

/** The lengths of the intervals, before they are scaled to the length of the step. */
const INTERVAL_MS = {
  round: 620,
  /** A round that has only background traffic, such as heartbeats. */
  backgroundRound: 240,
  /** A round in which a message is lost, delayed or unread, or has an error. */
  failedRound: 1300,
  /** A wait that a setting determines. Any other wait is `idle`. */
  wait: 1500,
  idle: 700,
  /** The rest after a round of messages. The rest after any other change is `otherChange`. */
  afterMessages: 260,
  otherChange: 560,
  /** The moment before a first change to which no wait or message leads. */
  leadIn: 250,
};
/** The intervals of a step are scaled so that their sum is within this range. */
const STEP_MS = { min: 2000, max: 5000 };
/** A step with few changes is not slowed down by more than this. */
const SLOWDOWN_MAX = 1.6;

/** A stretch of a step's animation that shows one shot: with one round of messages, with a wait, or at rest. */
export interface ShotInterval {
  shot: Shot;
  ms: number;
  /** The messages that are in flight. */
  messages?: ShotMessage[];
  wait?: Wait;
  /** In the rest after a round of messages, this is the interval of that round. Its description stays visible. */
  latest?: ShotInterval | undefined;
}

export const fails = ({ isLost, error }: ShotMessage): boolean => isLost || error !== undefined;

function roundMs(messages: ShotMessage[]): number {
  const hasProblem = messages.some((message) => fails(message) || message.isUnread || message.delayUs);
  if (hasProblem) return INTERVAL_MS.failedRound;
  return messages.every(({ isBackground }) => isBackground) ? INTERVAL_MS.backgroundRound : INTERVAL_MS.round;
}

/** The intervals that lead to a shot: its wait, and then its rounds of messages. They show the shot `before` it. */
function intervalsLeadingTo({ wait, rounds }: Shot, before: Shot): ShotInterval[] {
  const intervals: ShotInterval[] = [];
  if (wait) intervals.push({ shot: before, wait, ms: wait.setting ? INTERVAL_MS.wait : INTERVAL_MS.idle });
  for (const messages of rounds) intervals.push({ shot: before, messages, ms: roundMs(messages) });
  return intervals;
}

/**
 * A step's animation, which is empty if nothing changes. The last shot has no interval, because it stays afterwards.
 */
export function shotIntervalsOf(shots: Shot[]): ShotInterval[] {
  const intervals: ShotInterval[] = [];
  // The first shot is the scene from which the animation starts, so nothing leads to it.
  for (const [index, shot] of shots.entries()) {
    const before = shots[index - 1];
    if (!before) continue;

    const leading = intervalsLeadingTo(shot, before);
    // A first change without a visible cause is easy to miss, so the scene before it is shown for a moment.
    const isFirstChange = index === 1;
    if (isFirstChange && leading.length === 0) intervals.push({ shot: before, ms: INTERVAL_MS.leadIn });
    intervals.push(...leading);

    const isLastShot = index === shots.length - 1;
    if (!isLastShot) intervals.push(restAt(shot, leading));
  }
  return scaledToStep(intervals);
}

/** The interval in which a shot is shown at rest. `leading` are the intervals that have led to it. */
function restAt(shot: Shot, leading: ShotInterval[]): ShotInterval {
  const latest = leading.findLast(({ messages }) => messages);
  return { shot, latest, ms: latest ? INTERVAL_MS.afterMessages : INTERVAL_MS.otherChange };
}

/** Scales the intervals so that their sum is within `STEP_MS`, as far as `SLOWDOWN_MAX` allows. */
function scaledToStep(intervals: ShotInterval[]): ShotInterval[] {
  const naturalMs = intervals.reduce((sum, { ms }) => sum + ms, 0);
  const targetMs = Math.max(STEP_MS.min, Math.min(STEP_MS.max, naturalMs));
  const scale = Math.min(SLOWDOWN_MAX, targetMs / naturalMs);
  return intervals.map((interval) => ({ ...interval, ms: interval.ms * scale }));
}

/** For each animated tab other than Cluster, the part of a scene that the tab shows. */
const DRAWN: Partial<Record<Tab, (scene: Scene) => unknown>> = {
  output: ({ output }) => output,
  chart: ({ bars }) => bars,
  files: ({ partitions }) => partitions.map(({ replicas }) => replicas.map((log) => [log.logStart, log.logEnd])),
};

/**
 * The shots that a tab animates. Cluster animates all, and Sequence and Code none. The other tabs show no messages, so
 * they animate only the first shot, those with a wait, and those that change the tab's content or the counters.
 */
export function shotsFor(view: Tab, shots: Shot[]): Shot[] {
  if (view === "cluster") return shots;
  const drawnPart = DRAWN[view];
  if (!drawnPart) return [];

  // The totals are shown only if a lesson has no counters of its own.
  const contentOf = ({ scene }: Shot): string =>
    JSON.stringify([drawnPart(scene), scene.counters.length > 0 ? scene.counters : scene.totals]);
  const isAnimated = (shot: Shot, index: number): boolean => {
    const before = shots[index - 1];
    return !before || shot.wait !== undefined || contentOf(before) !== contentOf(shot);
  };
  return shots.filter(isAnimated).map((shot) => ({ ...shot, rounds: [] }));
}
