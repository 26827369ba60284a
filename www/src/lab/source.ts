// Turns the attributes of <step-lab> into a compiled experiment. Errors name the attribute and the fix.
// The parameter `text` has the lab's messages in the page's language.

import { closest, distance } from "fastest-levenshtein";

import { javaFiles, type Listing, type TextFile } from "../chapter/listing-files.js";
import { compiledExperiment, experimentNames, landingPage } from "../engine/assets.js";
import { compile, loadEngine, withListings } from "../engine/index.js";
import { fetchFile } from "../engine/load.js";
import { once } from "../engine/once.js";
import { LocalizedError, messageOf } from "../messages/error-message.js";
import type { LabMessages } from "../messages/lab.js";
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

/** The source that a <step-lab> specifies: a file written inside it, a URL (`src`) or a built-in experiment. */
export function writtenSource(lab: SourceAttributes, text: LabMessages): Source {
  const { src } = lab;
  const script = inlineScript(lab);
  // If an attribute names the experiment, a code block inside the lab is only a placeholder that shows while it loads.
  const hasOtherSource = Boolean(lab.experiment || src);
  const inline = script || (hasOtherSource ? "" : inlineCodeBlock(lab));
  if (!inline && !hasOtherSource && hasUnrenderedFence(lab)) throw new Error(text.errors.unrenderedFence);

  const experiment = builtInName(lab, inline, text);

  const storyboard = lab.storyboard ? new URL(lab.storyboard, lab.baseURI) : undefined;
  // A page that steplog generates from a file gives that file's name here, so that errors can use it.
  const file = lab.getAttribute("data-file-name");

  if (inline) {
    const name = lab.id || "inline";
    const nameInErrors = file ?? (script ? SCRIPT_NAME : CODE_BLOCK_NAME);
    const hint = hasMarkdownOutput(script) ? text.errors.markdown : undefined;
    return {
      name,
      key: inline,
      written: { inline },
      storyboards: async (seed) => storyboard && Storyboards.ofFile(storyboard, Promise.resolve(inline), seed),
      load: (listings) => compileFile(name, nameInErrors, inline, text, listings, hint),
      files: async (listings) => [
        { name: file?.split("/").at(-1) ?? `${name}.toml`, text: inline },
        ...javaFiles(listings),
      ],
    };
  }

  if (src) return fileSource(new URL(src, lab.baseURI), file ?? src, text, storyboard);
  return builtIn(experiment, text);
}

/** The source of an experiment at a URL. `file` is its name in errors. */
export function fileSource(url: URL, file: string, text: LabMessages, storyboard?: URL): Source {
  const name = fileName(url);
  const toml = once(async () => {
    const response = await fetchFile(url).catch((cause: unknown) => {
      throw new LocalizedError((language) => `${messageOf(cause, language)}\n\n${text.errors.unpublished}`, { cause });
    });
    return response.text();
  });

  return {
    name,
    key: url.href,
    written: { src: file },
    storyboards: async (seed) => storyboard && Storyboards.ofFile(storyboard, toml(), seed),
    load: async (listings) => compileFile(name, file, await toml(), text, listings),
    files: async (listings) => [{ name: `${name}.toml`, text: await toml() }, ...javaFiles(listings)],
  };
}

/** Compiles an experiment file. If the file has an error, `hint` is put before the error's message. */
async function compileFile(
  name: string,
  file: string,
  toml: string,
  text: LabMessages,
  listings?: Listing[],
  hint?: string,
): Promise<Uint8Array> {
  if (toml.length > FILE_CHARACTERS_MAX) throw new Error(text.errors.tooLarge(file, FILE_CHARACTERS_MAX));

  await loadEngine();
  return compile(name, file, toml, listings).catch((cause: unknown) => {
    throw hint ? new LocalizedError((language) => `${hint}\n\n${messageOf(cause, language)}`, { cause }) : cause;
  });
}

/** The source of a built-in experiment. For an unknown name, it throws an error that suggests a similar one. */
export function builtIn(name: string, text: LabMessages): Source {
  if (experimentNames.includes(name))
    return {
      name,
      key: name,
      written: { experiment: name },
      storyboards: (seed) => Storyboards.ofBuiltIn(name, seed),
      load: async (listings) => withListings(await compiledExperiment(name), listings),
      files: async (listings) => javaFiles(listings),
    };

  const typed = name.slice(0, NAME_CHARACTERS_MAX);
  const nearest = closest(typed, experimentNames);
  // A typo changes at most one character, plus a third of the name.
  const isLikelyTypo = distance(typed, nearest) <= 1 + typed.length / 3;
  const suggestion = isLikelyTypo ? nearest : undefined;
  throw new Error(text.errors.experiment(typed, suggestion, landingPage() ?? "`steplog list`"));
}
