// Sends sample records to a block's consumer while it runs, once it has its partitions and has found nothing in them.
// The chapter's plan or its markup decides which blocks get them. The producer is a program like any other, so the
// reader sees it, and its start is an action in the journal.

import type { BlockConsumer, Message } from "../engine/index.js";
import { SAMPLES_PROGRAM } from "../messages/client-labels.js";
import { isAlive, startAction } from "../run/processes.js";
import { SAMPLE_COUNT, SAMPLE_COUNT_MAX, sampledTopics, samplesProgram, takesSamples } from "../run/sample-records.js";
import type { Job } from "./job.js";

/** The sample records that one consumer has got. */
export interface Supply {
  /** Which command of the block has started the consumer, from 0. It is 0 for a listing. */
  commandIndex: number;
  topics: string[];
  /** The number of the first record, which continues the count of the topics' earlier records. */
  first: number;
  /** How many records each topic gets. */
  count: number;
  /** Why the consumer has not read the earlier records. Undefined if there are none. */
  whySkipped: Message | undefined;
}

export interface DueSupply {
  consumer: BlockConsumer;
  supply: Supply;
}

/** The records that a job's consumer needs now, if it needs any. */
export function dueSupply(job: Job): DueSupply | undefined {
  const { run, commandIndex } = job;
  const isSupplied = job.supplies.some((supply) => supply.commandIndex === commandIndex);
  if (!job.consumer || job.hasReceived || job.isStopping || isSupplied) return undefined;
  if (isAlive(run.session.programOutcome(SAMPLES_PROGRAM)) || !run.session.hasRoomForClient()) return undefined;

  // A consumer that starts at the end of the log would miss the records, if they were sent before it has found that end.
  const ready = run.session
    .consumersOf(job.consumerOwner)
    .filter((consumer) => consumer.subscription.hasPositions && takesSamples(consumer));

  // The logs of native brokers are unknown, so a run on those repeats what the simulator has done.
  const simulated = run.simulated?.(job);
  if (simulated) {
    const [consumer] = ready;
    const supply = simulated.supplies.find((supply) => supply.commandIndex === commandIndex);
    return consumer && supply && { consumer, supply };
  }

  const consumer = ready.find(({ whyWaiting }) => whyWaiting);
  if (!consumer) return undefined;

  const { subscription, earlierRecords, whyWaiting } = consumer;
  const supply = {
    commandIndex,
    topics: sampledTopics(subscription),
    first: earlierRecords + 1,
    count: Math.min(job.recordsLeft ?? SAMPLE_COUNT, SAMPLE_COUNT_MAX),
    whySkipped: earlierRecords > 0 ? whyWaiting : undefined,
  };
  return { consumer, supply };
}

/** Starts the producer of the records. `loadJava` loads the class library, which a chapter of commands lacks so far. */
export async function sendSupply(job: Job, { consumer, supply }: DueSupply, loadJava: () => unknown): Promise<void> {
  const { run } = job;

  // The run is paused during the download, because the consumer may have a timeout.
  const wasPlaying = run.playing;
  run.pause();
  await loadJava();
  if (!job.isRunning) return;

  const previousProcess = run.session.javaProcess(SAMPLES_PROGRAM);
  const action = startAction(SAMPLES_PROGRAM, [samplesProgram(consumer, supply)], previousProcess);
  await run.apply(action, { advancesTime: false });
  job.supplies.push(supply);
  if (wasPlaying) run.play();
}
