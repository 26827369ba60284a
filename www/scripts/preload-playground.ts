// Gives index.html a small script that starts a playground's downloads before the page's own script has arrived.
import { createHash } from "node:crypto";
import type { Plugin, Rolldown } from "vite";

import { openingFile } from "../src/playground/still.js";

/** The modules that a playground imports on demand before it opens. */
const MODULES = /\/(src\/playground\/(playground|console)\.ts|src\/captions\.ts|pkg\/steplog\.js)$/;

/** It is a file, because a host's Content-Security-Policy may forbid an inline script. */
export function preloadPlayground(playgrounds: string[]): Plugin {
  return {
    name: "preload-playground",
    enforce: "post",
    generateBundle(_, bundle) {
      const page = bundle["index.html"];
      if (page?.type !== "asset") return;
      const engine = Object.keys(bundle).find((file) => /steplog_bg-.*\.wasm$/.test(file));
      const openings = playgrounds.map((name) => [name, openingFile(name)]);
      const source = `{
  const opening = new Map(${JSON.stringify(openings)}).get(new URLSearchParams(location.search).get("experiment"));
  const add = (link) => document.head.append(Object.assign(document.createElement("link"), link));
  if (opening) {
    for (const href of [${JSON.stringify(engine)}, opening]) add({ rel: "preload", as: "fetch", crossOrigin: "", href });
    for (const href of ${JSON.stringify(chunksOf(bundle))}) add({ rel: "modulepreload", href });
  }
}`;
      const fileName = `preload-${createHash("sha256").update(source).digest("hex").slice(0, 8)}.js`;
      this.emitFile({ type: "asset", fileName, source });
      page.source = String(page.source).replace("<script", `<script async src="./${fileName}"></script>\n    <script`);
    },
  };
}

/** Those of `MODULES`, and all that they import. */
function chunksOf(bundle: Rolldown.OutputBundle): string[] {
  const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
  const files = new Set(
    chunks.filter(({ moduleIds }) => moduleIds.some((id) => MODULES.test(id))).map(({ fileName }) => fileName),
  );
  for (const file of files)
    for (const other of chunks.find(({ fileName }) => fileName === file)?.imports ?? []) files.add(other);
  return [...files];
}
