// Loads the wasm modules in Node.

import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

import * as codecs from "../../pkg/codecs.js";
import * as engine from "../../pkg/steplog.js";
import { isGzip } from "./gzip.js";

let isLoaded = false;

/** The package shares the site's gzipped files. The build reads those of www/pkg. */
function readWasm(url: URL): Buffer<ArrayBuffer> {
  const bytes = readFileSync(url);
  // With one chunk of the size in gzip's trailer, nothing is copied.
  return isGzip(bytes) ? gunzipSync(bytes, { chunkSize: bytes.readUInt32LE(bytes.length - 4) + 1 }) : bytes;
}

/** Synchronous, because the bindings' other loader reads the global `Response`, which makes Node load its HTTP client. */
export function loadEngine(): void {
  if (isLoaded) return;
  engine.initSync({ module: readWasm(new URL("../../pkg/steplog_bg.wasm", import.meta.url)) });
  codecs.initSync({ module: readWasm(new URL("../../pkg/codecs_bg.wasm", import.meta.url)) });
  engine.setCodecs(codecs.compress, codecs.decompress);
  isLoaded = true;
}
