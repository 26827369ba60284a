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
  const { offset, recordsMax, waitMs, encoding, config } = settingsOf(options);
  const deadline = loop.engine.elapsed() + (waitMs ?? 0);

  // The application under test may have yet to create the topic.
  if (waitMs !== undefined) await loop.waitFor(() => loop.engine.partitions(topic).length > 0, waitMs);
  const allPartitions = partitionsOf(loop, topic).map(({ partition }) => partition);
  const chosen = optionalInteger("partition", options.partition, 0, allPartitions.length - 1);
  const partitions = chosen === undefined ? allPartitions : [chosen];

  const client = loop.input((engine) => engine.addClient({ kind: "consumer", config }));
  try {
    const timeoutMs = Number(config["default.api.timeout.ms"]);
    const reader = new TopicReader(loop, client, { topic, partitions, offset, recordsMax, timeoutMs });

    // This result is not used. The request waits for the leaders, and gives a send with acks=0 the time to arrive.
    await reader.endOffsets();
    await waitForReplication(loop, topic, partitions, timeoutMs);
    await reader.readToEnd();

    while (waitMs !== undefined && reader.records.length < recordsMax) {
      if (loop.engine.elapsed() >= deadline) {
        const message = `Got ${reader.records.length} of ${recordsMax} records of ${topic} within ${waitMs} ms`;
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
  /** The most records to return: the option `count` or `limit`. It is infinite if neither is given. */
  recordsMax: number;
  /** How long to wait for `recordsMax` records. Without the option `count` there is no wait, and this is undefined. */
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
    recordsMax: count ?? limit ?? Infinity,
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
 * Waits until consumers can read all that the leaders have now. The wait ends without an error after `timeoutMs`, or
 * once a fault prevents the replication.
 *
 * With acks=1, `produce` resolves before the record is replicated. On a new topic, replication can take a second,
 * because a follower starts to fetch the topic only after its previous fetch has returned.
 */
async function waitForReplication(
  loop: EventLoop,
  topic: string,
  partitions: number[],
  timeoutMs: number,
): Promise<void> {
  const deadline = loop.engine.elapsed() + timeoutMs;
  // The offsets from the high watermark to the leader's log end. Undefined if there are none, or if a fault keeps the
  // high watermark from advancing.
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
  /** Where to start in each partition. If this is undefined, the consumer chooses its own position. */
  offset: number | undefined;
  /** The most records to read from all partitions together. */
  recordsMax: number;
  /** The longest time without progress. */
  timeoutMs: number;
}

/** Reads the selected partitions one after another. It assigns its consumer to one partition at a time. */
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

  /** Reads each partition up to its current end offset, or until there are `recordsMax` records. */
  async readToEnd(): Promise<void> {
    for (const { partition, offset: end } of await this.endOffsets()) {
      if (this.records.length === this.selection.recordsMax) return;

      const position = this.#positions.get(partition);
      if (position !== undefined && position >= end) continue;

      const from = position ?? this.selection.offset;
      const reached = await this.#read(partition, from, end);
      this.#positions.set(partition, reached);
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

  /** Appends one partition's records to `records`, up to `end` or `recordsMax`. Returns the offset to continue from. */
  async #read(partition: number, from: number | undefined, end: number): Promise<number> {
    const { loop, client, records } = this;
    const { topic, recordsMax, timeoutMs } = this.selection;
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
        if (records.length === recordsMax) return record.offset + 1;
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
