// The only module that imports the wasm modules. Their types are generated from Rust.

import codecsFile from "../../pkg/codecs_bg.wasm?url";
import init, * as engine from "../../pkg/steplog.js";
import engineFile from "../../pkg/steplog_bg.wasm?url";
import { locate } from "./assets.js";
import { initWasm, loadChunk, type InitWasm } from "./load.js";
import { once } from "./once.js";

export type * from "../../pkg/steplog.js";

/** In the bundle, an imported file is its path in the site; see vite.config.ts. Elsewhere `init` takes it as it is. */
async function loadWasm(init: InitWasm, file: string): Promise<void> {
  if (import.meta.env.DEV || import.meta.env.SSR) await init({ module_or_path: file });
  else await initWasm(init, await locate(file));
}

export const loadEngine = once(() => loadWasm(init, engineFile));

/** The engine calls them synchronously, so they must be loaded before a run can meet a compressed batch. */
export const loadCodecs = once(async () => {
  const codecs = await loadChunk(import("../../pkg/codecs.js"));
  await Promise.all([loadWasm(codecs.default, codecsFile), loadEngine()]);
  engine.setCodecs(codecs.compress, codecs.decompress);
});

/** Loads the codecs if one of these setting values or link actions names one. */
export async function loadCodecsFor(texts: string[]): Promise<void> {
  if (texts.some((text) => engine.textNamesCodec(text))) await loadCodecs();
}

/** For the reader's own files, whose batches may use any codec. */
export async function emptyDirectory(): Promise<engine.Directory> {
  await loadCodecs();
  return new engine.Directory();
}

/** Compiles the text of an experiment file. Throws `file:line:column: message`. */
export async function compile(name: string, file: string, text: string): Promise<Uint8Array> {
  await loadEngine();
  return engine.compile(name, file, text);
}

export async function openSession(
  compiled: Promise<Uint8Array>,
  seed: bigint | undefined,
  knobs: Record<string, string>,
): Promise<engine.Session> {
  const [bytes] = await Promise.all([compiled, loadEngine()]);
  if (engine.namesCodec(bytes)) await loadCodecs();
  return new engine.Session(bytes, seed, knobs);
}
