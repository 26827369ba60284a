// `Cluster.consume`: reads a topic with one short-lived consumer.
//
// 1. It waits until the records that the leaders have are replicated, so that it sees all that were produced before.
// 2. It reads each partition up to its end offset, or until it has as many records as the option `limit` allows.
// 3. With the option `count`, it repeats step 2 until it has that many records, or until `timeout` has passed.
// 4. With the option `group`, it commits the offsets that it has reached.
//
// All times are on the cluster's clock.

import type { FetchedRecord, PartitionOffset } from "../../pkg/steplog.js";
import { checkOptions, INT32_MAX, oneOf, optionalInteger, properties, text } from "./arguments.js";
import { CLIENT_DEFAULTS } from "./client-defaults.js";
import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";
import { partitionsOf } from "./topics.js";
import type { ConsumedRecord, ConsumeOptions } from "./types.js";

const POLL_MS = 50;
const REPLICATION_POLL_MS = 5;
const COUNT_TIMEOUT_MS = 10_000;
/** The least time that one request gets, however short `timeout` is. */
const CALL_TIMEOUT_MS_MIN = 1_000;

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export async function consume(
  loop: EventLoop,
  topic: string,
  options: ConsumeOptions = {},
): Promise<ConsumedRecord<string | Uint8Array>[]> {
  const { offset, limit, waitMs, encoding, config } = settingsOf(options);
  const deadline = loop.engine.elapsed() + (waitMs ?? 0);

  // The application under test may have yet to create the topic.
  if (waitMs !== undefined) await loop.waitFor(() => loop.engine.partitions(topic).length > 0, waitMs);
  const allPartitions = partitionsOf(loop, topic).map(({ partition }) => partition);
  const chosen = optionalInteger("partition", options.partition, 0, allPartitions.length - 1);
  const partitions = chosen === undefined ? allPartitions : [chosen];

  const client = loop.input((engine) => engine.addClient({ kind: "consumer", config }));
  try {
    const timeoutMs = Number(config["default.api.timeout.ms"]);
    const reader = new TopicReader(loop, client, { topic, partitions, offset, limit, timeoutMs });

    // This result is not used. The request waits for the leaders, and gives a send with acks=0 the time to arrive.
    await reader.endOffsets();
    await waitForReplication(loop, topic, partitions, timeoutMs);
    await reader.readToEnd();

    while (waitMs !== undefined && reader.records.length < limit) {
      if (loop.engine.elapsed() >= deadline) {
        const message = `Got ${reader.records.length} of ${limit} records of ${topic} within ${waitMs} ms`;
        throw new KafkaError("TimeoutException", message);
      }
      await loop.sleep(POLL_MS);
      await reader.readToEnd();
    }

    if (options.group !== undefined) await reader.commit();
    return reader.records.sort((a, b) => a.partition - b.partition).map((record) => decoded(topic, record, encoding));
  } finally {
    if (!loop.isClosed) loop.input((engine) => engine.removeClient(client));
  }
}

interface Settings {
  offset: number | undefined;
  /** The most records to return: the option `count` or `limit`. */
  limit: number;
  /** How long to wait for `limit` records. It is undefined without the option `count`, and nothing is awaited then. */
  waitMs: number | undefined;
  encoding: string;
  /** The consumer's config. */
  config: Record<string, string>;
}

/** Checks the options, and applies their defaults. */
function settingsOf(options: ConsumeOptions): Settings {
  const known = ["partition", "offset", "group", "limit", "count", "timeout", "encoding", "config"];
  checkOptions("the options of consume", options, known);
  const limit = optionalInteger("limit", options.limit, 0, INT32_MAX);
  const count = optionalInteger("count", options.count, 0, INT32_MAX);
  const timeout = optionalInteger("timeout", options.timeout, 0, INT32_MAX);

  if (count !== undefined && limit !== undefined) throw new TypeError("give either count, which waits, or limit");
  if (count === undefined && timeout !== undefined)
    throw new TypeError("timeout needs count, the number of records to wait for");
  const waitMs = count === undefined ? undefined : (timeout ?? COUNT_TIMEOUT_MS);

  return {
    offset: optionalInteger("offset", options.offset, 0, Number.MAX_SAFE_INTEGER),
    limit: count ?? limit ?? Infinity,
    waitMs,
    encoding: oneOf("encoding", options.encoding ?? "utf8", ["utf8", "bytes"]),
    config: {
      ...CLIENT_DEFAULTS.consumer,
      ...(waitMs !== undefined && { "default.api.timeout.ms": String(Math.max(waitMs, CALL_TIMEOUT_MS_MIN)) }),
      ...properties(options.config),
      ...(options.group !== undefined && { "group.id": text("group", options.group) }),
      "enable.auto.commit": "false",
    },
  };
}

function decoded(topic: string, record: FetchedRecord, encoding: string): ConsumedRecord<string | Uint8Array> {
  const { partition, offset, timestamp, key, value, headers } = record;
  const decode = (data?: Uint8Array): string | Uint8Array | null => {
    if (!data) return null;
    return encoding === "utf8" ? decoder.decode(data) : data;
  };
  return {
    topic,
    partition,
    offset,
    timestamp,
    key: decode(key),
    value: decode(value),
    headers: Object.fromEntries(headers.map(({ name, value }) => [name, decode(value)])),
  };
}

/**
 * Waits until consumers can read all that the leaders have now, unless a fault prevents it. With acks=1, `produce`
 * resolves before the record is replicated. On a new topic that can take a second, because a follower starts to fetch
 * it only after its previous fetch has returned.
 */
async function waitForReplication(
  loop: EventLoop,
  topic: string,
  partitions: number[],
  timeoutMs: number,
): Promise<void> {
  const deadline = loop.engine.elapsed() + timeoutMs;
  // The range of offsets that the leader has and is still replicating, if there is one.
  const replicating = (partition: number) => loop.engine.replicating(topic, partition);

  // The ends are fixed now, so that records that arrive later do not prolong the wait.
  const targets = partitions.flatMap((partition) => {
    const offsets = replicating(partition);
    return offsets ? { partition, end: offsets.end } : [];
  });
  const isBehind = ({ partition, end }: { partition: number; end: number }): boolean => {
    const offsets = replicating(partition);
    return offsets !== undefined && offsets.start < end;
  };

  while (targets.some(isBehind) && loop.engine.elapsed() < deadline) await loop.sleep(REPLICATION_POLL_MS);
}

interface Selection {
  topic: string;
  partitions: number[];
  /** Where to start in each partition. */
  offset: number | undefined;
  limit: number;
  /** The longest time without progress. */
  timeoutMs: number;
}

class TopicReader {
  readonly records: FetchedRecord[] = [];
  /** The offset to continue from, by partition. */
  readonly #positions = new Map<number, number>();

  constructor(
    private readonly loop: EventLoop,
    private readonly client: number,
    private readonly selection: Selection,
  ) {}

  async endOffsets(): Promise<PartitionOffset[]> {
    const { topic, partitions } = this.selection;
    return (await this.loop.call(this.client, { type: "endOffsets", topic, partitions }, "offsets")).offsets;
  }

  /** Reads each partition up to its current end offset, or until the limit of records is reached. */
  async readToEnd(): Promise<void> {
    for (const { partition, offset: end } of await this.endOffsets()) {
      if (this.records.length === this.selection.limit) return;

      const position = this.#positions.get(partition);
      if (position !== undefined && position >= end) continue;
      this.#positions.set(partition, await this.#read(partition, position ?? this.selection.offset, end));
    }
  }

  async commit(): Promise<void> {
    const offsets = [...this.#positions].map(([partition, offset]) => ({
      topic: this.selection.topic,
      partition,
      offset,
    }));
    if (offsets.length > 0) await this.loop.call(this.client, { type: "commit", offsets }, "offsets");
  }

  /** Reads one partition up to `end` or the limit of records, and returns the offset to continue from. */
  async #read(partition: number, from: number | undefined, end: number): Promise<number> {
    const { loop, client, records } = this;
    const { topic, limit, timeoutMs } = this.selection;
    await loop.call(client, { type: "assign", topic, partition }, "done");
    if (from !== undefined) await loop.call(client, { type: "seek", topic, partition, offset: from }, "done");
    const position = async () => (await loop.call(client, { type: "position", topic, partition }, "offset")).offset;

    let next = await position();
    let progressAt = loop.engine.elapsed();
    while (next < end) {
      const polled = await loop.call(client, { type: "poll", timeoutMs: POLL_MS }, "records");
      for (const record of polled.records) {
        // A poll can return records that were appended after the end offset was read. They are left out.
        if (record.offset >= end) continue;
        records.push(record);
        if (records.length === limit) return record.offset + 1;
      }

      // The position also moves past transaction markers and aborted records.
      const previous = next;
      next = Math.min(await position(), end);
      if (next !== previous) progressAt = loop.engine.elapsed();
      if (loop.engine.elapsed() - progressAt > timeoutMs) {
        const message = `No records of ${topic}-${partition} at offset ${next} within ${timeoutMs} ms`;
        throw new KafkaError("TimeoutException", message);
      }
    }
    return next;
  }
}
