// Loads the wasm modules for `createCluster`. It is separate from index.ts, which also imports the lessons' engine.

import * as codecs from "../../pkg/codecs.js";
import * as playground from "../../pkg/playground.js";
import { once } from "./once.js";

export type * from "../../pkg/playground.js";

export type ReadWasm = (url: URL) => Promise<Response | BufferSource>;

/** Includes the codecs, since a client may send a compressed batch at any time. */
export const loadClusterEngine = once(async (read: ReadWasm) => {
  const [engineWasm, codecsWasm] = await Promise.all([
    read(new URL("../../pkg/playground_bg.wasm", import.meta.url)),
    read(new URL("../../pkg/codecs_bg.wasm", import.meta.url)),
  ]);
  await Promise.all([
    playground.default({ module_or_path: engineWasm }),
    codecs.default({ module_or_path: codecsWasm }),
  ]);
  playground.setCodecs(codecs.compress, codecs.decompress);
  return { EmbeddedCluster: playground.EmbeddedCluster };
});
