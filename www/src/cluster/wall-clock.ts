// The cluster's wall clock, which timestamps and retention use. Timers use the engine's elapsed time, which never
// jumps. The wall clock reads `startTime + elapsed`, so it jumps by a change of `startTime`.
//
// Two other clocks matter: the system's, and `Date.now()`, which a test's fake timers may replace. Until `listen()`,
// this clock ignores both. From then on, it keeps a fixed lead over the system's clock.

/** `Date.now()` is below this only under fake timers that were not given a date. They start at 0. */
const START_OF_1971 = 365 * 86_400_000;
/** A smaller difference between two clocks is drift, not a jump. */
export const CLOCK_TOLERANCE_MS = 1_000;

export class WallClock {
  /** This clock's reading at elapsed time 0, in milliseconds since the Unix epoch. It changes when the clock jumps. */
  startTime: number;

  readonly #systemTime: () => number;
  /** Whether `startTime` was left to its default. */
  readonly #followsDate: boolean;
  /** How far this clock is ahead of the system's clock, once it follows real time. */
  #lead: number;
  /** The part of the lead that `advance` has added. */
  #advanced = 0;

  /** Unlike `Date.now`, `systemTime` is not affected by fake timers. */
  constructor(startTime: number | undefined, systemTime: () => number) {
    this.startTime = startTime ?? (Date.now() < START_OF_1971 ? systemTime() : Date.now());
    this.#systemTime = systemTime;
    this.#followsDate = startTime === undefined;
    this.#lead = this.startTime - systemTime();
  }

  at(elapsed: number): number {
    return this.startTime + Math.floor(elapsed);
  }

  /**
   * Starts to follow the system's clock, for `listen()`. Real clients timestamp their records, so this clock jumps
   * forward by the real time that it has missed. It never jumps back.
   */
  startFollowing(elapsed: number): void {
    this.#lead = Math.max(this.#lead, this.at(elapsed) - this.#systemTime());
    this.startTime = this.#expected() - Math.floor(elapsed);
  }

  advance(ms: number): void {
    this.#lead += ms;
    this.#advanced += ms;
  }

  /** Follows a jump of the host's clock, such as after a laptop's sleep. Returns whether there was a jump. */
  follow(elapsed: number): boolean {
    const jump = this.#expected() - this.at(elapsed);
    const hasJumped = Math.abs(jump) > CLOCK_TOLERANCE_MS;
    if (hasJumped) this.startTime += jump;
    return hasJumped;
  }

  /**
   * How far this clock is ahead of a real client's timestamps, at most. A client in another process reads the system's
   * clock, and one in this process reads `Date.now()`, which may be fake.
   */
  leadOverClients(elapsed: number): number {
    return this.at(elapsed) - Math.min(this.#systemTime(), Date.now());
  }

  /**
   * The time that this clock should show. Brokers reject timestamps that are far ahead of their clock, so it follows
   * the later of the two clocks that a client may read.
   */
  #expected(): number {
    const bySystem = this.#systemTime() + this.#lead;
    return this.#followsDate ? Math.max(bySystem, Date.now() + this.#advanced) : bySystem;
  }
}
