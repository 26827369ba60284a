// How the driver prepares and inspects topics: through kcat and kafkajs, which start quickly and share no code with steplog.
import assert from "node:assert/strict";
import type { Admin } from "kafkajs";
import { newKafka } from "../js/kafka.ts";
import { eventually, run } from "./program.ts";
import type { Target } from "./target.ts";

/** The default of offsets.topic.num.partitions and transaction.state.log.num.partitions. */
export const COORDINATOR_PARTITIONS = 50;

type Brokers = Pick<Target, "address">;

export const kcat = (target: Brokers, ...args: string[]) => ["kcat", "-b", target.address, ...args];

async function withAdmin<T>(target: Target, action: (admin: Admin) => Promise<T>) {
  const admin = newKafka(target.address).admin();
  await admin.connect();
  return action(admin).finally(() => admin.disconnect());
}

/** Creates topics with a replica on every broker, and waits until each lists them: kcat fails on metadata that lags. */
export async function createTopics(target: Target, names: string[], numPartitions = 1) {
  const { replicas, nodes } = target;
  const layout = replicas
    ? { replicaAssignment: Array.from({ length: numPartitions }, (_, partition) => ({ partition, replicas })) }
    : { numPartitions, replicationFactor: nodes };
  const topics = names.map((topic) => ({ topic, ...layout }));
  await eventually(() => withAdmin(target, (admin) => admin.createTopics({ topics, waitForLeaders: false })));
  for (const address of target.address.split(","))
    await eventually(async () => {
      const metadata: { topics: { topic: string }[] } = JSON.parse(
        (await run(["kcat", "-b", address, "-L", "-J"])).join(""),
      );
      const missing = names.filter((name) => !metadata.topics.some(({ topic }) => topic === name));
      assert(missing.length === 0, `${address} does not list ${missing}`);
    });
}

export function produce(target: Brokers, topic: string, partition: number, values: string[]) {
  return run(kcat(target, "-P", "-E", "-t", topic, "-p", String(partition), "-X", "enable.idempotence=true"), values);
}

/** kcat takes an empty fetch response as a partition's end. With the default wait, a topic that is being written has none. */
export function readValues(target: Brokers, topic: string, isolation = "read_committed") {
  const settings = ["-X", `isolation.level=${isolation}`, "-X", "fetch.wait.max.ms=10"];
  return run(kcat(target, "-C", "-t", topic, "-e", "-q", ...settings));
}

/** A group's committed offsets in partition order, with -1 for none. */
export async function committedOffsets(target: Target, groupId: string, topic: string) {
  const topics = await withAdmin(target, (admin) => admin.fetchOffsets({ groupId, topics: [topic] }));
  const partitions = topics.flatMap(({ partitions }) => partitions).sort((a, b) => a.partition - b.partition);
  return partitions.map(({ offset }) => Number(offset));
}

/** The leader of partition 0, once it is not `previous`. */
export function firstPartitionLeader(target: Target, topic: string, previous?: number) {
  return eventually(async () => {
    const metadata = JSON.parse((await run(kcat(target, "-L", "-J", "-t", topic))).join(""));
    const leader: number = metadata.topics[0].partitions[0].leader;
    assert(leader > 0 && leader !== previous, `the leader of ${topic}-0 is ${leader}`);
    return leader;
  });
}

/** A group id or transactional id that maps to partition 0 of its internal topic: one kill then affects every client. */
export function idOnFirstPartition(prefix: string, suffix = "") {
  for (let number = 0; ; number += 1) {
    const id = `${prefix}-${number}${suffix}`;
    const hashCode = [...id].reduce((hash, character) => (Math.imul(hash, 31) + character.charCodeAt(0)) | 0, 0);
    if (hashCode % COORDINATOR_PARTITIONS === 0) return id;
  }
}
