// How long the runner waits in real time. The simulator's waits cost nothing, so its run shows which ones are needed.

import type { Job } from "../../chapter/job.js";
import { BACKGROUND_QUIET_S, CONSUMER_QUIET_S, WAITS, type Waits } from "../../chapter/limits.js";

/** How long a block may work that was endless in the simulator. */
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
    // It may be waiting for something that the simulator's longer waits had left behind, such as a session's end.
    const isBehind = hasReceived && !job.hasReceived && !job.settled;
    const mayResume = isRebalancing || isBehind || nowUs < this.#nodeChangedUs + FAILOVER_S * 1e6;
    const { lacksOutput } = job;

    const isSurelyEndless = isEndless && simulated?.stop && !isBehind && !lacksOutput;
    const hasEndedInSimulator = simulated && !simulated.stop;
    return {
      quietS: mayResume ? WAITS.quietS : Math.min(longestPauseS + BACKGROUND_QUIET_S, WAITS.quietS),
      deliveryS: mayResume ? WAITS.deliveryS : DELIVERY_S,
      endlessS: isSurelyEndless ? ENDLESS_S : WAITS.endlessS,
      besideS: lacksOutput ? WAITS.besideS : ENDLESS_S,
      lastS: hasEndedInSimulator ? WAITS.lastS : CONSUMER_QUIET_S,
    };
  }
}
