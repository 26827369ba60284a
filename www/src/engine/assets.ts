// The files that are deployed beside the script: compiled experiments, and the tables for version 1 links.

/** Defined in vite.config.ts. */
declare const EXPERIMENTS: string[];
declare const VERSION_1_EXPERIMENTS: string[];

export const experimentNames: readonly string[] = EXPERIMENTS;

/** The URL of a file of the site. Every chunk of the script is in the site's top directory. */
export function siteUrl(path: string): URL {
  return new URL(import.meta.env.DEV ? `/${path}` : path, import.meta.url);
}

export async function fetchFile(url: URL): Promise<Response> {
  const response = await fetch(url).catch((error: unknown) => {
    throw new Error(`${url.href}: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  });
  if (!response.ok) throw new Error(`${url.href}: ${response.status} ${response.statusText}`);
  return response;
}

export async function compiledExperiment(name: string): Promise<Uint8Array> {
  const response = await fetchFile(siteUrl(`experiments/${encodeURIComponent(name)}.bin`));
  return new Uint8Array(await response.arrayBuffer());
}

/** The table that translates share links of release 0.1.0; empty for an experiment that the release did not have. */
export async function version1LinkTable(name: string): Promise<string> {
  if (!VERSION_1_EXPERIMENTS.includes(name)) return "";
  // Gzipped, but not called .gz: some servers would then have the browser decompress it first.
  const response = await fetchFile(siteUrl(`links-v1/${name}.bin`));
  return new Response(response.body?.pipeThrough(new DecompressionStream("gzip"))).text();
}
