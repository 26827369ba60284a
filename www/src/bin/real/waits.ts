// How long the runner waits for a block of `steplog check --real`. Long waits cost nothing in the simulator, but here
// they take real time. So the chapter is simulated first, and a wait is shortened where that run shows it to be safe.

import type { Job } from "../../chapter/job.js";
import { BACKGROUND_QUIET_S, CONSUMER_QUIET_S, WAITS, type Waits } from "../../chapter/limits.js";

/** How long a block may keep working, if it never ended in the simulator. */
const ENDLESS_S = 10;
/** How long a consumer of a stable group needs to get a record that has been written. */
const DELIVERY_S = 2;
/** How long a failover may take. That is longer than a killed broker's session, and than a container's start. */
const FAILOVER_S = 16;

/** The waits for the blocks of one cluster. */
export class RealWaits {
  /** When a group of each job was last seen in a rebalance. */
  readonly #rebalancedUs = new Map<Job, number>();
  #nodeChangedUs = -Infinity;

  onNodeChange(us: number): void {
    this.#nodeChangedUs = us;
  }

  of(job: Job, simulated: Job | undefined): Waits {
    const { session, nowUs, isReadable } = job.run;
    if (isReadable && [...job.groups].some((group) => session.isRealGroupRebalancing(group)))
      this.#rebalancedUs.set(job, nowUs);

    const isRebalancing = nowUs < (this.#rebalancedUs.get(job) ?? -Infinity) + DELIVERY_S * 1e6;
    const { longestPauseS = 0, isEndless = false, hasReceived = false } = simulated?.settled ?? {};
    // The consumer got records in the simulator, but has none yet here. It may be waiting for something that had
    // already happened during the simulator's longer waits, such as the expiry of an earlier member's session.
    const isBehind = hasReceived && !job.hasReceived && !job.settled;
    const mayBeFailingOver = nowUs < this.#nodeChangedUs + FAILOVER_S * 1e6;
    // In these cases a quiet consumer may still get records, so it needs the full waits.
    const mayResume = isRebalancing || isBehind || mayBeFailingOver;
    const { lacksOutput } = job;

    const isSurelyEndless = isEndless && simulated?.stop && !isBehind && !lacksOutput;
    const hasEndedInSimulator = simulated && !simulated.stop;
    return {
      quietS: mayResume ? WAITS.quietS : Math.min(longestPauseS + BACKGROUND_QUIET_S, WAITS.quietS),
      backgroundMinS: mayResume ? WAITS.backgroundMinS : DELIVERY_S,
      endlessS: isSurelyEndless ? ENDLESS_S : WAITS.endlessS,
      backgroundMaxS: lacksOutput ? WAITS.backgroundMaxS : ENDLESS_S,
      finishS: hasEndedInSimulator ? WAITS.finishS : CONSUMER_QUIET_S,
    };
  }
}
