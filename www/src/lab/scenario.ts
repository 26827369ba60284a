// Opens a playground's session from a lab's attributes, a link or saved work.
// It also compresses and decompresses the experiment file that a share link can carry.

import { download } from "../dom/download.js";
import { compile, loadCodecs, loadEngine, openSession, type Session } from "../engine/index.js";
import { nextTask } from "../engine/scheduler.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { parseKnobs, parseSeed } from "../run/attributes.js";
import { type Link } from "../run/parse-link.js";
import { FILE_CHARACTERS_MAX } from "./file-limit.js";
import { applyLink } from "./link.js";
import { FILE_NAME, type SavedWork } from "./saved-work.js";
import { builtIn, type Source } from "./source.js";

/** What <step-lab> hands to its playground. */
export interface Opening {
  source: Source;
  seed: string;
  knobs: string;
  link: Link | undefined;
  saved: SavedWork;
  /** Whether there is a lesson to return to. */
  isLesson: boolean;
  /** A Java program to show in the editor. */
  program?: string | undefined;
}

/** An experiment that replaces the lab's own: a built-in one (`preset`), or a file compressed as in a link (`file`). */
export type Base = Partial<Pick<Link, "preset" | "file">>;

/** An open session, with the experiment that it runs in place of the lab's own, if any. */
export interface Scenario {
  session: Session;
  base: Base;
  /** Actions of a link that this version cannot read. */
  unread: string[];
}

/**
 * Opens a session. With `base`, it starts that experiment afresh. Otherwise it opens the run in `opening.link`, or else
 * the lab's own experiment. The compression codecs may still be loading, so await `loadCodecs` before applying an
 * action.
 */
export async function openScenario(
  opening: Pick<Opening, "source" | "seed" | "knobs" | "link">,
  language: Language,
  base?: Base,
): Promise<Scenario> {
  const text = labMessages[language];
  const { source } = opening;
  const link = base ? undefined : opening.link;
  const { preset = "", file = "" } = base ?? link ?? {};

  let compiled: Promise<Uint8Array>;
  if (file) compiled = decompressFile(file, language).then((toml) => compile(source.name, FILE_NAME, toml));
  else if (preset) compiled = builtIn(preset, text).load();
  else compiled = source.load();
  await Promise.all([compiled, loadEngine()]);

  // The codecs are requested only now, so that they do not delay the engine's download. A link's actions may need them
  // at once. Without a link they load in the background, and the caller reports a failure when it awaits them.
  if (link) await loadCodecs();
  else loadCodecs().catch(() => undefined);

  // The browser compiles each WebAssembly function at its first call. So starting the engine, the session and the run
  // each take long, and each gets a task of its own.
  await nextTask();

  // The lab's seed and knobs apply only to the lab's own experiment.
  const attributes = preset || file ? undefined : opening;
  const seed = parseSeed(link?.seed || attributes?.seed || "", text);
  const knobs = parseKnobs(link?.knobs || attributes?.knobs || "", text);
  const session = await openSession(compiled, seed, knobs);

  // From now on the run is computed only as far as it is shown.
  session.runUntil(0);
  await nextTask();

  const unread = link ? await applyLink(session, source.name, { ...link, playground: true }) : [];
  return { session, base: { preset, file }, unread };
}

export function downloadExperiment(toml: string): void {
  download(new File([toml], FILE_NAME, { type: "application/toml" }));
}

/** Encodes a file for a link: deflate, then URL-safe base64. */
export async function compressFile(toml: string): Promise<string> {
  const stream = new Blob([toml]).stream().pipeThrough(new CompressionStream("deflate-raw"));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}

/** Decodes a link's file. It throws if the file is damaged, and stops reading and throws if it is too large. */
export async function decompressFile(file: string, language: Language): Promise<string> {
  let toml = "";
  try {
    const bytes = Uint8Array.fromBase64(file, { alphabet: "base64url" });
    const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
    const reader = stream.pipeThrough(new TextDecoderStream()).getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      toml += part.value;
      // Cancelling ends the loop at the next read. The error for the size is thrown below, outside the `try`.
      if (toml.length > FILE_CHARACTERS_MAX) await reader.cancel();
    }
  } catch (error) {
    throw new Error(playgroundMessages[language].damagedFile, { cause: error });
  }

  if (toml.length > FILE_CHARACTERS_MAX)
    throw new Error(labMessages[language].errors.tooLarge(FILE_NAME, FILE_CHARACTERS_MAX));
  return toml;
}
