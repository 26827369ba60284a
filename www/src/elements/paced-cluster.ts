// Paces one of the runner's clusters by the display.

import type { ChapterCluster } from "../chapter/cluster.js";
import type { Job } from "../chapter/job.js";
import { ProgramJob } from "../chapter/program-job.js";
import { JavaPrograms } from "../playground/java-programs.js";
import type { Watcher } from "../run/live-run.js";
import type { ScenarioOffers } from "./page-labs.js";

/** Time runs faster once a block that only waits for it has been quiet for this long. */
const QUIET_S = 1.5;
/** Longer than any timeout that it would wait for by default. */
const QUIET_S_MAX = 310;
const QUIET_SPEED = 20;
/** A consumer that has no record after `min` is waiting for a heartbeat of its group, which takes 5 s. */
const JOINING_S = { min: 0.3, max: 6 };

const isSkipped = ({ waitsForTime, quietS }: Job): boolean => waitsForTime && quietS > QUIET_S && quietS < QUIET_S_MAX;

export class PacedCluster implements Watcher {
  readonly cluster: ChapterCluster;
  readonly java: JavaPrograms;
  readonly offers: ScenarioOffers | undefined;
  readonly #draw: () => void;
  /** The speed that the reader has chosen, while time runs faster. */
  #speed: number | undefined;

  constructor(cluster: ChapterCluster, offers: ScenarioOffers | undefined, draw: () => void) {
    this.cluster = cluster;
    this.offers = offers;
    this.#draw = draw;
    this.java = new JavaPrograms(cluster.run, () => cluster.run.redraw(), cluster.kind === "scenario");
    cluster.run.watchers.add(this);
  }

  isRunning(): boolean {
    return this.cluster.running.length > 0;
  }

  changed(): void {
    this.cluster.observe();
    this.#draw();
    // The jobs must not act within the run's own move.
    queueMicrotask(() => void this.#proceed());
  }

  /**
   * Whether time may run faster for a new consumer.
   * It may not if the reader follows something else, or is offered samples.
   */
  #awaitsFirstRecord(): boolean {
    const job = this.cluster.running.at(-1);
    if (!job?.consumer || job.hasReceived || job.quietS < JOINING_S.min || job.ageS > JOINING_S.max) return false;

    const isStarved = job instanceof ProgramJob && Boolean(this.java.process(job.name)?.waitingConsumers.length);
    return !isStarved && !this.cluster.isFollowed;
  }

  async #proceed(): Promise<void> {
    const { cluster } = this;
    const { run } = cluster;
    if (await cluster.proceed()) this.#draw();

    if (cluster.running.some(isSkipped) || this.#awaitsFirstRecord()) {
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
