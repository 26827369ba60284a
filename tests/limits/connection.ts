// A minimal Kafka client for measurements: one request at a time, without a library's retries and back-off.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type Socket, connect } from "node:net";

export type Topic = { name: string; partitions: number[] };

const int16 = (value: number) => Buffer.from(new Int16Array([value]).buffer).reverse();
const int32 = (value: number) => Buffer.from(new Int32Array([value]).buffer).reverse();
const int64 = (value: number) => Buffer.from(new BigInt64Array([BigInt(value)]).buffer).reverse();
const text = (value: string) => Buffer.concat([int16(value.length), Buffer.from(value)]);
const array = <T>(items: T[], encode: (item: T) => Buffer[]) =>
  Buffer.concat([int32(items.length), ...items.flatMap(encode)]);
const perPartition = (topics: Topic[], encode: () => Buffer[]) =>
  array(topics, ({ name, partitions }) => [text(name), array(partitions, (index) => [int32(index), ...encode()])]);

function crc32c(bytes: Buffer) {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc;
}

/** A batch with one record whose value is "x". */
function batch() {
  const record = Buffer.from([14, 0, 0, 0, 1, 2, 120, 0]);
  const now = int64(Date.now());
  const noProducer = [int64(-1), int16(-1), int32(-1)];
  const checked = Buffer.concat([int16(0), int32(0), now, now, ...noProducer, int32(1), record]);
  const header = [int64(0), int32(checked.length + 9), int32(-1), Buffer.from([2]), int32(crc32c(checked))];
  return Buffer.concat([...header, checked]);
}

class Reader {
  #position = 8;
  constructor(readonly frame: Buffer) {}
  skip(bytes: number) {
    this.#position += Math.max(bytes, 0);
    return this;
  }
  int16() {
    return this.frame.readInt16BE(this.skip(2).#position - 2);
  }
  int32() {
    return this.frame.readInt32BE(this.skip(4).#position - 4);
  }
  text() {
    const length = Math.max(this.int16(), 0);
    return this.frame.toString("utf8", this.#position, this.skip(length).#position);
  }
  array<T>(read: () => T) {
    return Array.from({ length: this.int32() }, read);
  }
  perPartition<T>(read: () => T) {
    return this.array(() => (this.text(), this.array(() => (this.skip(4), read())))).flat();
  }
}

export class Connection {
  readonly #chunks: AsyncIterator<Buffer>;

  private constructor(
    readonly socket: Socket,
    readonly hasPeers: boolean,
  ) {
    this.#chunks = socket[Symbol.asyncIterator]();
  }

  static async open(address: string) {
    const [host, port] = address.split(/[:,]/);
    const socket = connect({ port: Number(port), host, noDelay: true });
    await once(socket, "connect");
    return new Connection(socket, address.includes(","));
  }

  async #call(key: number, version: number, ...body: Buffer[]) {
    const request = Buffer.concat([int16(key), int16(version), int32(0), text("limits"), ...body]);
    this.socket.write(Buffer.concat([int32(request.length), request]));
    const chunks: Buffer[] = [];
    for (let received = 0, size = Infinity; received < size;) {
      const next = await this.#chunks.next();
      assert(!next.done, "the broker closed the connection");
      chunks.push(next.value);
      received += next.value.length;
      if (size === Infinity && received >= 4) size = 4 + Buffer.concat(chunks).readInt32BE(0);
    }
    return new Reader(Buffer.concat(chunks));
  }

  async apiVersions() {
    await this.#call(18, 0);
  }

  /** Of several brokers, the first gets every partition that has one replica. */
  async createTopics(topics: Topic[], replicas: number) {
    const encode = ({ name, partitions }: Topic) =>
      replicas === 1 && this.hasPeers
        ? [text(name), int32(-1), int16(-1), array(partitions, (index) => [int32(index), int32(1), int32(1)]), int32(0)]
        : [text(name), int32(partitions.length), int16(replicas), int64(0)];
    const response = (await this.#call(19, 2, array(topics, encode), int32(60_000), Buffer.from([0]))).skip(4);
    return response.array(() => (response.text(), { error: response.int16(), message: response.text() }));
  }

  /** The error code of each topic. */
  async deleteTopics(topics: Topic[]) {
    const names = array(topics, ({ name }) => [text(name)]);
    const response = (await this.#call(20, 1, names, int32(60_000))).skip(4);
    return response.array(() => (response.text(), response.int16()));
  }

  /** The leader and ISR of every partition in the cluster. */
  async metadata() {
    const response = await this.#call(3, 1, int32(-1));
    response.array(() => response.skip(4).text() + response.skip(4).text());
    const ids = () => response.array(() => response.int32());
    const partition = () => ({
      index: response.skip(2).int32(),
      leader: response.int32(),
      replicas: ids(),
      isr: ids(),
    });
    return response
      .skip(4)
      .array(() => (response.skip(2).text(), response.skip(1).array(partition)))
      .flat();
  }

  /** The error code of ListOffsets for each partition: 0 once the broker serves it as its leader. */
  async listOffsets(topics: Topic[]) {
    const latest = perPartition(topics, () => [int64(-1)]);
    const response = await this.#call(2, 1, int32(-1), latest);
    return response.perPartition(() => [response.int16(), response.skip(16)][0]);
  }

  /** Appends one record to each partition with acks=all, and returns the error codes. */
  async produce(topics: Topic[]) {
    const records = batch();
    const data = perPartition(topics, () => [int32(records.length), records]);
    const response = await this.#call(0, 3, int16(-1), int16(-1), int32(60_000), data);
    return response.perPartition(() => [response.int16(), response.skip(16)][0]);
  }

  /** The bytes of records that each partition returns from offset 0. */
  async fetch(topics: Topic[]) {
    const limits = [int32(-1), int32(0), int32(0), int32(1 << 26), Buffer.from([0])];
    const fromStart = perPartition(topics, () => [int64(0), int32(1 << 20)]);
    const response = (await this.#call(1, 4, ...limits, fromStart)).skip(4);
    return response.perPartition(() => {
      response.skip(18).array(() => response.skip(16));
      const bytes = response.int32();
      response.skip(bytes);
      return bytes;
    });
  }
}
