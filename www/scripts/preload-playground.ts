// Adds src/site/preload.ts to index.html, with the names of a playground's files. It also lists them for the pages that
// link to the playground.
import { createHash } from "node:crypto";
import { join } from "node:path";
import { type Plugin, type Rolldown, build } from "vite";

import type { Preloads } from "../src/site/preload.js";
import { PLAYGROUND_FILES } from "../src/site/prepare-playground.js";
import { PLAYGROUND_MODULES } from "./chunks.js";

/** Bundles preload.ts separately. As a part of the site's bundle, it would wait for the chunks that it shares. */
async function bundleScript(preloads: Preloads): Promise<string> {
  const input = join(import.meta.dirname, "../src/site/preload.ts");
  const { output } = (await build({
    configFile: false,
    logLevel: "warn",
    define: { PRELOADS: JSON.stringify(preloads) },
    build: { write: false, rolldownOptions: { input, output: { format: "iife" } } },
  })) as Rolldown.RolldownOutput;
  return output[0].code;
}

/** Adds the script as a file, because a host's Content-Security-Policy may forbid an inline script. */
export function preloadPlayground(playgrounds: string[]): Plugin {
  return {
    name: "preload-playground",
    enforce: "post",
    async generateBundle(_, bundle) {
      const page = bundle["index.html"];
      if (page?.type !== "asset") return;
      const engine = Object.keys(bundle).find((file) => /steplog_bg-.*\.wasm$/.test(file));
      if (!engine) throw new Error("the bundle has no engine");

      const chunks = chunksOf(bundle);
      const source = await bundleScript({ playgrounds, engine, chunks });

      const fileName = `preload-${createHash("sha256").update(source).digest("hex").slice(0, 8)}.js`;
      this.emitFile({ type: "asset", fileName, source });
      this.emitFile({
        type: "asset",
        fileName: PLAYGROUND_FILES,
        source: JSON.stringify([engine, ...chunks]),
      });

      page.source = String(page.source).replace("<script", `<script async src="./${fileName}"></script>\n    <script`);
    },
  };
}

/** The file names of the chunks that contain `PLAYGROUND_MODULES`, and of all chunks that those import. */
function chunksOf(bundle: Rolldown.OutputBundle): string[] {
  const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
  const hasPlaygroundModule = ({ moduleIds, facadeModuleId }: Rolldown.OutputChunk): boolean =>
    PLAYGROUND_MODULES.some((id) => id === facadeModuleId || moduleIds.includes(id));
  const files = new Set(chunks.filter(hasPlaygroundModule).map(({ fileName }) => fileName));

  // The loop also visits the files that it adds.
  for (const file of files) {
    const imports = chunks.find(({ fileName }) => fileName === file)?.imports ?? [];
    for (const imported of imports) files.add(imported);
  }
  return [...files];
}
