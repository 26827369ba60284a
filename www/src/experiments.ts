// Where experiments come from: owns their addresses. In: a name. Out: its compiled bytes, fetched once from beside this script.

import type { Localized } from "./engine.js";

/** Names of all experiments that run in a page; see vite.config.ts. */
declare const EXPERIMENTS: string[];
declare const VERSION_1_EXPERIMENTS: string[];
export const experimentNames: readonly string[] = EXPERIMENTS;

const base = new URL(import.meta.env.DEV ? "/experiments/" : "./experiments/", import.meta.url);
const fetched = new Map<string, Promise<Uint8Array>>();

/** Titles in the order of the names, for whoever lists them: a lab has its own. */
export async function experimentTitles(): Promise<Localized[]> {
  const response = await fetch(new URL("index.json", base));
  return ((await response.json()) as { title: Localized }[]).map(({ title }) => title);
}

export function experimentBytes(name: string): Promise<Uint8Array> {
  const known = fetched.get(name);
  if (known) return known;
  const bytes = fetchBytes(name);
  fetched.set(name, bytes);
  return bytes;
}

async function fetchBytes(name: string): Promise<Uint8Array> {
  if (!experimentNames.includes(name)) {
    throw new Error(`There is no experiment called “${name}”. There are: ${experimentNames.join(", ")}.`);
  }
  const response = await fetchAsset(`${name}.bin`);
  return new Uint8Array(await response.arrayBuffer());
}

/** The table that translates share links of release 0.1.0; empty for an experiment that the release did not have. */
export async function version1LinkTable(name: string): Promise<string> {
  if (!VERSION_1_EXPERIMENTS.includes(name)) return "";
  // Gzipped, but not called .gz: some servers would then have the browser decompress it first.
  const response = await fetchAsset(`../links-v1/${name}.bin`);
  return new Response(response.body?.pipeThrough(new DecompressionStream("gzip"))).text();
}

async function fetchAsset(path: string): Promise<Response> {
  const response = await fetch(new URL(path, base));
  if (!response.ok) throw new Error(`${response.url}: ${response.status} ${response.statusText}`);
  return response;
}
