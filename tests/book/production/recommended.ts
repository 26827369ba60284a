// The settings that the book recommends. production.test.ts fails if the book names one that is in neither list.

export type Target = "producer" | "consumer" | "share-consumer" | "share-group" | "topic" | "broker";

export interface Setting {
  target: Target;
  key: string;
  value: string;
}

/** Where the book says only "more" or "less", a value is an example of that. Kafka's default always runs too. */
const VALUES: Record<Target, Record<string, (string | number | boolean)[]>> = {
  producer: {
    "enable.idempotence": [true],
    "max.in.flight.requests.per.connection": [1],
    "linger.ms": [50],
    "batch.size": [262_144],
    "compression.type": ["lz4", "zstd"],
    "buffer.memory": [67_108_864],
    "max.request.size": [2_000_000],
    "max.block.ms": [5000],
    "delivery.timeout.ms": [300_000],
    "transaction.timeout.ms": [10_000],
  },
  consumer: {
    "group.protocol": ["consumer"],
    "partition.assignment.strategy": ["RoundRobinAssignor", "StickyAssignor", "CooperativeStickyAssignor"],
    "group.instance.id": ["billing-1"],
    "isolation.level": ["read_committed"],
    "enable.auto.commit": [false],
    "auto.offset.reset": ["earliest"],
    "max.poll.records": [1],
    "max.poll.interval.ms": [600_000],
    "session.timeout.ms": [6000],
    "fetch.min.bytes": [65_536],
    "fetch.max.wait.ms": [2000],
    "max.partition.fetch.bytes": [64],
    "fetch.max.bytes": [64],
  },
  "share-consumer": {
    "share.acquire.mode": ["record_limit"],
    "max.poll.records": [1],
  },
  "share-group": {
    "share.auto.offset.reset": ["earliest"],
    "share.isolation.level": ["read_committed"],
    "share.record.lock.duration.ms": [15_000, 60_000],
    "share.delivery.count.limit": [10],
    "share.partition.max.record.locks": [100, 4000],
  },
  topic: {
    "min.insync.replicas": [2],
    "unclean.leader.election.enable": [true],
    "max.message.bytes": [2_000_000],
  },
  broker: {
    "default.replication.factor": [3],
    "auto.create.topics.enable": [false],
  },
};

export const RECOMMENDED: Setting[] = Object.entries(VALUES).flatMap(([target, keys]) =>
  Object.entries(keys).flatMap(([key, values]) =>
    values.map((value) => ({ target: target as Target, key, value: String(value) })),
  ),
);

/** By the reason. An entry is `key=value`, or a key, which covers only Kafka's default. */
export const NOT_RUN: Record<string, string[]> = {
  "The book shows what goes wrong with it.": [
    "acks=0",
    "acks=1",
    "retries=0",
    "enable.idempotence=false",
    "batch.size=0",
    "linger.ms=0",
    "auto.commit.interval.ms",
  ],
  "The book recommends Kafka's default, which every run has.": [
    "acks",
    "retries",
    "request.timeout.ms",
    "metadata.max.age.ms",
    "partition.assignment.strategy=RangeAssignor",
    "eligible.leader.replicas.version",
    "eligible.leader.replicas.version=1",
    "transaction.version",
    "transaction.version=2",
    "transaction.partition.verification.enable",
  ],
  "A simulated cluster sets it from its number of brokers.": [
    "transaction.state.log.replication.factor",
    "transaction.state.log.replication.factor=1",
    "transaction.state.log.min.isr",
    "transaction.state.log.min.isr=1",
  ],
  "The listings that need it set it, and the others would need other code.": [
    "transactional.id",
    "partitioner.class",
    "interceptor.classes",
    "share.acknowledgement.mode",
    "share.acknowledgement.mode=explicit",
  ],
  "The scenario names it, or scales time with it.": [
    "bootstrap.servers",
    "bootstrap.servers=127.0.0.1:9092",
    "client.id",
    "group.id",
    "heartbeat.interval.ms",
    "num.partitions",
  ],
  "It throws for every new group, as the book says.": ["auto.offset.reset=none"],
  "It is the lowest value that a broker allows. Two faults would use up a record's deliveries.": [
    "share.delivery.count.limit=2",
  ],
  "It is not for these clients.": ["group.protocol=streams", "share.version"],
  "It decides how the broker stores or expires data, and no scenario lasts that long.": [
    "cleanup.policy",
    "cleanup.policy=compact",
    "retention.ms",
    "retention.bytes",
    "segment.bytes",
    "segment.ms",
    "segment.index.bytes",
    "index.interval.bytes",
    "delete.retention.ms",
    "flush.messages",
    "flush.ms",
    "offsets.retention.minutes",
    "producer.id.expiration.ms",
  ],
  "It describes the machines of a real cluster. A lesson shows its effect.": ["advertised.listeners", "broker.rack"],
  "It only changes when a leader is replaced.": [
    "replica.lag.time.max.ms",
    "broker.session.timeout.ms",
    "controller.quorum.fetch.timeout.ms",
    "auto.leader.rebalance.enable",
  ],
};

export const nameOf = ({ key, value }: Setting): string => `${key}=${value}`;

export function recommended(name: string): Setting {
  const setting = RECOMMENDED.find((one) => nameOf(one) === name);
  if (!setting) throw new Error(`${name} is not a recommended setting`);
  return setting;
}

/** Each list has one recommended setting, or none, of each group of keys. */
export function combinations(...groups: string[][]): Setting[][] {
  let all: Setting[][] = [[]];
  for (const keys of groups) {
    const choices = RECOMMENDED.filter(({ key }) => keys.includes(key));
    all = all.flatMap((chosen) => [chosen, ...choices.map((choice) => [...chosen, choice])]);
  }
  return all;
}
