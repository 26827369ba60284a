// Follows a block's run, and keeps what its closing sentences are written from. The cluster goes on to run other
// blocks, so the facts are kept as they were when this one ended. A "job" is one run of a block.

import type { ClientView, JournalEntry, TopicSummary } from "../engine/index.js";
import { SAMPLES_PROGRAM, withToolLabels } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { RunEvents } from "../run/closing/events.js";
import type { ClusterState, RunFacts, Sentence } from "../run/closing/facts.js";
import { closingSentences } from "../run/closing/sentences.js";
import type { Watcher } from "../run/live-run.js";
import { withIsolations } from "../run/notable.js";
import { textOf } from "./blocks.js";
import type { ChapterCluster } from "./cluster.js";
import type { Job } from "./job.js";
import { ProgramJob } from "./program-job.js";
import { ShellJob } from "./shell-job.js";

/** A job that keeps running has settled once it has been quiet for this long, or else has reached this age. */
const SETTLED = { quietS: 1, ageS: 5 };
/** The facts of a job that keeps running are read again after this much virtual time. */
const REFRESH_US = 500_000;
/** How many records are read from each list on a client's card. They show from which topics it has received. */
const CHIPS = 32;

export class JobClosing implements Watcher {
  readonly #cluster: ChapterCluster;
  readonly #job: Job;
  readonly #before: ClusterState;
  /** How many entries the journal had once the job had started. */
  readonly #earlierActions: number;
  #events: RunEvents;
  #isIncomplete = false;
  /** The topics as they were before anything but the job could change them. */
  #topics: TopicSummary[];
  /** Undefined until the job has ended or settled. */
  #facts: RunFacts | undefined;

  /** Create it as soon as the job has started. */
  constructor(cluster: ChapterCluster, job: Job) {
    const { session, controls, journal } = cluster.run;
    this.#cluster = cluster;
    this.#job = job;
    this.#events = new RunEvents(job.beginUs);
    this.#topics = controls.topics;
    this.#earlierActions = journal.length;
    this.#before = { scene: session.scene({ columns: 1, chips: 1, withoutCells: true }), topics: controls.topics };
    cluster.run.watchers.add(this);
  }

  /** It only observes, and never keeps time running. */
  isRunning(): boolean {
    return false;
  }

  changed(): void {
    const job = this.#job;
    const { run, isRewound } = this.#cluster;
    if (!this.#cluster.has(job)) run.watchers.delete(this);

    const isFinal = this.#facts?.block?.hasEnded && !job.isRunning;
    if (isFinal || isRewound || !run.isReadable) return;

    this.#follow();

    const facts = this.#facts;
    const hasSettled = job.quietS >= SETTLED.quietS || job.ageS >= SETTLED.ageS;
    const isDue = facts ? Math.abs(run.nowUs - facts.nowUs) >= REFRESH_US || facts.block?.hasEnded : hasSettled;
    if (isDue || !job.isRunning) this.#facts = this.#readFacts();
  }

  /** The sentences, once the job has ended or settled. They stay the same while the reader looks at the past. */
  sentences(language: Language): Sentence[] {
    // A block of commands ends between two moves of the run, of which no watcher is told.
    if (!this.#job.isRunning) this.changed();
    return this.#facts ? closingSentences(this.#facts, language) : [];
  }

  #follow(): void {
    const { session, nowUs, state, controls, journal } = this.#cluster.run;
    // The reader has gone back, and has given the run another future.
    if (nowUs < this.#events.toUs) this.#events = new RunEvents(this.#job.beginUs);

    const events = this.#events;
    this.#isIncomplete ||= events.toUs < state.timeline.rewindFromUs;
    // The requests of an admin client count as background traffic.
    const hidesBackgroundTraffic = false;
    events.add(withIsolations(session.sequence(events.toUs, hidesBackgroundTraffic), state.timeline, controls));

    const isAlone = !journal.slice(this.#earlierActions).some((entry) => this.#mayChangeTopics(entry));
    if (isAlone) this.#topics = controls.topics;
  }

  /** Whether an action that is not the job's own can create a topic, as another block or a supply of samples can. */
  #mayChangeTopics({ action }: JournalEntry): boolean {
    if (action.kind === "console") return !(this.#job instanceof ShellJob && this.#job.terminal === action.terminal);
    return ["run-java", "create-topic", "add-partitions"].includes(action.kind);
  }

  /** Whether the job has created the client with this name. A scenario has all clients of its lab. */
  #isOwn(name: string): boolean {
    const job = this.#job;
    if (job instanceof ProgramJob && job.isScenario) return name !== SAMPLES_PROGRAM;

    const owner = job instanceof ShellJob ? `terminal-${job.terminal}` : (job as ProgramJob).name;
    return name === owner || name.startsWith(`${owner}/`);
  }

  /** Whether the block's picture has this card. Console tools are numbered among the cards that it has. */
  #isDrawn({ name, assignment }: ClientView): boolean {
    const text = textOf(this.#job.block);
    return this.#isOwn(name) || assignment.length === 0 || assignment.some(({ topic }) => text.includes(topic));
  }

  #readFacts(): RunFacts {
    const job = this.#job;
    const { session, state, nowUs } = this.#cluster.run;
    const whole = session.scene({ columns: 1, chips: CHIPS, withoutCells: true, toolsSinceUs: job.beginUs });
    const scene = { ...whole, clients: whole.clients.filter((card) => this.#isDrawn(card)) };
    const timeline = withToolLabels(state.timeline, scene.clients);

    return {
      events: this.#events.events,
      responses: this.#events.responses,
      isIncomplete: this.#isIncomplete,
      timeline,
      before: this.#before,
      now: { scene, topics: this.#topics },
      nowUs,
      block: {
        lanes: timeline.lanes.flatMap(({ name }, lane) => (this.#isOwn(name) ? lane : [])),
        hasEnded: !job.isRunning,
        receivedByTools: job.outcome.commands?.flatMap(({ received }) => received ?? []) ?? [],
      },
    };
  }
}
