// Turns the attributes of <step-lab> into a `Source`, which loads and compiles an experiment. Errors name the attribute
// and the fix. The parameter `messages` has the lab's texts in the page's language.
//
// An experiment is built in (`experiment`), a file at a URL (`src`), or "inline": written inside the lab, in a <script>
// or in a code block.

import { closest, distance } from "fastest-levenshtein";

import { javaFiles, type Listing, type TextFile } from "../chapter/listing-files.js";
import { compiledExperiment, experimentNames, landingPage } from "../engine/assets.js";
import { compile, loadEngine, withListings } from "../engine/index.js";
import { fetchFile } from "../engine/load.js";
import { once } from "../engine/once.js";
import { LocalizedError, messageOf } from "../messages/error-message.js";
import type { LabMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { builtInName, fileName } from "../run/attributes.js";
import { FILE_CHARACTERS_MAX } from "./file-limit.js";
import { hasMarkdownOutput, hasUnrenderedFence, inlineCodeBlock, inlineScript } from "./inline-file.js";
import { Storyboards } from "./storyboards.js";

const NAME_CHARACTERS_MAX = 100;
/** What errors call an inline file. */
const SCRIPT_NAME = "<script>";
const CODE_BLOCK_NAME = "<code>";

export interface Source {
  /** The experiment's name in links. */
  name: string;
  /** A key that is equal for sources with the same content. */
  key: string;
  /** How the source is written in a <step-lab>. */
  written: { experiment: string } | { src: string } | { inline: string };
  /** Loads the lesson's stored storyboards, with which it can start without the engine. */
  storyboards?(seed: bigint | undefined): Promise<Storyboards | undefined>;
  /**
   * Loads the compiled experiment. A listing is a code block of the page that a client runs. Without `listings`, an
   * author's file is compiled with the listings as the author wrote them.
   */
  load(listings?: Listing[]): Promise<Uint8Array>;
  /**
   * The files that a reader must download to repeat the run with `steplog run`: an author's experiment file, and the
   * Java listings. Without `listings`, these are the page's listings as the reader has edited them.
   */
  files?(listings?: Listing[]): Promise<TextFile[]>;
}

export interface SourceAttributes extends Element {
  experiment: string;
  src: string;
  storyboard: string;
  mode: string;
}

/** An author's experiment file. */
interface ExperimentFile {
  /** The experiment's name in links. */
  name: string;
  /** What errors call the file. */
  nameInErrors: string;
  toml: string;
  /** If the file has an error, this is put before the error's message. */
  hint?: string | undefined;
}

/** The source that a <step-lab> specifies: a file written inside it, a URL (`src`) or a built-in experiment. */
export function writtenSource(lab: SourceAttributes, messages: LabMessages): Source {
  const { src } = lab;
  const script = inlineScript(lab);
  // If an attribute names the experiment, a code block inside the lab is only a placeholder that shows while it loads.
  const hasOtherSource = Boolean(lab.experiment || src);
  const inline = script || (hasOtherSource ? "" : inlineCodeBlock(lab));
  if (!inline && !hasOtherSource && hasUnrenderedFence(lab)) throw new Error(messages.errors.unrenderedFence);

  // This call also validates the attributes, so it is made for every kind of source.
  const experiment = builtInName(lab, inline, messages);

  const storyboard = lab.storyboard ? new URL(lab.storyboard, lab.baseURI) : undefined;
  // A page that steplog generates from a file gives that file's path here, so that errors can use it.
  const path = lab.getAttribute("data-file-name");

  if (inline) {
    const name = lab.id || "inline";
    const nameInErrors = path ?? (script ? SCRIPT_NAME : CODE_BLOCK_NAME);
    const hint = hasMarkdownOutput(script) ? messages.errors.markdown : undefined;
    const downloadName = path?.split("/").at(-1) ?? `${name}.toml`;
    return inlineSource({ name, nameInErrors, toml: inline, hint }, downloadName, messages, storyboard);
  }

  if (src) return fileSource(new URL(src, lab.baseURI), path ?? src, messages, storyboard);
  return builtIn(experiment, messages);
}

/** The source of a file that is written inside the lab. `storyboard` is the URL of its stored storyboards. */
function inlineSource(file: ExperimentFile, downloadName: string, messages: LabMessages, storyboard?: URL): Source {
  const { name, toml } = file;
  return {
    name,
    key: toml,
    written: { inline: toml },
    storyboards: async (seed) => storyboard && Storyboards.ofFile(storyboard, Promise.resolve(toml), seed),
    load: (listings) => compileFile(file, messages, listings),
    files: async (listings) => [{ name: downloadName, text: toml }, ...javaFiles(listings)],
  };
}

/** The source of an experiment at a URL. The file is downloaded on its first use. */
export function fileSource(url: URL, nameInErrors: string, messages: LabMessages, storyboard?: URL): Source {
  const name = fileName(url);
  const fetchToml = once(async () => {
    const response = await fetchFile(url).catch((cause: unknown) => {
      const withAdvice = (language: Language): string =>
        `${messageOf(cause, language)}\n\n${messages.errors.unpublished}`;
      throw new LocalizedError(withAdvice, { cause });
    });
    return response.text();
  });

  return {
    name,
    key: url.href,
    written: { src: nameInErrors },
    storyboards: async (seed) => storyboard && Storyboards.ofFile(storyboard, fetchToml(), seed),
    load: async (listings) => compileFile({ name, nameInErrors, toml: await fetchToml() }, messages, listings),
    files: async (listings) => [{ name: `${name}.toml`, text: await fetchToml() }, ...javaFiles(listings)],
  };
}

async function compileFile(file: ExperimentFile, messages: LabMessages, listings?: Listing[]): Promise<Uint8Array> {
  const { name, nameInErrors, toml, hint } = file;
  if (toml.length > FILE_CHARACTERS_MAX) throw new Error(messages.errors.tooLarge(nameInErrors, FILE_CHARACTERS_MAX));

  await loadEngine();
  return compile(name, nameInErrors, toml, listings).catch((cause: unknown) => {
    throw hint ? new LocalizedError((language) => `${hint}\n\n${messageOf(cause, language)}`, { cause }) : cause;
  });
}

/** The source of a built-in experiment. For an unknown name, it throws an error that suggests a similar one. */
export function builtIn(name: string, messages: LabMessages): Source {
  if (!experimentNames.includes(name)) throw unknownExperiment(name, messages);

  return {
    name,
    key: name,
    written: { experiment: name },
    storyboards: (seed) => Storyboards.ofBuiltIn(name, seed),
    load: async (listings) => withListings(await compiledExperiment(name), listings),
    files: async (listings) => javaFiles(listings),
  };
}

function unknownExperiment(name: string, messages: LabMessages): Error {
  const typed = name.slice(0, NAME_CHARACTERS_MAX);
  const nearest = closest(typed, experimentNames);
  // A typo changes at most one character, plus a third of the name.
  const isLikelyTypo = distance(typed, nearest) <= 1 + typed.length / 3;
  const suggestion = isLikelyTypo ? nearest : undefined;
  return new Error(messages.errors.experiment(typed, suggestion, landingPage() ?? "`steplog list`"));
}
