// Writes some blocks of one cluster as a Markdown chapter for `steplog check`, with the reader's edits.

import { ALL_BLOCKS, WRAPPER } from "../attributes.js";
import { textOf, type Chapter } from "../blocks.js";
import type { TextFile } from "../listing-files.js";
import { type Attributes, brokersMarkup, element, fenced, setupMarkup } from "../markup.js";
import type { PlannedBlock } from "./planned-blocks.js";

const LAB_ID = "lab";

/** The markup for Java that does not run by itself: a listing that only provides classes, or a hidden set-up. */
function supportingJava({ fence, setup }: Chapter["java"][number]): string {
  const isListing = setup !== undefined;
  if (isListing) return element("div", { [ALL_BLOCKS]: "off" }, fenced(textOf(fence), "java"));
  return setupMarkup(textOf(fence), "java");
}

/** The planned code has any added wait, and lacks the commands that cannot run. So it needs no attribute for those. */
function blockMarkup({ block, code, plan }: PlannedBlock, labId: string | undefined): string {
  // The reader's edit may have fixed the failure.
  const mustFail = textOf(block) === block.text ? block.mustFail : undefined;
  const attributes = {
    for: labId,
    as: block.client || undefined,
    [WRAPPER.fails]: mustFail === "run" ? "" : mustFail,
  };

  const command = element("step-command", attributes, fenced(code, block.language));
  if (!block.stops && !plan.getsSamples) return command;

  const wrapper = {
    [WRAPPER.stops]: block.stops ? "" : undefined,
    [WRAPPER.samples]: plan.getsSamples ? "" : undefined,
  };
  return element("div", wrapper, command);
}

/** `lab` has the attributes of the blocks' lab. Marked output is left out, since an edit may change it. */
export function chapterFile({ java }: Chapter, blocks: PlannedBlock[], brokers: number[], lab?: Attributes): TextFile {
  const parts: string[] = [];
  if (lab) parts.push(element("step-lab", { id: LAB_ID, ...lab }));
  else if (brokers.join() !== "1") parts.push(brokersMarkup(brokers));

  // Any listing can use the classes of the others, and the nearest earlier one wins. So all Java keeps its order.
  let unwrittenJava = blocks.some(({ block }) => block.language === "java") ? java : [];
  for (const planned of blocks) {
    const index = unwrittenJava.findIndex(({ fence }) => fence === planned.block);
    if (index >= 0) {
      parts.push(...unwrittenJava.slice(0, index).map(supportingJava));
      unwrittenJava = unwrittenJava.slice(index + 1);
    }

    for (const setup of planned.setups) parts.push(setupMarkup(setup));
    parts.push(blockMarkup(planned, lab ? LAB_ID : undefined));
  }
  parts.push(...unwrittenJava.map(supportingJava));

  return { name: "chapter.md", text: `${parts.join("\n\n")}\n` };
}
