// The Java listings of a page, as the compiler takes them: each with its hidden set-up, and the others for their classes.

import { CodeBlock } from "../code-block.js";
import type { Source } from "../engine/index.js";

const TYPE_NAME = /^[ \t]*(?:\w+ +){0,3}(?:class|interface|enum|record)\s+([\p{L}\p{N}_$]+)/mu;

/** The class that a fragment is put in. */
const FRAGMENT = "Listing";

const className = (text: string): string | undefined => TYPE_NAME.exec(text)?.[1];
const mainClass = (text: string): string | undefined => (/\bvoid\s+main\b/.test(text) ? className(text) : undefined);

interface JavaBlock {
  block: CodeBlock;
  /** The text of the set-up blocks since the previous listing. Undefined for a set-up block itself. */
  setup: string | undefined;
}

function javaBlocks(): JavaBlock[] {
  let setups: string[] = [];
  const blocks = CodeBlock.inside(document).filter(
    ({ language, code }) => language === "java" && !code.closest("step-lab"),
  );
  return blocks.map((block) => {
    if (block.isSetup) {
      setups.push(block.text);
      return { block, setup: undefined };
    }
    const setup = setups.join("\n");
    setups = [];
    return { block, setup };
  });
}

/** After its class if it has a `main`. It is unique in the page. `word` names any other. */
export function programName({ code }: CodeBlock, word: string): string {
  const listings = javaBlocks().flatMap(({ block, setup }) => (setup === undefined ? [] : block));
  const names = listings.map(({ text }) => mainClass(text));
  const index = listings.findIndex((block) => block.code === code);
  const name = names[index]?.slice(0, 50);
  return name !== undefined && names.indexOf(name) === index ? name : `${name ?? word} ${index + 1}`;
}

/** The block, and then the others with the nearest earlier one first, since a text may revise a class. */
export function sourcesOf({ code, text }: CodeBlock, args: string[]): [sources: Source[], earlier: number] {
  const all = javaBlocks();
  const index = all.findIndex(({ block }) => block.code === code);
  const source = (name: string, text: string, setup = ""): Source => ({ name: `${name}.java`, text, setup });
  const others = all.map(({ block: { text }, setup }) => source(className(text) ?? FRAGMENT, text, setup));
  const own = source(mainClass(text) ?? FRAGMENT, text, all[index]?.setup);
  return [[{ ...own, arguments: args }, ...others.slice(0, index).reverse(), ...others.slice(index + 1)], index];
}
