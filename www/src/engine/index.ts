// The only module that imports the wasm modules. Their types are generated from Rust.

import init, { Session, namesCodec, setCodecs, textNamesCodec } from "../../pkg/steplog.js";
import codecsUrl from "../../pkg/codecs_bg.wasm?url";
import playgroundUrl from "../../pkg/playground_bg.wasm?url";
import engineUrl from "../../pkg/steplog_bg.wasm?url";

export type * from "../../pkg/steplog.js";
export { settingKeys } from "../../pkg/steplog.js";

/** Shares one load among all callers. After a failure, the next call tries again. */
function once<T>(load: () => Promise<T>): () => Promise<T> {
  let loading: Promise<T> | undefined;
  return () =>
    (loading ??= load().catch((error: unknown) => {
      loading = undefined;
      throw error;
    }));
}

export const loadEngine = once(() => init({ module_or_path: engineUrl }));

const loadCodecs = once(async () => {
  const codecs = await import("../../pkg/codecs.js");
  await codecs.default({ module_or_path: codecsUrl });
  setCodecs(codecs.compress, codecs.decompress);
});

const loadPlayground = once(async () => {
  const playground = await import("../../pkg/playground.js");
  await playground.default({ module_or_path: playgroundUrl });
  return playground;
});

/** Loads the codecs if one of these setting values or link actions names one. The engine calls them synchronously. */
export async function loadCodecsFor(texts: string[]): Promise<void> {
  if (texts.some((text) => textNamesCodec(text))) await loadCodecs();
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
  return new Session(bytes, seed, knobs);
}
