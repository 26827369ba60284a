// Follows a block's run, and keeps what its closing sentences are written from. The cluster goes on to run other
// blocks, so the facts are kept as they were when this one ended. A "job" is one run of a block.

import { Memo } from "../basics/memo.js";
import type { ActionView, TopicSummary } from "../engine/index.js";
import { withToolLabels } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { RunEvents } from "../run/closing/events.js";
import { WHOLE_SCENE, type ClusterState, type RunFacts, type Sentence } from "../run/closing/facts.js";
import { closingSentences } from "../run/closing/sentences.js";
import type { Watcher } from "../run/live-run.js";
import type { ChapterCluster } from "./cluster.js";
import type { Job } from "./job.js";
import type { CommandOutcome } from "./outcome.js";
import { ShellJob } from "./shell-job.js";
import { BlockSubject } from "./subject.js";

/** A job that keeps running has settled once it has been quiet for this long, or else has reached this age. */
const SETTLED = { quietS: 1, ageS: 5 };
/** The facts of a job that keeps running are read again after this much virtual time. */
const REFRESH_US = 500_000;

export class JobClosing implements Watcher {
  readonly #cluster: ChapterCluster;
  readonly #job: Job;
  readonly #before: ClusterState;
  /** How many entries the journal had once the job had started. */
  readonly #earlierActions: number;
  #events: RunEvents;
  /** The topics as they were before anything but the job could change them. */
  #topics: TopicSummary[];
  /** Undefined until the job has ended or settled. */
  #facts: RunFacts | undefined;
  readonly #sentences = new Memo<Sentence[]>();

  /** Create it as soon as the job has started. */
  constructor(cluster: ChapterCluster, job: Job) {
    const { session, controls, journal } = cluster.run;
    this.#cluster = cluster;
    this.#job = job;
    this.#events = new RunEvents(job.beginUs);
    this.#topics = controls.topics;
    this.#earlierActions = journal.length;
    this.#before = { scene: session.scene(WHOLE_SCENE), topics: controls.topics };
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

    // The present is before the job's end if the reader has gone back, and has acted there.
    const facts = this.#facts;
    const isFinal = facts?.block?.hasEnded && !job.isRunning && run.nowUs >= facts.nowUs;
    if (isFinal || isRewound || !run.isReadable) return;

    this.#follow();

    const hasSettled = job.quietS >= SETTLED.quietS || job.ageS >= SETTLED.ageS;
    const isDue = facts ? Math.abs(run.nowUs - facts.nowUs) >= REFRESH_US || facts.block?.hasEnded : hasSettled;
    if (isDue || !job.isRunning) this.#facts = this.#readFacts();
  }

  /** The sentences, once the job has ended or settled. They stay the same while the reader looks at the past. */
  sentences(language: Language): Sentence[] {
    // A block of commands ends between two moves of the run, of which no watcher is told.
    if (!this.#job.isRunning) this.changed();

    const facts = this.#facts;
    return facts ? this.#sentences.of([facts, language], () => closingSentences(facts, language)) : [];
  }

  /** Brings the events to the run's position. */
  #follow(): void {
    const { run } = this.#cluster;
    const { controls, journal } = run;
    const isAlone = !journal.slice(this.#earlierActions).some((entry) => this.#mayChangeTopics(entry));
    if (isAlone) this.#topics = controls.topics;

    // The requests of an admin client count as background traffic.
    this.#events = this.#events.follow(run, "all");
  }

  /** Whether an action that is not the job's own can create a topic, as another block or a supply of samples can. */
  #mayChangeTopics({ action }: ActionView): boolean {
    if (action.kind === "console") return !(this.#job instanceof ShellJob && this.#job.terminal === action.terminal);
    return ["run-java", "create-topic", "add-partitions"].includes(action.kind);
  }

  #readFacts(): RunFacts {
    const { events, responses, isIncomplete } = this.#events;
    const job = this.#job;
    const { session, state, nowUs } = this.#cluster.run;
    const whole = session.scene({ ...WHOLE_SCENE, toolsSinceUs: job.beginUs });
    // Console tools are numbered among the cards that the block's picture has.
    const subject = new BlockSubject(job, whole.clients);
    const scene = { ...whole, clients: subject.clients };
    const timeline = withToolLabels(state.timeline, scene.clients);

    return {
      events,
      responses,
      isIncomplete,
      timeline,
      before: this.#before,
      now: { scene, topics: this.#topics },
      nowUs,
      lanes: timeline.lanes.flatMap(({ name }, lane) => (job.owns(name) ? lane : [])),
      block: {
        hasEnded: !job.isRunning,
        hasSucceeded: haveSucceeded(job.outcome.commands),
        isSilent: !job.isRunning && job.printed.length === 0,
        words: subject.words,
        sendingCommands: job.outcome.commands?.filter(({ sent }) => sent > 0).length ?? 0,
      },
    };
  }
}

function haveSucceeded(commands: CommandOutcome[] = []): boolean {
  const forKafka = commands.filter(({ isForKafka }) => isForKafka);
  return forKafka.length > 0 && forKafka.every(({ failures }) => failures.length === 0);
}
