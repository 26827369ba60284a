// Loads the wasm modules for `createCluster` in a browser. It is separate from index.ts, which needs the site's
// bundler.

import * as codecs from "../../pkg/codecs.js";
import * as engine from "../../pkg/steplog.js";
import { initWasm } from "./load.js";
import { once } from "./once.js";

/** Loads the engine together with the codecs, since a client may send a compressed batch at any time. */
export const loadEngine = once(async () => {
  await Promise.all([
    initWasm(engine.default, new URL("../../pkg/steplog_bg.wasm", import.meta.url)),
    initWasm(codecs.default, new URL("../../pkg/codecs_bg.wasm", import.meta.url)),
  ]);
  engine.setCodecs(codecs.compress, codecs.decompress);
});
