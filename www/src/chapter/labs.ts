// Finds the `<step-lab>` that a name refers to, or that a block runs on.

import type { ProseMessages } from "../messages/prose.js";
import { fileName } from "../run/attributes.js";
import { NEW_CLUSTER } from "./attributes.js";
import type { Block, Chapter, Tag } from "./blocks.js";

export interface Lab extends Tag {
  id: string;
  experiment: string;
  src: string;
  mode: string;
}

function experimentOf(lab: Lab): string {
  const file = lab.src || lab.getAttribute("data-file-name");
  return lab.experiment || (file ? fileName(new URL(file, "file:///")) : "");
}

/** Unlike `decodeURI`, this accepts a lone percent sign. */
const decoded = (name: string): string => new URLSearchParams(`name=${name}`).get("name") ?? name;

/** Finds the labs whose id, or else whose experiment or file, is `name`. An empty name means all. Throws if none is. */
export function labsNamed<L extends Lab>(labs: L[], name: string, text: ProseMessages): [L, ...L[]] {
  let found = labs.filter(({ id }) => !name || id === name);
  if (found.length === 0) found = labs.filter((lab) => [name, encodeURI(name)].includes(experimentOf(lab)));

  const [first, ...others] = found;
  if (first) return [first, ...others];

  const knownNames = labs.map((lab) => lab.id || lab.experiment || decoded(experimentOf(lab)));
  throw new Error(text.noLab(name, knownNames.filter(Boolean)));
}

/** The lab of a block that names none. Undefined if the block's plan decides its cluster. */
export function defaultLab<L extends Lab>(labs: L[], { section }: Block): L | undefined {
  if (section) return labs.find((lab) => lab === section);
  return labs.find((lab) => lab.mode === "playground" && lab.getAttribute(NEW_CLUSTER) === null);
}

export function blocksOn(lab: Tag | undefined, { blocks }: Chapter, labOf: (block: Block) => Tag | undefined): Block[] {
  return blocks.filter((block) => {
    try {
      return labOf(block) === lab;
    } catch {
      // `labOf` throws for a block whose lab does not exist. That error is reported when the block is run.
      return false;
    }
  });
}
