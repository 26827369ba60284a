// The public types of `createCluster`, in a browser and in Node. docs/javascript.md is the manual.
/// <reference lib="esnext.disposable" preserve="true" />

/** Kafka's own keys, such as `{ "min.insync.replicas": 2 }`. An unknown key is an error. */
export type Config = Record<string, string | number | boolean>;

/** A key, a value or a header's value. Strings are sent as UTF-8. */
export type Data = string | Uint8Array | null;

export interface ClusterOptions {
  /** From 1 to 16. Their ids count from 1. Default: 1. */
  brokers?: number;
  /** Topics to create before the cluster is ready. */
  topics?: readonly (string | ({ name: string } & TopicOptions))[];
  /** Keys of `server.properties`, for every broker and the controller. */
  config?: Config;
  /** Selects ids, replica placement and network jitter. Default: 1. */
  seed?: number;
  /** The initial value of the cluster's clock, in milliseconds since the Unix epoch. Default: `Date.now()`. */
  startTime?: number;
}

export interface TopicOptions {
  /** Default: `num.partitions`, which is 1. */
  partitions?: number;
  /** Default: `default.replication.factor`, which is the number of brokers, up to 3. */
  replicationFactor?: number;
  /** Topic keys, such as `cleanup.policy`. */
  config?: Config;
}

export interface TopicDescription {
  name: string;
  /** Ordered by partition number. */
  partitions: PartitionDescription[];
}

export interface PartitionDescription {
  partition: number;
  /** A broker id, or `null` while the partition is offline. */
  leader: number | null;
  leaderEpoch: number;
  /** The preferred leader is first. */
  replicas: number[];
  isr: number[];
}

export interface ProduceOptions {
  key?: Data;
  headers?: Record<string, Data>;
  /** Default: chosen as by the Java producer, from the key if there is one. */
  partition?: number;
  /** Milliseconds since the Unix epoch. Default: `cluster.now`. */
  timestamp?: number;
  /** Default: `"all"`. */
  acks?: 0 | 1 | -1 | "all";
  /** Producer keys, such as `compression.type` or `retries`. Calls with equal settings share one producer. */
  config?: Config;
}

export interface RecordMetadata {
  topic: string;
  partition: number;
  /** −1 with `acks: 0`. */
  offset: number;
  timestamp: number;
}

export interface ConsumeOptions {
  /** Default: every partition. */
  partition?: number;
  /** Where to start in each partition. Default: the group's committed offset, or else the earliest. */
  offset?: number;
  /** Commits the offsets after the returned records for this group, which must have no active members. */
  group?: string;
  /** The most records to return. Default: all. */
  limit?: number;
  /** How keys, values and headers are returned. Default: `"utf8"`. */
  encoding?: "utf8" | "bytes";
  /** Consumer keys, such as `isolation.level`. */
  config?: Config;
}

export interface ConsumedRecord<T = string> extends RecordMetadata {
  key: T | null;
  value: T | null;
  /** A repeated header has its last value. */
  headers: Record<string, T | null>;
}

export interface CommittedOffset {
  topic: string;
  partition: number;
  offset: number;
}

export interface Broker {
  id: number;
  state: "starting" | "running" | "paused" | "stopping" | "down" | "powered-off";
  isolated: boolean;
}

export interface ListenOptions {
  /** Broker 1 takes this port, broker 2 the next, and so on. Default: any free ports. */
  port?: number;
}

/**
 * Kafka brokers in this process, with their logs in memory. A separate controller is not affected by faults.
 *
 * Until `listen()`, the clock moves only while a call is pending, and timeouts take no real time. A call that Kafka
 * refuses rejects with a `KafkaError`; a bad argument rejects with a `TypeError` or a `RangeError`.
 */
export interface Cluster extends AsyncDisposable {
  /** The cluster's clock, in milliseconds since the Unix epoch. */
  readonly now: number;
  readonly brokers: Broker[];

  /** Resolves once every running broker knows the topic. */
  createTopic(name: string, options?: TopicOptions): Promise<TopicDescription>;
  deleteTopic(name: string): Promise<void>;
  /** Sorted names, without the internal topics. */
  listTopics(): Promise<string[]>;
  /** The controller's view, which is available even when every broker is down. */
  describeTopic(name: string): Promise<TopicDescription>;

  /** Sends one record and waits for its acknowledgement, with retries. */
  produce(topic: string, value: Data, options?: ProduceOptions): Promise<RecordMetadata>;
  /** Reads up to the current end of the topic. Records are ordered by partition, then by offset. */
  consume(topic: string, options: ConsumeOptions & { encoding: "bytes" }): Promise<ConsumedRecord<Uint8Array>[]>;
  consume(topic: string, options?: ConsumeOptions & { encoding?: "utf8" }): Promise<ConsumedRecord[]>;
  /** A group's committed offsets, ordered by topic and partition. */
  committedOffsets(group: string): Promise<CommittedOffset[]>;

  /** SIGKILL: connections are reset, and written data is kept. Leaders move after `broker.session.timeout.ms`. */
  kill(broker: number): Promise<void>;
  /** SIGTERM: a controlled shutdown, which moves the leaders first. Resolves when the broker has exited. */
  shutdown(broker: number): Promise<void>;
  /** Connections hang, and data that was not flushed is lost. */
  powerCut(broker: number): Promise<void>;
  /** Starts a broker, after a shutdown if it is running. Resolves when it serves requests. */
  restart(broker: number): Promise<void>;
  /** SIGSTOP: connections stay open and get no responses. */
  pause(broker: number): Promise<void>;
  /** SIGCONT. */
  resume(broker: number): Promise<void>;
  /** Cuts a broker off from the other brokers, the controller and all clients. */
  isolate(broker: number): Promise<void>;
  /** Ends an isolation. */
  heal(broker: number): Promise<void>;

  /** Moves the clock forward and runs everything that is due on the way. */
  advance(ms: number): Promise<void>;

  /**
   * Node only. Serves the brokers on 127.0.0.1 and returns `host:port` for each, ordered by id. From then on the clock
   * follows real time, and the process stays alive until `close()`.
   */
  listen(options?: ListenOptions): Promise<string[]>;

  /** Frees the cluster and its ports. Pending calls reject. Closing twice is harmless. */
  close(): Promise<void>;
}
