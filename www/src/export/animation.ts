// Records a run as the pictures of an animation. Each step plays as it does in the lab, followed by a pause to read
// its caption.
//
// - A shot interval is a stretch of a step's animation, during which messages travel, a wait passes, or nothing moves.
// - A take is one still picture, with the marks (shapes and labels) that move on it in each of its frames. Each shot
//   interval and each pause is one take.
//
// `planOf` lists the takes. `record` then shows each twice: once to measure it, and once to capture it.

import type { Destination } from "../run/run-state.js";
import type { ShotInterval } from "../views/cluster/step-animation.js";
import type { Captioning, StepFigure } from "./figure.js";
import type { Mark, Picture } from "./picture.js";
import type { Step } from "./subject.js";

const FRAME_MS = 80;
/** A wait needs fewer frames, because only its bar moves. */
const WAIT_FRAME_MS = 250;
/** WeChat refuses a GIF of more than 300 frames. */
const MOTION_FRAMES_MAX = 180;
/** The pictures that are shown between two steps of a run without narration. */
const BETWEEN = { count: 4, ms: 250 };
/** How long a caption is shown: `base` plus a time per character, and at least `min`. The last step gets `end` more. */
const READING_MS = { base: 1200, perCharacter: 35, perChineseCharacter: 110, min: 2000, end: 2000 };

/** One picture, and what moves on it in each of its frames. */
export interface Take {
  picture: Picture;
  motion: Mark[][];
  ms: number;
}

/** A take that has yet to be captured. */
interface PlannedTake {
  destination: Destination;
  captioning: Captioning;
  shotInterval?: ShotInterval;
  ms: number;
}

export async function record(
  figure: StepFigure,
  steps: Step[],
  progressed: (fraction: number) => void,
): Promise<Take[]> {
  const plan = await planOf(figure, steps);

  const show = async ({ destination, captioning, shotInterval }: PlannedTake): Promise<void> => {
    await figure.player.run.go(destination);
    figure.player.playback.hold(shotInterval);
    await figure.show(captioning);
  };

  // A first pass finds the greatest height of each part, so that all frames have one size.
  for (const take of plan) {
    await show(take);
    figure.keepHeights();
  }

  // A long animation gets longer frames, so that their number stays limited.
  const motionMs = plan.reduce((sum, { shotInterval }) => sum + (shotInterval?.messages ? shotInterval.ms : 0), 0);
  const frameMs = Math.max(FRAME_MS, motionMs / MOTION_FRAMES_MAX);

  const takes: Take[] = [];
  for (const take of plan) {
    await show(take);
    const { ms } = take;
    const count = frameCount(take, frameMs);
    // Each frame shows the middle of its share of the take.
    const fractions = Array.from({ length: count }, (_, frame) => (frame + 0.5) / count);
    takes.push({ picture: figure.picture(), motion: figure.motion(fractions), ms });
    progressed(takes.length / plan.length);
  }
  return takes;
}

/** How many frames a picture takes. `frameMs` is the length of a frame in which messages move. */
function frameCount({ shotInterval, ms }: PlannedTake, frameMs: number): number {
  if (shotInterval?.messages) return Math.max(1, Math.round(ms / frameMs));
  if (shotInterval?.wait) return Math.max(1, Math.round(ms / WAIT_FRAME_MS));
  return 1;
}

async function planOf({ player }: StepFigure, steps: Step[]): Promise<PlannedTake[]> {
  const plan: PlannedTake[] = [];
  for (const [index, step] of steps.entries()) {
    const { destination } = step;
    await player.run.go(destination);
    const captioning = { hasTitle: true, step, number: `${index + 1}/${steps.length}` };

    // A run without narration has no animation, so a few still pictures lead from one step to the next.
    const previousStep = steps[index - 1];
    const previousTake = plan.at(-1);
    const isNarrated = player.step !== undefined;
    if (previousStep && previousTake && !isNarrated) plan.push(...between(previousStep, step, previousTake.captioning));

    // The first step is not animated, because a preview of the GIF shows only its first frame.
    const shotIntervals = index > 0 ? player.shotIntervals() : [];
    plan.push(...shotIntervals.map((shotInterval) => ({ destination, captioning, shotInterval, ms: shotInterval.ms })));

    const endMs = index === steps.length - 1 ? READING_MS.end : 0;
    plan.push({ destination, captioning, ms: Math.max(READING_MS.min, readingMs(step)) + endMs });
  }
  return plan;
}

/** Still pictures at even intervals between two steps. There are none if the steps are only microseconds apart. */
function between(from: Step, to: Step, captioning: Captioning): PlannedTake[] {
  const span = (to.us - from.us) / (BETWEEN.count + 1);
  return Array.from({ length: span < 1 ? 0 : BETWEEN.count }, (_, index) => ({
    destination: { us: Math.floor(from.us + (index + 1) * span) },
    captioning,
    ms: BETWEEN.ms,
  }));
}

function readingMs({ text, question }: Step): number {
  const all = text + (question?.text ?? "");
  const chinese = all.match(/\p{sc=Han}/gu)?.length ?? 0;
  return READING_MS.base + (all.length - chinese) * READING_MS.perCharacter + chinese * READING_MS.perChineseCharacter;
}
