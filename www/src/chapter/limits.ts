// How long the runner waits for a block, and how much may run at once. All times are seconds of virtual time.
// docs/reference/lab-limits.md lists these limits.
//
// A block is quiet while it prints, sends and receives nothing. A background consumer is a consumer that is still
// running when later blocks start.

/**
 * The runner goes on to the next block once a consumer has been quiet for this long.
 * It is longer than the session timeout, after which a group removes a member that did not leave.
 */
export const CONSUMER_QUIET_S = 50;
/** A background consumer has caught up once it has been quiet for this long. It exceeds the auto-commit interval. */
export const BACKGROUND_QUIET_S = 6;
/** A block that has worked for this long counts as endless. It is longer than the delivery of a record may take. */
export const ENDLESS_S = 150;
/** A block that is not a consumer is stuck once it has been quiet for this long. It exceeds `max.poll.interval.ms`. */
export const STUCK_S = 360;
/** A lab's scenario may run for this long, as a lesson may. */
export const SCENARIO_S = 600;

/** How long the runner waits for one block. `steplog check --real` shortens these times where it can. */
export interface Waits {
  /** How long a consumer must be quiet before the next block starts. */
  quietS: number;
  /** How long a block must work to count as endless. */
  endlessS: number;
  /** After each later block, a background consumer gets at least this long to receive that block's records. */
  backgroundMinS: number;
  /** After each later block, a background consumer gets at most this long. */
  backgroundMaxS: number;
  /** How long a block that is still running at the end of the chapter gets to finish. */
  finishS: number;
}

/** The waits in the simulator. */
export const WAITS: Waits = {
  quietS: CONSUMER_QUIET_S,
  endlessS: ENDLESS_S,
  backgroundMinS: BACKGROUND_QUIET_S,
  backgroundMaxS: ENDLESS_S,
  finishS: STUCK_S,
};

/** A listing that sends in a loop such as `while (true)` gets Ctrl-C after this many sends. */
export const ENDLESS_LOOP_SENDS_MAX = 3_000;
/**
 * Until its first send has been acknowledged, a listing with an endless loop may make this many sends instead, so that
 * later blocks find some records. The engine can hold 50,000 unacknowledged sends.
 */
export const UNACKNOWLEDGED_SENDS_MAX = 30_000;
/** A listing without an endless loop, or a lab's client, gets Ctrl-C after this many sends. */
export const SENDS_MAX = 200_000;

/** The terminals for blocks. Terminal 0 is the reader's. */
export const TERMINALS = [1, 2, 3, 4, 5, 6, 7];
/** How many listings may run on one cluster at once. */
export const PROGRAMS_MAX = 7;
