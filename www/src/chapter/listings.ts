// Compiles a chapter's Java listings. The compiler gets the listing with its hidden set-up, and also all other listings
// of the chapter, because the listing may use their classes.

import type { DividedSetup, JavaCheck, Source } from "../engine/index.js";
import { LocalizedError } from "../messages/error-message.js";
import { positionText } from "../messages/java-position.js";
import { javaMessages } from "../messages/java.js";
import { proseMessages } from "../messages/prose.js";
import { textOf, type Block, type Chapter } from "./blocks.js";
import { standaloneFiles, type Listing } from "./listing-files.js";

/** The start of a declaration such as `public final class Billing`. It captures the name. */
const TYPE_NAME = /^[ \t]*(?:\w+ +){0,3}(?:class|interface|enum|record)\s+([\p{L}\p{N}_$]+)/mu;

/** The class that a fragment is put in. */
const FRAGMENT = "Listing";
const PROGRAM_NAME_LENGTH_MAX = 50;

export interface Compiler {
  checkJava(sources: Source[], earlier: number): JavaCheck;
  divideSetup(sources: Source[]): DividedSetup | undefined;
}

const className = (text: string): string | undefined => TYPE_NAME.exec(text)?.[1];
const mainClass = (text: string): string | undefined => (/\bvoid\s+main\b/.test(text) ? className(text) : undefined);

/**
 * Names a listing's program after its client, or after its class if it has a `main`. Otherwise the name is `word`,
 * which is "Listing" in the reader's language.
 * The listing's number makes the name unique in the chapter.
 */
export function programName({ java }: Chapter, block: Block, word: string): string {
  if (block.client) return block.client;

  const listings = java.filter(({ setup }) => setup !== undefined).map(({ fence }) => fence);
  const names = listings.map(({ text }) => mainClass(text));
  const index = listings.indexOf(block);
  const name = names[index]?.slice(0, PROGRAM_NAME_LENGTH_MAX);

  const isFirstOfItsName = name !== undefined && names.indexOf(name) === index;
  return isFirstOfItsName ? name : `${name ?? word} ${index + 1}`;
}

/** Compiles a listing together with the chapter's other Java. `read` chooses the reader's text or the author's. */
export function compileBlock(
  compiler: Compiler,
  { java }: Chapter,
  block: Block,
  args: string[] = [],
  read = textOf,
): JavaCheck {
  const index = java.findIndex(({ fence }) => fence === block);
  const sources = java.map(({ fence, setup = [] }): Source => {
    const text = read(fence);
    const isMain = fence === block;
    const name = `${(isMain ? mainClass(text) : className(text)) ?? FRAGMENT}.java`;
    return { name, text, setup: setup.map(read).join("\n"), arguments: isMain ? args : [] };
  });

  // The listing comes first, then the earlier ones from the nearest back, and then the later ones. A chapter may
  // declare a class several times, and the nearest earlier version must win. `index` is the number of earlier ones.
  return compiler.checkJava([...sources.slice(0, index + 1).reverse(), ...sources.slice(index + 1)], index);
}

/**
 * Compiles those of a lab's blocks that are programs of its clients. If a client has several, the first is used.
 * Only the first of these programs gets `args`, so a caller puts the block that the reader has started first.
 */
export function clientListings(compiler: Compiler, chapter: Chapter, blocks: Block[], args?: string[]): Listing[] {
  const isFirst = (block: Block, index: number): boolean =>
    block.client !== "" && blocks.findIndex(({ client }) => client === block.client) === index;

  return blocks.filter(isFirst).map((block, index) => {
    const { client, language, shellSetup } = block;
    if (language !== "java" || shellSetup.length > 0)
      throw new LocalizedError((language) => proseMessages[language].clientNeedsJava(client));

    const check = compileBlock(compiler, chapter, block, index === 0 ? args : []);
    const [error] = check.errors;
    if (!error) return { client, files: check.sources, standalone: standaloneFiles(client, check) };
    throw new LocalizedError(
      (language) =>
        `${client}: ${positionText(error, check.sources, javaMessages[language])}: ${error.message[language]}`,
    );
  });
}
