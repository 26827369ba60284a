// `Cluster.consume`: one short-lived consumer that reads up to the end offsets that it finds at its start.

import type { FetchedRecord, PartitionOffset } from "../engine/cluster.js";
import { checkOptions, INT32_MAX, oneOf, optionalInteger, properties, text } from "./arguments.js";
import { CLIENT_DEFAULTS } from "./client-defaults.js";
import type { EventLoop } from "./event-loop.js";
import { KafkaError } from "./kafka-error.js";
import type { ConsumedRecord, ConsumeOptions, TopicDescription } from "./types.js";

const POLL_MS = 50;
const REPLICATION_POLL_MS = 5;

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export async function consume(
  loop: EventLoop,
  { name: topic, partitions: all }: TopicDescription,
  options: ConsumeOptions = {},
): Promise<ConsumedRecord<string | Uint8Array>[]> {
  checkOptions("the options of consume", options, ["partition", "offset", "group", "limit", "encoding", "config"]);
  const only = optionalInteger("partition", options.partition, 0, all.length - 1);
  const offset = optionalInteger("offset", options.offset, 0, Number.MAX_SAFE_INTEGER);
  const limit = optionalInteger("limit", options.limit, 0, INT32_MAX) ?? Infinity;
  const encoding = oneOf("encoding", options.encoding ?? "utf8", ["utf8", "bytes"]);
  const group = options.group === undefined ? {} : { "group.id": text("group", options.group) };
  const config = {
    ...CLIENT_DEFAULTS.consumer,
    ...properties(options.config),
    ...group,
    "enable.auto.commit": "false",
  };

  const client = loop.input((engine) => engine.addClient({ kind: "consumer", config }));
  try {
    const timeoutMs = Number(config["default.api.timeout.ms"]);
    const reader = new PartitionReader(loop, client, topic, timeoutMs);
    const partitions = only === undefined ? all.map(({ partition }) => partition) : [only];
    const endOffsets = async () =>
      (await loop.call(client, { type: "endOffsets", topic, partitions }, "offsets")).offsets;
    // The first request waits for the leaders, and gives a send with acks=0 the time to arrive.
    await endOffsets();
    await replicated(loop, topic, partitions, timeoutMs);
    const ends = await endOffsets();
    const records: FetchedRecord[] = [];
    const offsets: PartitionOffset[] = [];
    for (const { partition, offset: end } of ends) {
      if (records.length === limit) break;
      offsets.push({ topic, partition, offset: await reader.read(partition, offset, end, limit, records) });
    }
    if (options.group !== undefined && offsets.length > 0) {
      await loop.call(client, { type: "commit", offsets }, "offsets");
    }
    const decode = (data?: Uint8Array) => (data && encoding === "utf8" ? decoder.decode(data) : (data ?? null));
    return records.map(({ partition, offset, timestamp, key, value, headers }) => ({
      topic,
      partition,
      offset,
      timestamp,
      key: decode(key),
      value: decode(value),
      headers: Object.fromEntries(headers.map(({ name, value }) => [name, decode(value)])),
    }));
  } finally {
    if (!loop.isClosed) loop.input((engine) => engine.removeClient(client));
  }
}

/**
 * Waits until consumers can read what the leaders have now, unless a fault prevents it. With acks=1 the response comes
 * earlier: a follower starts to fetch a new topic only after its previous fetch, up to a second later.
 */
async function replicated(loop: EventLoop, topic: string, partitions: number[], timeoutMs: number): Promise<void> {
  const deadline = loop.engine.elapsed() + timeoutMs;
  const replicating = (partition: number) => loop.engine.replicating(topic, partition);
  const targets = partitions.flatMap((partition) => {
    const offsets = replicating(partition);
    return offsets ? { partition, end: offsets.end } : [];
  });
  const isBehind = () => targets.some(({ partition, end }) => (replicating(partition)?.start ?? end) < end);
  while (isBehind() && loop.engine.elapsed() < deadline) await loop.sleep(REPLICATION_POLL_MS);
}

class PartitionReader {
  constructor(
    private readonly loop: EventLoop,
    private readonly client: number,
    private readonly topic: string,
    private readonly timeoutMs: number,
  ) {}

  /** Appends the records before `end` until `records` has `limit` of them. Returns the offset to continue from. */
  async read(partition: number, from: number | undefined, end: number, limit: number, records: FetchedRecord[]) {
    const { loop, client, topic } = this;
    await loop.call(client, { type: "assign", topic, partition }, "done");
    if (from !== undefined) await loop.call(client, { type: "seek", topic, partition, offset: from }, "done");
    const position = async () => (await loop.call(client, { type: "position", topic, partition }, "offset")).offset;

    let next = await position();
    let progressAt = loop.engine.elapsed();
    while (next < end) {
      const polled = await loop.call(client, { type: "poll", timeoutMs: POLL_MS }, "records");
      for (const record of polled.records) {
        if (record.offset < end && records.push(record) === limit) return record.offset + 1;
      }
      // The position also moves past transaction markers and aborted records.
      const previous = next;
      next = Math.min(await position(), end);
      if (next !== previous) progressAt = loop.engine.elapsed();
      if (loop.engine.elapsed() - progressAt > this.timeoutMs) {
        const message = `No records of ${topic}-${partition} at offset ${next} within ${this.timeoutMs} ms`;
        throw new KafkaError("TimeoutException", message);
      }
    }
    return next;
  }
}
