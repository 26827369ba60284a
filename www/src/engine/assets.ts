// The files that are deployed beside the script: the wasm, compiled experiments, storyboards, and the tables for
// version 1 links.

import { decompressed, fetchFile } from "./load.js";
import { once } from "./once.js";

declare global {
  /** Set before the script runs where the files are not beside it: in a bundler's output, and in a single HTML file. */
  var steplogFiles: SiteFiles | undefined;
}

interface SiteFiles {
  locate(path: string): Promise<URL>;
  /** The length of a file's content, if the file is served with padding. */
  lengthOf?(path: string): Promise<number | undefined>;
  /** Replaces fetching. A file's URL then only names it in errors. */
  read?(path: string): Response | Promise<Response>;
  landingPage?: string;
}

/** vite.config.ts defines these three lists. */
declare const EXPERIMENTS: string[];
declare const EXERCISES: string[];
declare const VERSION_1_EXPERIMENTS: string[];

export const experimentNames: readonly string[] = EXPERIMENTS;
/** The names of the exercises. A page needs them to choose its layout before the catalog has loaded. */
export const exerciseNames: readonly string[] = EXERCISES;

/**
 * The `steplogFiles` for this copy of the script; a page may load several copies. The global is read at once, because a
 * later copy may set it to another version's files. It is read again in a microtask, because a bundler may run this
 * module just before the one that sets it.
 */
let files = globalThis.steplogFiles;
void Promise.resolve().then(() => (files ??= globalThis.steplogFiles));

/** The URL of a file of the site. Every chunk of the script is in the site's top directory. */
export function siteUrl(path: string): URL {
  // webpack takes `new URL(path, import.meta.url)` for a file to bundle, and warns that it cannot tell which.
  return new URL(import.meta.env.DEV ? `/${path}` : path, new URL(import.meta.url));
}

/** The URL of the page that lists and opens the experiments, if there is one. */
export function landingPage(): string | undefined {
  return files ? files.landingPage : siteUrl("./").href;
}

/** Where a data file of the site is served. */
export async function locate(path: string): Promise<URL> {
  return files ? files.locate(path) : siteUrl(path);
}

export async function fetchSiteFile(path: string): Promise<Response> {
  const response = await (files?.read?.(path) ?? fetchFile(await locate(path)));
  const length = await files?.lengthOf?.(path);
  return length === undefined ? response : new Response((await response.arrayBuffer()).slice(0, length));
}

const experiments = new Map<string, () => Promise<Uint8Array>>();

export function compiledExperiment(name: string): Promise<Uint8Array> {
  const load = experiments.get(name) ?? once(() => fetchExperiment(name));
  experiments.set(name, load);
  return load();
}

async function fetchExperiment(name: string): Promise<Uint8Array> {
  const response = await fetchSiteFile(`experiments/${encodeURIComponent(name)}.bin`);
  return new Uint8Array(await response.arrayBuffer());
}

/** The table that translates share links of release 0.1.0; empty for an experiment that the release did not have. */
export async function version1LinkTable(name: string): Promise<string> {
  if (!VERSION_1_EXPERIMENTS.includes(name)) return "";
  return fetchGzippedText(`links-v1/${name}.bin`);
}

export async function fetchGzippedText(path: string): Promise<string> {
  return gunzip(await fetchSiteFile(path));
}

export async function gunzip(response: Response): Promise<string> {
  return new Response(await decompressed(response)).text();
}
