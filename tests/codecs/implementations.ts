// The implementations under comparison: our codecs, natively and in wasm, and the reference programs.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";

import * as module from "../../www/pkg/codecs.js";
import { root } from "../../www/scripts/root.mjs";
import { built } from "../support/binary.mjs";

export const CODECS = ["gzip", "snappy", "lz4", "zstd"] as const;
export type Codec = (typeof CODECS)[number];
type Filter = (input: Buffer) => Buffer;

export const filter =
  (program: string, ...args: string[]): Filter =>
  (input) =>
    execFileSync(program, args, { input, maxBuffer: Infinity, stdio: "pipe" });

const example = built("quick", "examples/codec");

export const native = {
  compress: (codec: Codec, input: Buffer, level: number) => filter(example, codec, "compress", `${level}`)(input),
  decompress: (codec: Codec, input: Buffer, limit: number) => filter(example, codec, "decompress", `${limit}`)(input),
};

module.initSync({ module: readFileSync(join(root, "www/pkg/codecs_bg.wasm")) });
const id = (codec: Codec): number => CODECS.indexOf(codec) + 1;

export const wasm: typeof native = {
  compress: (codec, input, level) => Buffer.from(module.compress(id(codec), input, level) ?? []),
  decompress: (codec, input, limit) => Buffer.from(module.decompress(id(codec), input, limit)),
};

/** Google's libsnappy has no program of its own. Debian's kafka-python adds snappy-java's framing to it. */
const snappy = (call: string): Filter =>
  filter(
    "/usr/bin/python3",
    "-c",
    `import sys; from kafka.codec import *; data = sys.stdin.buffer.read(); sys.stdout.buffer.write(${call})`,
  );

interface Reference {
  /** Kafka's default first, then others from its range. */
  levels: [number, ...number[]];
  encoders: Record<string, Filter>;
  decoder: Filter;
}

export const REFERENCES: Record<Codec, Reference> = {
  gzip: {
    levels: [-1, 1, 9],
    encoders: { zlib: (input) => gzipSync(input), "GNU gzip": filter("gzip", "-1") },
    decoder: (input) => gunzipSync(input),
  },
  snappy: {
    levels: [0],
    encoders: { framed: snappy("snappy_encode(data)"), "bare block": snappy("snappy.compress(data)") },
    // kafka-python does not recognize a stream that has a header and no chunks.
    decoder: snappy('b"" if data == snappy_encode(b"") else snappy_decode(data)'),
  },
  lz4: {
    levels: [9, 1, 17],
    encoders: {
      "64 KB blocks": filter("lz4", "-c", "-B4", "--no-frame-crc"),
      "4 MB blocks with checksums": filter("lz4", "-c", "-3", "-B7", "-BX"),
    },
    decoder: filter("lz4", "-dc"),
  },
  zstd: {
    levels: [3, -7, 1, 9, 19, 22],
    encoders: {
      "streamed, as Java and librdkafka send it": filter("zstd", "-c", "--no-check"),
      "with content size and checksum": (input) => filter("zstd", "-c", "-7", `--stream-size=${input.length}`)(input),
    },
    decoder: filter("zstd", "-dc"),
  },
};
