// Writes some blocks of one cluster as a Markdown chapter for `steplog check`, with the reader's edits.

import { escape } from "../../basics/escape-html.js";
import { ALL_BLOCKS, BROKERS } from "../attributes.js";
import { textOf, type Chapter } from "../blocks.js";
import type { TextFile } from "../listing-files.js";
import type { PlannedBlock } from "./planned-blocks.js";

const LAB_ID = "lab";

/** An element's attributes. One whose value is undefined is left out. */
export type Attributes = Record<string, string | undefined>;

function element(name: string, attributes: Attributes, content?: string): string {
  let startTag = name;
  for (const [key, value] of Object.entries(attributes)) {
    if (value === undefined) continue;
    startTag += value ? ` ${key}="${escape(value)}"` : ` ${key}`;
  }

  const body = content ? `\n\n${content}\n\n` : "";
  return `<${startTag}>${body}</${name}>`;
}

function fenced(code: string, language?: string): string {
  const text = code.trimEnd();
  let marks = "```";
  while (text.includes(marks)) marks += "`";
  return `${marks}${language === "java" ? "java" : "sh"}\n${text}\n${marks}`;
}

/** The markup for Java that does not run by itself: a listing that only provides classes, or a hidden set-up. */
function supportingJava({ fence, setup }: Chapter["java"][number]): string {
  const isListing = setup !== undefined;
  const attributes = isListing ? { [ALL_BLOCKS]: "off" } : { "data-step-setup": "" };
  return element("div", attributes, fenced(textOf(fence), "java"));
}

function blockMarkup({ block, code, plan }: PlannedBlock, labId: string | undefined): string {
  // The reader's edit may have fixed the failure.
  const mustFail = textOf(block) === block.text ? block.mustFail : undefined;
  const attributes = {
    for: labId,
    as: block.client || undefined,
    "data-step-fails": mustFail === "run" ? "" : mustFail,
  };

  const command = element("step-command", attributes, fenced(code, block.language));
  if (!block.stops && !plan.getsSamples) return command;

  const wrapper = {
    "data-step-stops": block.stops ? "" : undefined,
    "data-step-samples": plan.getsSamples ? "" : undefined,
  };
  return element("div", wrapper, command);
}

/** `lab` has the attributes of the blocks' lab. Marked output is left out, since an edit may change it. */
export function chapterFile({ java }: Chapter, blocks: PlannedBlock[], brokers: number[], lab?: Attributes): TextFile {
  const parts: string[] = [];
  if (lab) parts.push(element("step-lab", { id: LAB_ID, ...lab }));
  else if (brokers.join() !== "1") parts.push(element("div", { [BROKERS]: brokers.join() }));

  // Any listing can use the classes of the others, and the nearest earlier one wins. So all Java keeps its order.
  let unwrittenJava = blocks.some(({ block }) => block.language === "java") ? java : [];
  for (const planned of blocks) {
    const index = unwrittenJava.findIndex(({ fence }) => fence === planned.block);
    if (index >= 0) {
      parts.push(...unwrittenJava.slice(0, index).map(supportingJava));
      unwrittenJava = unwrittenJava.slice(index + 1);
    }

    for (const setup of planned.setups) parts.push(element("div", { "data-step-setup": "" }, fenced(setup)));
    parts.push(blockMarkup(planned, lab ? LAB_ID : undefined));
  }
  parts.push(...unwrittenJava.map(supportingJava));

  return { name: "chapter.md", text: `${parts.join("\n\n")}\n` };
}
