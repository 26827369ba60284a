// Follows a block's run, and keeps what its closing sentences are written from. The cluster goes on to run other
// blocks, so the facts are kept as they were when this one ended. A "job" is one run of a block.

import { Memo } from "../basics/memo.js";
import type { JournalEntry, TopicSummary } from "../engine/index.js";
import { withToolLabels } from "../messages/client-labels.js";
import type { Language } from "../messages/language.js";
import { RunEvents } from "../run/closing/events.js";
import type { ClusterState, RunFacts, Sentence } from "../run/closing/facts.js";
import { readSince } from "../run/closing/read.js";
import { closingSentences } from "../run/closing/sentences.js";
import type { Watcher } from "../run/live-run.js";
import type { ChapterCluster } from "./cluster.js";
import type { Job } from "./job.js";
import type { CommandOutcome } from "./outcome.js";
import { ProgramJob } from "./program-job.js";
import { ShellJob } from "./shell-job.js";
import { BlockSubject } from "./subject.js";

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
  /** The latest event once the job had started. */
  readonly #startEvent: number;
  /** How many entries the journal had once the job had started. */
  readonly #earlierActions: number;
  /** Undefined while a listing's hidden set-up runs. */
  #events: RunEvents | undefined;
  #isIncomplete = false;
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
    this.#startEvent = session.position().event;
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

    const events = this.#follow();
    if (!events) return;

    const facts = this.#facts;
    const hasSettled = job.quietS >= SETTLED.quietS || job.ageS >= SETTLED.ageS;
    const isDue = facts ? Math.abs(run.nowUs - facts.nowUs) >= REFRESH_US || facts.block?.hasEnded : hasSettled;
    if (isDue || !job.isRunning) this.#facts = this.#readFacts(events);
  }

  /** The sentences, once the job has ended or settled. They stay the same while the reader looks at the past. */
  sentences(language: Language): Sentence[] {
    // A block of commands ends between two moves of the run, of which no watcher is told.
    if (!this.#job.isRunning) this.changed();

    const facts = this.#facts;
    return facts ? this.#sentences.of([facts, language], () => closingSentences(facts, language)) : [];
  }

  /** Brings the events to the run's position, and returns them. */
  #follow(): RunEvents | undefined {
    const { run } = this.#cluster;
    const { controls, journal, state } = run;
    const isAlone = !journal.slice(this.#earlierActions).some((entry) => this.#mayChangeTopics(entry));
    if (isAlone) this.#topics = controls.topics;

    // The events are read anew if the reader has gone back, and has given the run another future.
    if (!this.#events || run.nowUs < this.#events.toUs) this.#events = this.#startEvents();
    const events = this.#events;
    if (!events) return undefined;

    this.#isIncomplete ||= events.toUs < state.timeline.rewindFromUs;
    // The requests of an admin client count as background traffic.
    events.add(readSince(run, events.toUs, "all"));
    return events;
  }

  /** What a listing's hidden set-up does is no part of its run, which therefore begins at its first visible line. */
  #startEvents(): RunEvents | undefined {
    const job = this.#job;
    const hasSetup = job instanceof ProgramJob && !job.isScenario && job.check.sources.some(({ setup }) => setup);
    if (!hasSetup) return new RunEvents(job.beginUs);

    const { session, nowUs } = this.#cluster.run;
    const program = job.name;
    const lineAtStart = session.findStop({ program, event: this.#startEvent + 1, isBackward: true });
    if (lineAtStart?.us === job.beginUs) return new RunEvents(job.beginUs);

    const firstLine = session.findStop({ program, event: this.#startEvent, isBackward: false });
    if (!firstLine || firstLine.us > nowUs) return undefined;

    this.#before.topics = this.#topics;
    return new RunEvents(firstLine.us);
  }

  /** Whether an action that is not the job's own can create a topic, as another block or a supply of samples can. */
  #mayChangeTopics({ action }: JournalEntry): boolean {
    if (action.kind === "console") return !(this.#job instanceof ShellJob && this.#job.terminal === action.terminal);
    return ["run-java", "create-topic", "add-partitions"].includes(action.kind);
  }

  #readFacts({ events, responses }: RunEvents): RunFacts {
    const job = this.#job;
    const { session, state, nowUs } = this.#cluster.run;
    const whole = session.scene({ columns: 1, chips: CHIPS, withoutCells: true, toolsSinceUs: job.beginUs });
    // Console tools are numbered among the cards that the block's picture has.
    const subject = new BlockSubject(job, whole.clients);
    const scene = { ...whole, clients: subject.clients };
    const timeline = withToolLabels(state.timeline, scene.clients);

    return {
      events,
      responses,
      isIncomplete: this.#isIncomplete,
      timeline,
      before: this.#before,
      now: { scene, topics: this.#topics },
      nowUs,
      block: {
        lanes: timeline.lanes.flatMap(({ name }, lane) => (job.owns(name) ? lane : [])),
        hasEnded: !job.isRunning,
        commands: commonResult(job.outcome.commands),
        isSilent: !job.isRunning && job.printed.length === 0,
        words: subject.words,
        sendingCommands: job.outcome.commands?.filter(({ sent }) => sent > 0).length ?? 0,
      },
    };
  }
}

/** How a block's Kafka commands have ended, if they have all ended alike. */
function commonResult(commands: CommandOutcome[] = []): "succeeded" | "failed" | undefined {
  const forKafka = commands.filter(({ isForKafka }) => isForKafka);
  if (forKafka.length === 0) return undefined;

  const failed = forKafka.filter(({ failures }) => failures.length > 0);
  if (failed.length === 0) return "succeeded";
  return failed.length === forKafka.length ? "failed" : undefined;
}
