// Loads the wasm modules and their bindings on demand. Their types are generated from Rust.

import codecsFile from "../../pkg/codecs_bg.wasm?url";
import type { ClientListing, Directory, JavaLibrary, Session } from "../../pkg/steplog.js";
import engineFile from "../../pkg/steplog_bg.wasm?url";
import { fetchGzippedText, fetchSiteFile, locate } from "./assets.js";
import { engineDownload } from "./download.js";
import { JAVA_LIBRARY, mayHaveJava } from "./java-library.js";
import { initWasm, loadChunk, type InitWasm } from "./load.js";
import { once } from "./once.js";
import { inSlices, nextTask } from "./scheduler.js";

export type * from "../../pkg/steplog.js";
export type Engine = typeof import("../../pkg/steplog.js");

/**
 * Loads a wasm module into its bindings. In the bundle, `file` is a path in the site; see vite.config.ts. In
 * development and in the build's own rendering, it is passed to `init` unchanged.
 */
async function loadWasm<Bindings extends { default: InitWasm }>(
  importing: Promise<Bindings>,
  file: string,
  meter?: TransformStream,
): Promise<Bindings> {
  if (import.meta.env.DEV || import.meta.env.SSR) {
    await (await importing).default({ module_or_path: file });
    return importing;
  }

  const [bindings, url, response] = await Promise.all([importing, locate(file), fetchSiteFile(file)]);
  await initWasm(bindings.default, url, response, meter);
  return bindings;
}

/**
 * The captions of marks. Only a session has marks, so this module loads with the engine, and is undefined until then.
 */
export let captions: typeof import("../messages/mark-captions.js") | undefined;

/** The loaders that run together with the engine's. A view adds one for the code that any session may need. */
export const loadedWithEngine: (() => Promise<void>)[] = [];

export const loadEngine = once(async () => {
  const [engine, captionsModule] = await Promise.all([
    loadWasm(loadChunk(import("../../pkg/steplog.js")), engineFile, engineDownload.meter()),
    loadChunk(import("../messages/mark-captions.js")),
    ...loadedWithEngine.map((load) => load()),
  ]);
  captions = captionsModule;
  return engine;
});

/**
 * Loads the codecs. The engine calls them synchronously, so they must be loaded before a run meets a compressed batch.
 */
export const loadCodecs = once(async () => {
  const [codecs, engine] = await Promise.all([
    loadWasm(loadChunk(import("../../pkg/codecs.js")), codecsFile),
    loadEngine(),
  ]);
  engine.setCodecs(codecs.compress, codecs.decompress);
});

/** A small program that `loadJava` compiles to warm up the compiler. */
const WARM_UP = 'for (var text : List.of("")) if (!text.isEmpty()) System.out.println(text + 1);';

/** Loads the Java class library, which the compiler needs, and returns the engine. */
export const loadJava = once(async () => {
  const [library, engine] = await Promise.all([fetchGzippedText(JAVA_LIBRARY), loadEngine()]);
  engine.setJavaLibrary(JSON.parse(library) as JavaLibrary);
  await inSlices(engine.prepareJavaLibrary);

  // The browser compiles each wasm function at its first call. A trial does that now, in a task of its own.
  engine.checkJava([{ name: "Main.java", text: WARM_UP }]);
  await nextTask();
  return engine;
});

/** Loads the codecs and the Java library, if one of these setting values, link actions or files may need them. */
export async function loadPartsFor(texts: string[]): Promise<void> {
  const { textNamesCodec } = await loadEngine();
  await Promise.all([
    texts.some((text) => textNamesCodec(text)) && loadCodecs(),
    texts.some((text) => mayHaveJava(text)) && loadJava(),
  ]);
}

/** Creates a directory for the reader's own files. It loads the codecs too, because their batches may use any. */
export async function emptyDirectory(): Promise<Directory> {
  const [engine] = await Promise.all([loadEngine(), loadCodecs()]);
  return new engine.Directory();
}

/** Compiles the text of an experiment file. Throws `file:line:column: message`. */
export async function compile(
  name: string,
  file: string,
  text: string,
  listings: ClientListing[] = [],
): Promise<Uint8Array> {
  const engine = await (mayHaveJava(text) ? loadJava() : loadEngine());
  const clients = listings.map(({ client }) => client);
  return withListings(engine.compile(name, file, text, clients), listings);
}

export async function withListings(compiled: Uint8Array, listings: ClientListing[] = []): Promise<Uint8Array> {
  return listings.length > 0 ? (await loadJava()).withListings(compiled, listings) : compiled;
}

export async function openSession(
  compiled: Promise<Uint8Array>,
  seed: bigint | undefined,
  knobs: Record<string, string>,
): Promise<Session> {
  const [bytes, engine] = await Promise.all([compiled, loadEngine()]);
  await Promise.all([engine.namesCodec(bytes) && loadCodecs(), engine.hasJava(bytes) && loadJava()]);
  return new engine.Session(bytes, seed, knobs);
}
