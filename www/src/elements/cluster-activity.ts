// Follows when something happens on the cluster of a page's code blocks. That decides whether a block gets a picture,
// and which parts of its timeline are idle. A "job" is one run of a block, and a "mark" is one event of the run.

import type { ChapterCluster } from "../chapter/cluster.js";
import type { Job } from "../chapter/job.js";
import { ShellJob } from "../chapter/shell-job.js";
import type { MarkView } from "../engine/index.js";
import { IDLE_US_MAX } from "./idle-time.js";

/** The requests that change what the picture shows, although the broker may make no mark for them. */
const CHANGING_APIS: ReadonlySet<string> = new Set([
  "AlterConfigs",
  "AlterPartitionReassignments",
  "AlterShareGroupOffsets",
  "CreatePartitions",
  "DeleteGroups",
  "DeleteRecords",
  "DeleteShareGroupOffsets",
  "DeleteTopics",
  "IncrementalAlterConfigs",
]);
/** The marks of a client that change its card. Others, such as an empty poll, repeat while it only waits. */
const CHANGING_CLIENT_MARKS: ReadonlySet<MarkView["kind"]> = new Set([
  "send-called",
  "waiting-for-metadata",
  "ok",
  "failed",
  "processed",
] as const);

export class ClusterActivity {
  /** The instants at which the cluster has changed, or a job has started or done some work, in ascending order. */
  instantsUs: number[] = [];
  readonly #cluster: ChapterCluster;
  /** The latest instant at which the cluster has changed. */
  #changedUs = -Infinity;
  /** The run's events have been read up to this instant. */
  #readUs: number;
  /** The jobs that were running at the previous update. One that has ended since has done its last work. */
  #jobs: Job[];

  constructor(cluster: ChapterCluster) {
    this.#cluster = cluster;
    this.#jobs = cluster.running;
    this.#readUs = Math.min(cluster.run.nowUs, ...this.#jobs.map(({ beginUs }) => beginUs));
  }

  /** Whether a picture of the job would show anything: its producer or consumer, or a change of the cluster. */
  isVisible(job: Job): boolean {
    const isProducing = job instanceof ShellJob && job.view.state === "producing";
    return isProducing || job.consumer !== undefined || job.hasReceived || this.#changedUs >= job.beginUs;
  }

  /** Reads what has happened since the previous call. Call this after each move of the run. */
  update(): void {
    const { run, running, isRewound } = this.#cluster;
    if (!run.isReadable || isRewound) return;
    if (run.nowUs < this.#readUs) this.#discardAfter(run.nowUs);

    const changesUs = this.#changesSince(this.#readUs);
    this.#changedUs = changesUs.reduce((latest, us) => Math.max(latest, us), this.#changedUs);

    const workUs = [...this.#jobs, ...running].map(({ progressUs }) => Math.min(progressUs, run.nowUs));
    for (const us of [...changesUs, ...workUs].sort((a, b) => a - b)) this.#add(us);

    this.#jobs = running;
    this.#readUs = run.nowUs;
  }

  /** Forgets a future that the reader has left, by a step back or by an action in the past. */
  #discardAfter(nowUs: number): void {
    this.instantsUs = this.instantsUs.filter((us) => us <= nowUs);
    if (this.#changedUs > nowUs) this.#changedUs = -Infinity;
    this.#readUs = nowUs;
  }

  #changesSince(fromUs: number): number[] {
    const { session, state } = this.#cluster.run;
    const { marks, frames } = session.sequence(fromUs, "foreground");

    const isChange = ({ lane, kind }: MarkView): boolean =>
      state.timeline.lanes[lane]?.kind !== "client" || CHANGING_CLIENT_MARKS.has(kind);
    const requests = frames.filter(({ api }) => CHANGING_APIS.has(api));
    return [...marks.filter(isChange).map(({ us }) => us), ...requests.map(({ sentUs }) => sentUs)];
  }

  #add(us: number): void {
    const { instantsUs } = this;
    if (us <= (instantsUs.at(-1) ?? -Infinity)) return;

    // An instant between two close ones makes no difference to the timeline. Dropping it keeps a busy run's list short.
    if (us - (instantsUs.at(-2) ?? -Infinity) <= IDLE_US_MAX) instantsUs.pop();
    instantsUs.push(us);
  }
}
