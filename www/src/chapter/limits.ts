// How long the runner waits, in seconds of virtual time, and how much may run at once. docs/reference/lab-limits.md
// lists them.

/** A consumer is at rest after this. It is longer than a group takes to remove a member that has not left. */
export const CONSUMER_QUIET_S = 50;
/** A consumer beside later blocks is at rest after this. It is longer than the interval of automatic commits. */
export const BACKGROUND_QUIET_S = 6;
/** A block that is still at work after this counts as endless. It is longer than a record may take to be delivered. */
export const ENDLESS_S = 150;
/** Any other block may do nothing for this long. It is longer than `max.poll.interval.ms`. */
export const STUCK_S = 360;
/** A lab's scenario may run for this long, as a lesson may. */
export const SCENARIO_S = 600;

/** The waits for one block that a run in real time may shorten. */
export const WAITS = {
  quietS: CONSUMER_QUIET_S,
  endlessS: ENDLESS_S,
  /** After each later block, a consumer gets at least this long to receive records. */
  deliveryS: BACKGROUND_QUIET_S,
  /** After each later block, a consumer gets at most this long. */
  besideS: ENDLESS_S,
  /** A block gets this long at the chapter's end for what it has yet to do. */
  lastS: STUCK_S,
};

export type Waits = typeof WAITS;

/** A listing that sends in a loop such as `while (true)` gets Ctrl-C after this many sends. */
export const ENDLESS_LOOP_SENDS_MAX = 3_000;
/** It may make this many while none has succeeded, so that later blocks find records. The engine holds 50,000. */
export const UNACKNOWLEDGED_SENDS_MAX = 30_000;
/** The limit of sends for any other listing, and for a lab's client. */
export const SENDS_MAX = 200_000;

/** The terminals for blocks. Terminal 0 is the reader's. */
export const TERMINALS = [1, 2, 3, 4, 5, 6, 7];
export const PROGRAMS_MAX = 7;
