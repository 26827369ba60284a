// Where the reader is in a run, and where a move can lead.

import type { BranchInfo, LessonInfo, Position, SequenceView, Session, Shot, TimelineInfo } from "../engine/index.js";

/** `here` is where the engine stands after an action. */
export type Destination = "first" | "last" | "here" | { step: number } | { us: number } | { event: number };

/** Before the first event. `{ us: 0 }` is after all events of that instant. */
export const START = { event: 0 };

export interface StepShots {
  shots: Shot[];
}

export interface RunState {
  lesson: LessonInfo;
  timeline: TimelineInfo;
  position: Position;
  branches: BranchInfo[];
  /** The narration step at the position, from 0. */
  step: number | undefined;
  /** At a step: the scenes that lead to it. The last is its own. */
  shots?: Shot[] | undefined;
  /** At a step: the scenes of all steps. */
  storyboard?: StepShots[] | undefined;
  /** Without a session, at a step that opens on the Sequence tab: its recent frames and marks. */
  sequence?: SequenceView;
  /** Whether the reader is at the opening of an experiment without narration. */
  opening: boolean;
}

/** What is drawn, and the session behind it. Without a session, the reader has only changed knobs. */
export interface ShownRun {
  readonly session: Session | undefined;
  readonly state: RunState;
}

export interface OpenRun extends ShownRun {
  readonly session: Session;
}

/** Where the reader's position lies on another branch. */
export function counterpart({ lesson, position, step, opening }: RunState): Destination {
  if (position.atEnd || step === lesson.stepCount - 1) return "last";
  if (opening) return "first";
  return step === undefined ? { us: position.us } : { step };
}
