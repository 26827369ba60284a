// Controls how fast time passes on a cluster that runs a page's code blocks. Time runs at the reader's speed, faster
// while a block only waits, and not at all while no block is running. A "job" is one run of a block.

import type { ChapterCluster } from "../chapter/cluster.js";
import type { Job } from "../chapter/job.js";
import { ProgramJob } from "../chapter/program-job.js";
import { JavaPrograms } from "../playground/java-programs.js";
import type { Watcher } from "../run/live-run.js";
import { ClusterActivity } from "./cluster-activity.js";
import type { ScenarioOffers } from "./page-labs.js";

/** A job that only waits for time to pass is fast-forwarded once it has been quiet for this many seconds. */
const QUIET_S = 1.5;
/** Fast-forwarding ends after this long, which is longer than any default timeout that a job could wait for. */
const QUIET_S_MAX = 310;
/** The speed while fast-forwarding, as a multiple of real time. */
const QUIET_SPEED = 20;
/**
 * A new consumer that has no record after `min` seconds is waiting for its group's first rebalance, which takes 3 s, or
 * for its next heartbeat, which takes 5 s. It is fast-forwarded until it is `max` seconds old.
 */
const JOINING_S = { min: 0.1, max: 6 };

const isOnlyWaiting = ({ waitsForTime, quietS }: Job): boolean =>
  waitsForTime && quietS > QUIET_S && quietS < QUIET_S_MAX;

export class PacedCluster implements Watcher {
  readonly cluster: ChapterCluster;
  readonly java: JavaPrograms;
  readonly activity: ClusterActivity;
  readonly offers: ScenarioOffers | undefined;
  readonly #draw: () => void;
  /** The reader's own speed, which is restored after fast-forwarding. Undefined at other times. */
  #speed: number | undefined;

  constructor(cluster: ChapterCluster, offers: ScenarioOffers | undefined, draw: () => void) {
    this.cluster = cluster;
    this.offers = offers;
    this.#draw = draw;
    this.java = new JavaPrograms(cluster.run, () => cluster.run.redraw(), {
      rerunsDeclared: cluster.kind === "scenario",
    });
    this.activity = new ClusterActivity(cluster);
    cluster.run.watchers.add(this);
  }

  isRunning(): boolean {
    return this.cluster.running.length > 0;
  }

  changed(): void {
    this.cluster.observe();
    this.activity.update();
    this.#draw();
    // This is called from inside a move of the run. The jobs may apply actions, so they wait until it has returned.
    queueMicrotask(() => void this.#proceed());
  }

  /**
   * Whether the latest job is a new consumer that waits to join its group, and may be fast-forwarded. It may not if the
   * reader is following something else on the cluster, or if it has nothing to read and is offered sample records.
   */
  #awaitsFirstRecord(): boolean {
    const job = this.cluster.running.at(-1);
    if (!job?.consumer || job.hasReceived) return false;
    if (job.quietS < JOINING_S.min || job.ageS > JOINING_S.max) return false;

    const hasNothingToRead = job instanceof ProgramJob && Boolean(this.java.process(job.name)?.waitingConsumers.length);
    return !hasNothingToRead && !this.cluster.mayBeWatched;
  }

  /** Lets the jobs take their next steps, and then sets the speed. */
  async #proceed(): Promise<void> {
    const { cluster } = this;
    const { run } = cluster;
    if (await cluster.proceed()) this.#draw();

    if (cluster.running.some(isOnlyWaiting) || this.#awaitsFirstRecord()) {
      this.#speed ??= run.speed;
      run.speed = QUIET_SPEED;
    } else {
      run.speed = this.#speed ?? run.speed;
      this.#speed = undefined;
    }

    // Time stops when nothing is running. A playground on the screen decides that for itself.
    if (cluster.kind !== "shown" && !run.isWatched) run.pause();
  }
}
