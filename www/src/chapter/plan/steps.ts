// The commands with which a plan prepares a cluster. preparation.ts decides which of them a chapter needs.

import { shellQuoted } from "../../basics/shell-words.js";
import { SAMPLE_COUNT, SAMPLE_COUNT_MAX } from "../../run/sample-records.js";
import { ADDRESS } from "./cluster-file.js";
import type { TopicUse } from "./uses.js";

/** A command for a cluster. It runs once there, unless it `repeats` before each Run of its block. */
export interface Step {
  command: string;
  repeats?: boolean;
  /** Whether it has an effect only if the reader has skipped an earlier block. It then supplies nothing to the text. */
  isForSkippedBlock?: boolean;
}

/** Lasts longer than `broker.session.timeout.ms`, after which the partitions of a lost broker get new leaders. */
export const AWAIT_NODES = "sleep 20";

const tool = (name: string, options: string): string => `kafka-${name}.sh --bootstrap-server ${ADDRESS} ${options}`;

export function createTopic({ topic, partitions, replicas = 1 }: Omit<TopicUse, "kind">): Step {
  let options = `--create --if-not-exists --topic ${topic}`;
  if (partitions > 1) options += ` --partitions ${partitions}`;
  if (replicas > 1) options += ` --replication-factor ${replicas}`;
  return { command: tool("topics", options) };
}

export function deleteTopic(topic: string): Step {
  return { command: tool("topics", `--delete --if-exists --topic ${topic}`), repeats: true };
}

/** Each partition gets a few records, and at least `wanted`, since a consumer may read only one partition. */
export function writeSamples(topic: string, partitions: number, wanted: number): Step {
  const count = Math.min(Math.max(SAMPLE_COUNT, wanted) * partitions, SAMPLE_COUNT_MAX);
  const lines = `for i in $(seq ${count}); do echo key-$i:sample-$i; done`;

  let options = `--topic ${topic} --reader-property parse.key=true --reader-property key.separator=:`;
  if (partitions > 1)
    options += " --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner";
  return { command: `${lines} | ${tool("console-producer", options)}` };
}

/** Creates a group that has read the first record of each partition. Both its lag and a reset then show something. */
export function createGroup(group: string, topics: string[]): Step {
  const topicOptions = topics.map((topic) => `--topic ${topic}`).join(" ");
  const options = `--group ${shellQuoted(group)} ${topicOptions} --reset-offsets --to-offset 1 --execute`;
  return { command: tool("consumer-groups", options) };
}

/** The group does not exist if the reader has skipped the earlier listings. */
export function deleteSuppliedGroup(): Step {
  const findGroup = `${tool("consumer-groups", "--list")} | grep '^my-group$'`;
  return { command: `${findGroup} && ${tool("consumer-groups", "--delete --group my-group")} || true` };
}

/** The start tells the console which broker a properties file stands for. It does nothing to one that is running. */
export function stopBrokerOf(file: string): Step {
  const path = shellQuoted(`config/${file}`);
  return { command: `kafka-server-start.sh -daemon ${path} && kafka-server-stop.sh ${path}`, repeats: true };
}

export function startCluster(brokers: number[]): Step {
  if (brokers.length > 1) return { command: `docker compose up -d && ${AWAIT_NODES}` };
  return { command: "kafka-server-start.sh -daemon config/server.properties" };
}
