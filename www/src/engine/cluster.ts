// Loads the wasm modules for `createCluster`. It is separate from index.ts, which needs the site's bundler.

import * as codecs from "../../pkg/codecs.js";
import * as engine from "../../pkg/steplog.js";
import { once } from "./once.js";

export type * from "../../pkg/steplog.js";

/** Reads a wasm file and gives it to the `init` function of its bindings. */
export type LoadWasm = (
  init: (options: { module_or_path: Response | BufferSource | string }) => Promise<unknown>,
  url: URL,
) => Promise<unknown>;

/** Includes the codecs, since a client may send a compressed batch at any time. */
export const loadClusterEngine = once(async (load: LoadWasm) => {
  await Promise.all([
    load(engine.default, new URL("../../pkg/steplog_bg.wasm", import.meta.url)),
    load(codecs.default, new URL("../../pkg/codecs_bg.wasm", import.meta.url)),
  ]);
  engine.setCodecs(codecs.compress, codecs.decompress);
  return { EmbeddedCluster: engine.EmbeddedCluster };
});
