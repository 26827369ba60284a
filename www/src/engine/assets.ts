// The files that are deployed beside the script: the wasm, compiled experiments, and the tables for version 1 links.

import { messageOf } from "../error-message.js";

declare global {
  /** Set before the script runs where the files are not beside it: in a bundler's output, and in a single HTML file. */
  var steplogFiles: { locate(path: string): Promise<URL>; landingPage?: string } | undefined;
}

/** Defined in vite.config.ts. */
declare const EXPERIMENTS: string[];
declare const VERSION_1_EXPERIMENTS: string[];

export const experimentNames: readonly string[] = EXPERIMENTS;

/** The URL of a file of the site. Every chunk of the script is in the site's top directory. */
export function siteUrl(path: string): URL {
  return new URL(import.meta.env.DEV ? `/${path}` : path, import.meta.url);
}

/** The URL of the page that lists and opens the experiments, if there is one. */
export function landingPage(): string | undefined {
  return globalThis.steplogFiles ? globalThis.steplogFiles.landingPage : siteUrl("./").href;
}

export async function fetchSiteFile(path: string): Promise<Response> {
  return fetchFile(globalThis.steplogFiles ? await globalThis.steplogFiles.locate(path) : siteUrl(path));
}

export async function fetchFile(url: URL): Promise<Response> {
  const response = await fetch(url).catch((error: unknown) => {
    throw new Error(`${url.href}: ${messageOf(error)}`, { cause: error });
  });
  if (!response.ok) throw new Error(`${url.href}: ${response.status} ${response.statusText}`);
  return response;
}

export async function compiledExperiment(name: string): Promise<Uint8Array> {
  const response = await fetchSiteFile(`experiments/${encodeURIComponent(name)}.bin`);
  return new Uint8Array(await response.arrayBuffer());
}

/** The table that translates share links of release 0.1.0; empty for an experiment that the release did not have. */
export async function version1LinkTable(name: string): Promise<string> {
  if (!VERSION_1_EXPERIMENTS.includes(name)) return "";
  // Gzipped, but not called .gz: some servers would then have the browser decompress it first.
  const response = await fetchSiteFile(`links-v1/${name}.bin`);
  return new Response(response.body?.pipeThrough(new DecompressionStream("gzip"))).text();
}
