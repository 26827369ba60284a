// The only module that imports the wasm modules. Their types are generated from Rust.

import type { Directory, Session } from "../../pkg/playground.js";
import init, {
  Directory as LessonDirectory,
  Session as LessonSession,
  namesCodec,
  setCodecs,
  textNamesCodec,
} from "../../pkg/steplog.js";
import codecsFile from "../../pkg/codecs_bg.wasm?url";
import playgroundFile from "../../pkg/playground_bg.wasm?url";
import engineFile from "../../pkg/steplog_bg.wasm?url";
import { locate } from "./assets.js";
import { initWasm, loadChunk, type InitWasm } from "./load.js";
import { once } from "./once.js";

// The playground build exports everything that the other does.
export type * from "../../pkg/playground.js";
export { settingKeys } from "../../pkg/steplog.js";

/** In the bundle, an imported file is its path in the site; see vite.config.ts. Elsewhere `init` takes it as it is. */
async function loadWasm(init: InitWasm, file: string): Promise<void> {
  if (import.meta.env.DEV || import.meta.env.SSR) await init({ module_or_path: file });
  else await initWasm(init, await locate(file));
}

export const loadEngine = once(() => loadWasm(init, engineFile));

const fetchCodecs = once(async () => {
  const codecs = await loadChunk(import("../../pkg/codecs.js"));
  await loadWasm(codecs.default, codecsFile);
  return codecs;
});

async function loadCodecs(): Promise<void> {
  const { compress, decompress } = await fetchCodecs();
  setCodecs(compress, decompress);
}

const loadPlayground = once(async () => {
  const playground = await loadChunk(import("../../pkg/playground.js"));
  await loadWasm(playground.default, playgroundFile);
  return playground;
});

export type PlaygroundEngine = Awaited<ReturnType<typeof loadPlayground>>;

/** The engine with the TOML reader and the console's tools. It has the codecs, since a command may need one at any time. */
export const loadPlaygroundEngine = once(async () => {
  const [engine, { compress, decompress }] = await Promise.all([loadPlayground(), fetchCodecs()]);
  engine.setCodecs(compress, decompress);
  return engine;
});

/** Loads the codecs if one of these setting values or link actions names one. The engine calls them synchronously. */
export async function loadCodecsFor(texts: string[]): Promise<void> {
  if (texts.some((text) => textNamesCodec(text))) await loadCodecs();
}

/** For the reader's own files, whose batches may use any codec. */
export async function emptyDirectory(): Promise<Directory> {
  await loadEngine();
  await loadCodecs();
  return new LessonDirectory();
}

/** Compiles the text of an experiment file. Throws `file:line:column: message`. */
export async function compile(name: string, file: string, text: string): Promise<Uint8Array> {
  return (await loadPlayground()).compile(name, file, text);
}

export async function openSession(
  compiled: Promise<Uint8Array>,
  seed: bigint | undefined,
  knobs: Record<string, string>,
): Promise<Session> {
  const [bytes] = await Promise.all([compiled, loadEngine()]);
  if (namesCodec(bytes)) await loadCodecs();
  // It lacks the playground's methods, which only code in playground/ calls.
  return new LessonSession(bytes, seed, knobs) as Session;
}
