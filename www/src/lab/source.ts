// Turns the attributes of <step-lab> into a compiled experiment. Errors name the attribute and the fix.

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
  storyboards?(seed: bigint | undefined): Promise<Storyboards | undefined>;
  /** The compiled experiment. Without `listings`, a lab's own file gets the author's listings from the page. */
  load(listings?: Listing[]): Promise<Uint8Array>;
  /**
   * The files that `steplog run` needs besides a built-in experiment's name. Without `listings`, they include the
   * page's listings as the reader has edited them.
   */
  files?(listings?: Listing[]): Promise<TextFile[]>;
}

export interface SourceAttributes extends Element {
  experiment: string;
  src: string;
  storyboard: string;
  mode: string;
}

export function writtenSource(lab: SourceAttributes, text: LabMessages): Source {
  const { src } = lab;
  const script = inlineScript(lab);
  // Beside another source, a code block is only what the lab shows while it loads.
  const hasOtherSource = Boolean(lab.experiment || src);
  const inline = script || (hasOtherSource ? "" : inlineCodeBlock(lab));
  if (!inline && !hasOtherSource && hasUnrenderedFence(lab)) throw new Error(text.errors.unrenderedFence);

  const experiment = builtInName(lab, inline, text);

  const storyboard = lab.storyboard ? new URL(lab.storyboard, lab.baseURI) : undefined;
  // For a watched or inlined file, our own pages give the name that its author knows.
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

/** `hint` comes before an error in the file, but not before a failure to load the engine. */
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
  const isLikelyTypo = distance(typed, nearest) <= 1 + typed.length / 3;
  const suggestion = isLikelyTypo ? nearest : undefined;
  throw new Error(text.errors.experiment(typed, suggestion, landingPage() ?? "`steplog list`"));
}
