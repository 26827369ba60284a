// The public types of `createCluster`, in a browser and in Node. docs/reference/javascript.md is the manual.
/// <reference lib="esnext.disposable" preserve="true" />

/** Kafka's own keys, such as `{ "min.insync.replicas": 2 }`. An unknown key is an error. */
export type Config = Record<string, string | number | boolean>;

/** A key, a value or a header's value. Strings are sent as UTF-8. */
export type Data = string | Uint8Array | null;

export interface ClusterOptions {
  /** The number of brokers, from 1 to 16. Their ids count from 1. Default: 1. */
  brokers?: number;
  /** Topics to create before the cluster is ready. */
  topics?: readonly (string | ({ name: string } & TopicOptions))[];
  /** Keys of `server.properties`, for every broker and the controller. */
  config?: Config;
  /** Selects ids, replica placement and network jitter. Default: 1. */
  seed?: number;
  /** The initial value of the cluster's clock, in milliseconds since the Unix epoch. Default: `Date.now()`. */
  startTime?: number;
  /** Records the run, for `findings` and `saveReport`. Default: false. */
  record?: boolean;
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

/** A record for `produce`. Its fields override that call's options. */
export interface ProducerRecord extends Pick<ProduceOptions, "key" | "headers" | "partition" | "timestamp"> {
  value: Data;
}

export type Records = readonly (Data | ProducerRecord)[];

export interface RecordMetadata {
  topic: string;
  partition: number;
  /** The record's offset, or −1 with `acks: 0`. */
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
  /** Waits for this many records, and returns no more. */
  count?: number;
  /** How long to wait for `count` records before a `TimeoutException`, in milliseconds. Default: 10000. */
  timeout?: number;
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

export interface GroupDescription {
  id: string;
  state: "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Assigning" | "Reconciling" | "Stable" | "Dead";
  /** `"consumer"` is KIP-848, and `"share"` is KIP-932. */
  protocol: "classic" | "consumer" | "share";
  /** A broker id. */
  coordinator: number;
  /** The generation of a classic group, or the epoch of any other. */
  generation: number;
  members: GroupMember[];
  /** Every partition that is assigned or has a committed offset, ordered by topic and partition. */
  offsets: GroupOffset[];
}

export interface GroupMember {
  id: string;
  clientId: string;
  /** The `group.instance.id` of a static member. */
  instanceId: string | null;
  assignment: { topic: string; partition: number }[];
}

export interface GroupOffset {
  topic: string;
  partition: number;
  /**
   * The committed offset. For a share group, this is the start offset that the share coordinator has stored. As in
   * Kafka, that is one acknowledgement behind.
   */
  committed: number | null;
  /** The high watermark minus the committed offset, or a share group's unfinished records. `null` if unknown. */
  lag: number | null;
}

/** Selects requests of real clients. Every given field must match. */
export interface RequestFilter {
  /** The name of the API, as in Kafka's protocol guide, such as `"Produce"`. */
  api?: string;
  topic?: string;
  /** A partition of `topic`, or of any topic if `topic` is not given. */
  partition?: number;
  group?: string;
  clientId?: string;
  broker?: number;
}

export type RequestFault = RequestFilter & {
  /** How many matching requests pass first. Default: 0. */
  skip?: number;
  /** How many requests the fault affects, or `Infinity`. Default: 1. */
  times?: number;
} & (
    | {
        /**
         * Closes the connection, before the broker gets the request or in place of its response.
         * `lost-response` is another name for `cut-after`.
         */
        kind: "cut-before" | "cut-after" | "lost-response";
        /** How long the connection stays silent before it closes. Default: 0. */
        ms?: number;
      }
    | {
        /** Delays the request. */
        kind: "hold";
        ms: number;
      }
    | {
        /** Responds with an error, for the selected partitions or the whole request. What fails has no effect. */
        kind: "error";
        /** The name of the error, such as `"NOT_LEADER_OR_FOLLOWER"`. */
        error: string;
      }
  );

export interface InjectedFault {
  /** The text form, such as `cut-after api=Produce skip=1`. */
  readonly text: string;
  /** How many requests the fault has affected so far. */
  readonly hits: number;
  /** Whether the fault can affect more requests. */
  readonly active: boolean;
  /** Ends the fault. This has no effect on a fault that is not active. */
  cancel(): Promise<void>;
}

export interface LoggedRequest {
  /** Milliseconds since the Unix epoch, on the cluster's clock. */
  time: number;
  api: string;
  version: number;
  clientId: string;
  broker: number;
  correlationId: number;
  topics: string[];
  group: string | null;
  /** `"no-response"` is a Produce with `acks=0`. */
  outcome: "pending" | "responded" | "no-response" | "disconnected";
  /** The names of the error codes in the response. */
  errors: string[];
  /** The injected fault that affected the request. */
  fault: Exclude<RequestFault["kind"], "lost-response"> | null;
  /** The body, in the format of Kafka's request log. `null` if it is malformed. */
  request: Record<string, unknown> | null;
  response: Record<string, unknown> | null;
}

/** Something that went wrong for a real client. Repeats are counted, and the other fields describe the first. */
export interface Finding {
  kind:
    | "lost"
    | "duplicate"
    | "reordered"
    | "skipped"
    | "fetched-again"
    | "member-timed-out"
    | "repeated-rebalances"
    | "open-transaction"
    | "producer-fenced"
    | "one-record-per-request"
    | "rejected"
    | "aborted-fetched"
    | "never-commits"
    | "republished"
    | "commit-moved-back";
  /** A correct application can cause `"advice"`, as with a restart or a replay. */
  severity: "harm" | "advice";
  title: string;
  detail: string;
  /** The name of the lesson that explains it, for `steplog explain`. */
  lesson: string;
  count: number;
  /** The finding's time on a report's timeline, in milliseconds. */
  elapsed: number;
  client: string | null;
  group: string | null;
  topic: string | null;
  partition: number | null;
  offset: number | null;
}

export interface ReportOptions {
  /** Default: `"en"`. */
  lang?: "en" | "zh";
}

export interface Broker {
  id: number;
  state: "starting" | "running" | "paused" | "stopping" | "down" | "powered-off";
  isolated: boolean;
}

export interface ListenOptions {
  /** Broker 1 takes this port, broker 2 the next, and so on. Default: any free ports. */
  port?: number;
  /**
   * The IP address on which the brokers accept clients, without authentication. `"0.0.0.0"` stands for every address of
   * the machine, and needs `advertise`. Default: `"127.0.0.1"`.
   */
  bind?: string;
  /**
   * The address that clients are told to use: `"HOST"`, or for a proxy with other ports `"HOST:PORT"` with the first of
   * consecutive ports, or `"HOST:PORT,PORT,…"` with one for each broker. Ports need `port`. Default: the bound address.
   */
  advertise?: string;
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
  /** What `listen()` has returned. Empty before that. */
  readonly addresses: string[];

  /** Resolves once every running broker knows the topic. */
  createTopic(name: string, options?: TopicOptions): Promise<TopicDescription>;
  deleteTopic(name: string): Promise<void>;
  /** Sorted names, without the internal topics. */
  listTopics(): Promise<string[]>;
  /** The controller's view, which is available even when every broker is down. */
  describeTopic(name: string): Promise<TopicDescription>;
  /** The id of the broker that leads a partition, by default partition 0. Waits until a leader is available. */
  leader(topic: string, partition?: number): Promise<number>;
  /**
   * Makes `broker` the partition's preferred and current leader. If it has no replica of the partition, the old
   * leader's replica is reassigned to it. Resolves once every running broker knows the new leader.
   */
  moveLeader(topic: string, partition: number, broker: number): Promise<void>;

  /** Sends one record and waits for its acknowledgement, with retries. */
  produce(topic: string, value: Data, options?: ProduceOptions): Promise<RecordMetadata>;
  /** Sends records in order, in batches, and waits for all acknowledgements. */
  produce(topic: string, records: Records, options?: ProduceOptions): Promise<RecordMetadata[]>;
  /**
   * Sends one record. This repeats the first overload, which an argument of type `any` selects, because `ReturnType`
   * and mocks use the last.
   */
  // eslint-disable-next-line @typescript-eslint/unified-signatures -- see above
  produce(topic: string, value: Data, options?: ProduceOptions): Promise<RecordMetadata>;
  /** Reads up to the current end of the topic, or waits for `count`. Records are ordered by partition and offset. */
  consume(topic: string, options: ConsumeOptions & { encoding: "bytes" }): Promise<ConsumedRecord<Uint8Array>[]>;
  consume(topic: string, options?: ConsumeOptions & { encoding?: "utf8" }): Promise<ConsumedRecord[]>;
  /** A group's committed offsets, ordered by topic and partition. */
  committedOffsets(group: string): Promise<CommittedOffset[]>;
  /** A group's members and lag, as its coordinator has them. */
  describeGroup(group: string): Promise<GroupDescription>;

  /** Makes matching requests of real clients fail. A string is the text form, such as `"cut-after api=Produce"`. */
  inject(fault: RequestFault | string): Promise<InjectedFault>;
  /** The recent requests of real clients, oldest first. */
  requests(filter?: RequestFilter): Promise<LoggedRequest[]>;
  /**
   * What has gone wrong for real clients. Needs `record`. Rejects if a limit makes the list incomplete; the error's
   * `findings` then has those that were found.
   */
  findings(): Promise<Finding[]>;
  /**
   * Node only, and needs `record`. Writes the run so far, with its record values, as one HTML file that works offline.
   */
  saveReport(path: string, options?: ReportOptions): Promise<void>;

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
   * Node only. Serves the brokers, by default on loopback, and returns the advertised `host:port` of each, ordered by
   * id. From then on the clock follows real time, and the process stays alive until `close()`.
   */
  listen(options?: ListenOptions): Promise<string[]>;

  /**
   * Frees the cluster and its ports. Pending calls reject. Closing twice is harmless.
   * It then rejects if an injected fault never happened and was not cancelled. In a `finally` block, that would replace
   * an earlier error, so close the cluster in a test's `after` hook.
   */
  close(): Promise<void>;
}
