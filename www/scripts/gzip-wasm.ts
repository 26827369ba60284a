// Stores the site's wasm files gzipped, because many hosts do not compress them. src/engine/load.ts decompresses them.
import { gzipSync } from "node:zlib";
import type { Plugin } from "vite";

export const gzipWasm: Plugin = {
  name: "gzip-wasm",
  generateBundle(_, bundle, isWritten) {
    for (const file of Object.values(bundle))
      if (isWritten && file.type === "asset" && file.fileName.endsWith(".wasm")) file.source = gzipSync(file.source);
  },
};
