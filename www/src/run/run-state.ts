// Where the reader is in a run, and where a move can lead.

import type { BranchInfo, LessonInfo, Position, SequenceView, Session, Shot, TimelineInfo } from "../engine/index.js";

/** The target of a move. "here" is the session's current position, such as after an action. */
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
  /** The scenes that lead to the step, if the reader is at one. The last is the step's own. */
  shots?: Shot[] | undefined;
  /** The scenes of all steps, if the reader is at one. */
  storyboard?: StepShots[] | undefined;
  /** The recent frames and marks of a step that opens on the Sequence tab, while there is no session. */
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

/** The destination that corresponds to the reader's position after a switch to another branch. */
export function counterpart({ lesson, position, step, opening }: RunState): Destination {
  if (position.atEnd || step === lesson.stepCount - 1) return "last";
  if (opening) return "first";
  return step === undefined ? { us: position.us } : { step };
}

export const currentBranch = (branches: BranchInfo[]): BranchInfo | undefined =>
  branches.find(({ current }) => current);
