// Loads the wasm modules in Node.

import { readFileSync } from "node:fs";

import * as codecs from "../../pkg/codecs.js";
import * as engine from "../../pkg/steplog.js";

let isLoaded = false;

/** Synchronous, because the bindings' other loader reads the global `Response`, which makes Node load its HTTP client. */
export function loadEngine(): void {
  if (isLoaded) return;
  engine.initSync({ module: readFileSync(new URL("../../pkg/steplog_bg.wasm", import.meta.url)) });
  codecs.initSync({ module: readFileSync(new URL("../../pkg/codecs_bg.wasm", import.meta.url)) });
  engine.setCodecs(codecs.compress, codecs.decompress);
  isLoaded = true;
}
