// Topics as the controller has them.

import type { PartitionMetadata } from "../../pkg/steplog.js";
import { text } from "./arguments.js";
import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";

/** The partitions of a topic. It throws if the topic does not exist. */
export function partitionsOf({ engine }: EventLoop, topic: string): PartitionMetadata[] {
  const partitions = engine.partitions(text("the topic name", topic));
  if (partitions.length > 0) return partitions;
  throw new KafkaError("UnknownTopicOrPartitionException", `Topic '${topic}' does not exist.`);
}
