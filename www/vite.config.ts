// Builds the script and the pages. All URLs are relative, so the site works under any path.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { Features, transform } from "lightningcss";
import { type Plugin, defineConfig } from "vite";

import { gzipWasm } from "./scripts/gzip-wasm.js";
import { noPreloadHelper } from "./scripts/no-preload-helper.js";
import { earlyRuntime, onDemandChunks } from "./scripts/chunks.js";
import { preloadPlayground } from "./scripts/preload-playground.js";
import type { Catalog } from "./src/catalog/catalog.js";
import { isPlayground } from "./src/catalog/location.js";

const inWww = (path: string): string => join(import.meta.dirname, path);

/** The list of experiments, which scripts/experiments.ts has written. */
const catalog = JSON.parse(readFileSync(inWww("public/experiments/index.json"), "utf8")) as Catalog;
const names = catalog.experiments.map(({ name }) => name);
const version1 = readdirSync(inWww("public/links-v1")).map((file) => basename(file, ".bin"));

/** These modules stay in the script of their own entry, so that a host's page does not download them. */
const ENTRY_ONLY = /(\/main\.ts|-page\.ts|\/(prefetch|prepare)-playground\.ts|\.css|\.html)$/;

/** Lit's DOM shim copies every global on load, and reading `localStorage` throws where the browser blocks storage. */
const noCopyOfGlobals: Plugin = {
  name: "no-copy-of-globals",
  transform: {
    filter: { id: /ssr-dom-shim\/index\.js$/ },
    handler: (code) => code.replace("Object.assign(this, globalThis, {", "Object.assign(this, {"),
  },
};

/** The minifier leaves template literals alone. This minifies those that are plain CSS. */
const minifyStyles: Plugin = {
  name: "minify-styles",
  transform: {
    filter: { id: /\/src\/.*\.ts$/, code: "css`" },
    handler: (code, filename) =>
      code.replace(/(?<=\scss`)[^`$\\]*(?=`)/g, (styles) =>
        String(transform({ filename, code: Buffer.from(styles), minify: true, include: Features.MediaQueries }).code),
      ),
  },
};

/** Removes the indentation of the first load's templates, which the book's static pictures also do without. */
const unindentTemplates: Plugin = {
  name: "unindent-templates",
  transform: {
    filter: { id: /\/src\/(lab\/.*|views\/cluster\/.*|elements\/step-lab|dom\/icons)\.ts$/, code: "html`" },
    handler: (code) => code.replace(/\n +/g, "\n"),
  },
};

export default defineConfig({
  plugins: [
    noPreloadHelper,
    noCopyOfGlobals,
    minifyStyles,
    gzipWasm,
    earlyRuntime,
    unindentTemplates,
    preloadPlayground(names.filter(isPlayground)),
  ],
  base: "./",
  appType: "mpa",
  define: {
    EXPERIMENTS: JSON.stringify(names),
    EXERCISES: JSON.stringify(catalog.experiments.filter(({ isExercise }) => isExercise).map(({ name }) => name)),
    // Written by scripts/storyboards.ts.
    STORYBOARDS: readFileSync(inWww("public/storyboards/index.json"), "utf8"),
    ENGINE_BYTES: statSync(inWww("pkg/steplog_bg.wasm")).size,
    VERSION_1_EXPERIMENTS: JSON.stringify(version1),
  },
  // Lit's build for Node also works in browsers, and lets a server-rendered host import step-lab.js.
  resolve: { conditions: ["module", "node", "production"] },
  // The script names a file by its path in the site, which engine/assets.ts resolves.
  experimental: {
    renderBuiltUrl: (file, { hostType }) =>
      hostType === "js" ? { runtime: JSON.stringify(file) } : { relative: true },
  },
  preview: { cors: true },
  build: {
    target: "es2022",
    assetsInlineLimit: 0,
    license: { fileName: "third-party-licenses.txt" },
    // A host's bundler renames the chunks, so the script cannot preload them by name.
    modulePreload: {
      polyfill: false,
      resolveDependencies: (_, chunks, { hostType }) => (hostType === "js" ? [] : chunks),
    },
    rolldownOptions: {
      // On a busy machine it warns that plugins are slow.
      checks: { bundlerTimings: false },
      input: {
        "step-lab": inWww("src/site/main.ts"),
        index: inWww("index.html"),
        embed: inWww("embed.html"),
        export: inWww("export.html"),
      },
      output: {
        // Hosts name step-lab.js, so it has no hash. engine/assets.ts needs every chunk in the top directory.
        entryFileNames: ({ name }) => (name === "step-lab" ? "step-lab.js" : "[name]-[hash].js"),
        chunkFileNames: "[name]-[hash].js",
        // One chunk defines the elements. It is not step-lab.js itself, because on-demand chunks import it:
        // a host that includes step-lab.js?v=2 would run it twice.
        codeSplitting: {
          groups: [{ name: "core", tags: ["$initial"], test: (id) => !ENTRY_ONLY.test(id) }, onDemandChunks()],
        },
      },
    },
  },
});
