// Builds the site into www/dist: the wasm, the compiled experiments and their storyboards, the book and the manual in
// both languages, and the script. The npm package is built from it.
import { cpSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "vite";

import { SCHEMA_FILE } from "../src/bin/authoring-files.js";
import type { StoryboardIndex } from "../src/lab/storyboards.js";
import { bundleChapterAssets } from "./book/assets.js";
import type { Experiments } from "./experiments.js";
import { writeLicenses } from "./licenses.js";
import { exampleFiles } from "./manual/examples.js";
import { TOP_PAGES } from "./manual/urls.js";
import { prerender } from "./prerender.js";
import { JAVA_SOURCES, writeJavaLibrary } from "./java-library.js";
import { step } from "./progress.js";
import { writeRedirects } from "./redirects.js";
import { root } from "./root.mjs";
import { indexBook } from "./search.js";
import { bundleSingleFileScript } from "./single-file.js";
import { unlessUpToDate } from "./up-to-date.js";
import { bindWasm, compileWasm } from "./wasm.js";
import { compileBindgen } from "./xtask.js";

export const siteDirectory = join(root, "www/dist");

/** Everything that the site and the package are made from, apart from the wasm. */
export const SITE_SOURCES = [
  ...["src", "scripts", "public/favicon.svg", "public/links-v1"].map((path) => `www/${path}`),
  ...["index.html", "embed.html", "export.html", "vite.config.ts", "tsconfig.json"].map((path) => `www/${path}`),
  ...["en", "zh", "lessons.toml", "listings.toml", "misconceptions.toml"].map((path) => `book/${path}`),
  "book/search.toml",
  "book/experiments",
  ...["oracle/facts", "fixtures/broker/differences.json"].map((path) => `tests/${path}`),
  ...["docs", ...Object.keys(TOP_PAGES), ...exampleFiles(), "LICENSE", "NOTICE"],
  ...[
    JAVA_SOURCES,
    "crate/xtask",
    "crate/src/native/cli/new",
    "crate/src/presentation/commands/commands.json",
    "crate/src/presentation/commands/options.json",
    "package.json",
    "package-lock.json",
  ],
];

interface SiteOptions {
  /**
   * `quick` compiles the wasm with light optimization, and leaves out the package. `draft` also leaves the storyboards
   * and the static pictures and facts to the engine in the page.
   */
  kind: "published" | "quick" | "draft";
  /** Experiment files to include beside the built-in ones. */
  files: string[];
}

/**
 * Compiles the wasm and wasm-bindgen, and then builds the site. `onPageReady` is called as soon as the lessons and the
 * playground work. If it is given, everything that they do not need is built after that call.
 */
export async function buildSite(options: SiteOptions, onPageReady?: () => Promise<void>): Promise<void> {
  const profile = options.kind === "published" ? "web-dist" : "dev";

  // The engine takes longest, and for a third of that time it uses one core. wasm-bindgen then gets the other.
  await Promise.all([
    step("Compile the engine to wasm", () => compileWasm(profile)),
    step("Compile wasm-bindgen", () => compileBindgen({ lowPriority: profile === "dev" })),
  ]);
  await step("Write the wasm's bindings", () => bindWasm(profile));
  await assembleSite(options, onPageReady);
}

/** Builds the site and the package from the wasm of an earlier build. */
export function assembleSite({ kind, files }: SiteOptions, onPageReady?: () => Promise<void>): Promise<void> {
  const inputs = ["www/pkg", ...SITE_SOURCES, ...files.map((file) => resolve(file))];
  const outputs = [
    siteDirectory,
    "www/public/experiments",
    "www/public/java",
    "www/public/storyboards",
    ...(kind === "published" ? ["dist"] : []),
  ];

  return unlessUpToDate("site", { inputs, outputs, variant: kind }, async () => {
    const [experiments, index] = await step("Render the experiments", () => renderExperiments({ kind, files }));
    await step("Bundle the page", () => bundlePage(siteDirectory));
    await onPageReady?.();
    await step("Store the storyboards", () => storeStoryboards(experiments, index));
    await step("Render the book", () => renderBook(experiments, siteDirectory));
    await step("Render the manual", () => renderManual(siteDirectory));
    if (kind !== "draft") await step("Render the static pictures", () => prerender(siteDirectory));
    await step("Index the book", () => indexBook(siteDirectory));
    await step("Write the redirects", () => writeRedirects(siteDirectory, "book", "manual"));
    if (kind === "published") await step("Build the npm package", () => buildPackage(siteDirectory));
  });
}

async function renderExperiments({ kind, files }: SiteOptions): Promise<[Experiments, StoryboardIndex]> {
  // These import the wasm's bindings, which do not exist when this module is loaded.
  const { compileExperiments, writeExperiments } = await import("./experiments.js");
  const { writeIndexAndOpenings } = await import("./storyboards.js");

  const experiments = compileExperiments(files);
  writeExperiments(experiments);
  writeJavaLibrary();
  return [experiments, writeIndexAndOpenings([...experiments.compiled.values()], kind !== "draft")];
}

async function storeStoryboards({ compiled }: Experiments, index: StoryboardIndex): Promise<void> {
  const { storyboardDirectory, writeStoryboards } = await import("./storyboards.js");
  writeStoryboards([...compiled.values()], index);
  cpSync(storyboardDirectory, join(siteDirectory, "storyboards"), { recursive: true });
}

async function bundlePage(outDir: string): Promise<void> {
  await build({ root: join(root, "www"), logLevel: "warn", build: { outDir, emptyOutDir: true } });
  writeLicenses(outDir);
  cpSync(join(root, "crate/src/native/cli/new", SCHEMA_FILE), join(outDir, SCHEMA_FILE));
  await bundleSingleFileScript(outDir);
  await bundleChapterAssets(outDir);
}

/** The renderer of Markdown imports the wasm's bindings, which do not exist when this module is loaded. */
const renderBook = async (experiments: Experiments, site: string): Promise<void> =>
  (await import("./book/index.js")).renderBook(experiments, site);
const renderManual = async (site: string): Promise<void> => (await import("./manual/index.js")).renderManual(site);

/** Imports package.ts only on demand, because it loads the TypeScript compiler, which takes seconds. */
const buildPackage = async (site: string): Promise<void> => (await import("./package.js")).buildPackage(site);

/** Builds only the package, from the wasm and experiments of an earlier build. */
