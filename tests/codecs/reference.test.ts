// The four codecs against their reference implementations, in both directions, natively and in wasm.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { CODECS, type Codec, REFERENCES, filter, native, wasm } from "./implementations.js";

const KB = 1024;
const LARGEST = 8 * KB * KB;
/** The middle ones straddle the block sizes of snappy, lz4 and zstd. */
const SIZES = [100, 5000, 64 * KB, 128 * KB + 1, LARGEST];
const RATIOS = [1, 10, 100, 1000];

const noise = createHash("shake128", { outputLength: LARGEST }).digest();

/** Runs of random bytes between runs of one letter. An ideal encoder compresses this by `ratio`. */
function sample(size: number, ratio: number): Buffer {
  const run = 64;
  const data = Buffer.alloc(size, "a");
  for (let at = 0; at < size; at += run * ratio) noise.copy(data, at, at, at + run);
  return data;
}

const orders = (count: number): Buffer =>
  Buffer.from(Array.from({ length: count }, (_, i) => `{"id":${i + 1},"status":"paid","currency":"EUR"}`).join());

function checkDecoding(codec: Codec, data: Buffer): void {
  for (const [name, encode] of Object.entries(REFERENCES[codec].encoders)) {
    const label = `${data.length} bytes, ${name}`;
    const encoded = encode(data);
    assert.ok(native.decompress(codec, encoded, data.length).equals(data), `native: ${label}`);
    assert.ok(wasm.decompress(codec, encoded, 16 * LARGEST).equals(data), `wasm: ${label}`);
    if (data.length > 0) assert.throws(() => native.decompress(codec, encoded, data.length - 1), /TooLarge/, label);
  }
}

function checkEncoding(codec: Codec, data: Buffer, level = REFERENCES[codec].levels[0]): void {
  const label = `${data.length} bytes at level ${level}`;
  const encoded = native.compress(codec, data, level);
  assert.ok(REFERENCES[codec].decoder(encoded).equals(data), `the reference decodes ${label}`);
  assert.ok(wasm.compress(codec, data, level).equals(encoded), `wasm and native agree on ${label}`);
}

function checkBothWays(codec: Codec, data: Buffer): void {
  checkDecoding(codec, data);
  checkEncoding(codec, data);
}

const zstd = (...options: string[]) => filter("zstd", "-c", ...options);

test("the samples have their nominal ratios", () => {
  for (const ratio of RATIOS) {
    const measured = LARGEST / zstd()(sample(LARGEST, ratio)).length;
    assert.ok(measured > 0.75 * ratio && measured < 1.1 * ratio, `${measured} instead of ${ratio}`);
  }
});

for (const codec of CODECS) {
  for (const ratio of RATIOS)
    test(`${codec}: up to 8 MB at ratio ${ratio}`, () => {
      for (const size of SIZES) checkBothWays(codec, sample(size, ratio));
    });
  test(`${codec}: zeros, from 0 bytes to 8 MB`, () => {
    for (const size of [0, 1, LARGEST]) checkBothWays(codec, Buffer.alloc(size));
  });
  test(`${codec}: JSON records at several levels`, () => {
    for (const data of [orders(300), orders(4000)]) {
      checkDecoding(codec, data);
      for (const level of REFERENCES[codec].levels) checkEncoding(codec, data, level);
    }
  });
}

function assertRejected(frames: Buffer, referenceError: RegExp): void {
  assert.throws(() => REFERENCES.zstd.decoder(frames), referenceError);
  assert.throws(() => native.decompress("zstd", frames, LARGEST), /Corrupt/);
}

test("zstd: a wrong checksum is rejected in any frame", () => {
  for (const data of [Buffer.alloc(0), orders(300), sample(300 * KB, 1)])
    for (const options of [[], [`--stream-size=${data.length}`]]) {
      const good = zstd("--check", ...options)(data);
      const bad = Buffer.from(good.map((byte, at) => (at === good.length - 1 ? byte ^ 1 : byte)));
      for (const frames of [[bad], [good, bad], [bad, good]]) assertRejected(Buffer.concat(frames), /checksum/);
    }
});

test("zstd: the window may be 2^27 bytes and no larger", () => {
  const data = orders(300);
  const largest = zstd("--zstd=wlog=27")(data);
  const tooLarge = zstd("--zstd=wlog=28")(data);
  assert.deepEqual(native.decompress("zstd", largest, LARGEST), data);
  assertRejected(tooLarge, /too much memory/);
  assertRejected(Buffer.concat([largest, tooLarge]), /too much memory/);
});

test("zstd: a truncated frame is rejected", () => {
  const frame = zstd("--check")(orders(300));
  for (const missing of [1, 4, 5, 100]) assertRejected(frame.subarray(0, -missing), /premature end/);
});
