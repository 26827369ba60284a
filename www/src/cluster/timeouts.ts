// Adds the cluster's state to a TimeoutException, whose own message only says what the client waited for.

import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";

const PARTITIONS_LISTED_MAX = 5;

/** Awaits `call`, and adds the reasons to its timeout. `topic` is the topic that the call uses, if any. */
export async function explainTimeout<T>(loop: EventLoop, call: Promise<T>, topic?: string): Promise<T> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof KafkaError) || error.name !== "TimeoutException" || loop.isClosed) throw error;

    const reasons = unavailableBrokers(loop);
    if (topic !== undefined) reasons.push(...offlinePartitions(loop, topic));
    if (reasons.length === 0) throw error;

    const cause = error.cause instanceof KafkaError ? error.cause : undefined;
    throw new KafkaError(error.name, `${error.message} (${reasons.join("; ")})`, cause);
  }
}

function unavailableBrokers({ engine }: EventLoop): string[] {
  const byState = new Map<string, number[]>();
  for (const { id, state, isolated } of engine.brokers()) {
    const shown = state === "running" && isolated ? "isolated" : state;
    if (shown !== "running") byState.set(shown, [...(byState.get(shown) ?? []), id]);
  }
  return [...byState].map(([state, ids]) =>
    ids.length === 1 ? `broker ${ids[0]} is ${state}` : `brokers ${ids.join(", ")} are ${state}`,
  );
}

function offlinePartitions({ engine }: EventLoop, topic: string): string[] {
  const offline = engine.partitions(topic).filter(({ leader }) => leader === undefined);
  if (offline.length === 0) return [];
  if (offline.length > PARTITIONS_LISTED_MAX) return [`${offline.length} partitions of ${topic} have no leader`];
  const names = offline.map(({ partition }) => `${topic}-${partition}`);
  return [`${names.join(", ")} ${names.length === 1 ? "has" : "have"} no leader`];
}
