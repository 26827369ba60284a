// Loads the wasm modules in Node.

import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

import * as codecs from "../../pkg/codecs.js";
import * as engine from "../../pkg/steplog.js";
import { isGzip } from "./gzip.js";

let isLoaded = false;

/**
 * Reads a wasm file. The package's files are gzipped, because it shares them with the site. Those of www/pkg are not.
 */
function readWasm(url: URL): Buffer<ArrayBuffer> {
  const bytes = readFileSync(url);
  if (!isGzip(bytes)) return bytes;

  // gzip's trailer has the decompressed size. With a single chunk that is large enough, nothing is copied.
  const size = bytes.readUInt32LE(bytes.length - 4);
  return gunzipSync(bytes, { chunkSize: size + 1 });
}

/**
 * Loads synchronously, because the bindings' other loader reads the global `Response`, and Node then loads its HTTP
 * client.
 */
export function loadEngine(): void {
  if (isLoaded) return;
  engine.initSync({ module: readWasm(new URL("../../pkg/steplog_bg.wasm", import.meta.url)) });
  codecs.initSync({ module: readWasm(new URL("../../pkg/codecs_bg.wasm", import.meta.url)) });
  engine.setCodecs(codecs.compress, codecs.decompress);
  isLoaded = true;
}
