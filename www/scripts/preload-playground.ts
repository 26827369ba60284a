// Gives index.html a small script that starts a playground's downloads before the page's own script has arrived, and
// shows the picture that prerender.ts puts into the page. It also lists those files for the pages that link to it.
import { createHash } from "node:crypto";
import type { Plugin, Rolldown } from "vite";

import { collectClicks } from "../src/playground/early-clicks.js";
import { openingFile } from "../src/playground/still.js";
import { PLAYGROUND_FILES } from "../src/site/prefetch-playground.js";

/** The modules that a playground imports on demand before it opens. */
const MODULES = /\/(src\/playground\/(playground|console)\.ts|src\/captions\.ts|pkg\/steplog\.js)$/;

/** A link or saved work opens with another picture. */
const SHOW_PICTURE = `() => {
    const language = /^zh/i.test(query.get("lang") ?? navigator.language) ? "zh" : "en";
    const template = document.getElementById(name + "-" + language);
    if (!template || location.hash || query.has("steplog") || customElements.get("step-playground")) return;
    try {
      if (localStorage.getItem("steplog:" + location.pathname + ":" + name)) return;
    } catch {}
    document.documentElement.lang = language;
    const [picture, clicked] = [Object.assign(document.createElement("div"), { id: "opening" }), []];
    const root = picture.attachShadow({ mode: "closed" });
    root.append(template.content);
    (${collectClicks})(root, clicked);
    document.querySelector("main").prepend(picture);
    globalThis.steplogOpening = { picture, clicked };
  }`;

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
  const query = new URLSearchParams(location.search);
  const name = query.get("experiment");
  const opening = new Map(${JSON.stringify(openings)}).get(name);
  const show = ${SHOW_PICTURE};
  const add = (link) => document.head.append(Object.assign(document.createElement("link"), link));
  if (opening) {
    for (const href of [${JSON.stringify(engine)}, opening]) add({ rel: "preload", as: "fetch", crossOrigin: "", href });
    for (const href of ${JSON.stringify(chunksOf(bundle))}) add({ rel: "modulepreload", href });
    if (document.readyState === "loading") document.addEventListener("readystatechange", show, { once: true });
    else show();
  }
}`;
      const fileName = `preload-${createHash("sha256").update(source).digest("hex").slice(0, 8)}.js`;
      this.emitFile({ type: "asset", fileName, source });
      this.emitFile({
        type: "asset",
        fileName: PLAYGROUND_FILES,
        source: JSON.stringify([engine, ...chunksOf(bundle)]),
      });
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
