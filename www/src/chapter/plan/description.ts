// What a plan prepares, as text for a reader and as markup for an author.

import type { Language } from "../../messages/language.js";
import { planMessages } from "../../messages/plan.js";
import { clusterFile } from "./cluster-file.js";
import type { Assumed, BlockPlan } from "./plan.js";
import type { Step } from "./steps.js";

const isDefault = (brokers: number[]): boolean => brokers.join() === "1";

/** Whether a command fails on any cluster, as one for an older Kafka does. */
export const isRefused = ({ commands }: BlockPlan): boolean => commands?.calls.some((call) => call.isRefused) ?? false;

/** The steps of a block's preparation. One that is already `done` is left out, unless it repeats for each Run. */
export function dueSteps({ start = [], own = [] }: Partial<Assumed>, done?: Pick<Set<Step>, "has">): Step[] {
  return [...start, ...own].filter((step) => step.repeats || !done?.has(step));
}

export const commandsOf = (steps: Step[]): string[] => steps.map(({ command }) => command);

/** The preparation as the lines of a script. Empty if the block gets one empty broker. */
export function preparedLines({ brokers = [1], ...steps }: Partial<Assumed>, language: Language): string[] {
  const commands = commandsOf(dueSteps(steps));
  if (isDefault(brokers)) return commands;
  return [`# ${planMessages[language].brokers(brokers)}`, ...commands];
}

/** The markup of a hidden lab with these brokers. Undefined if a block gets them without a lab. */
export function labMarkup(brokers: number[]): string | undefined {
  if (isDefault(brokers)) return undefined;

  const file = ["```toml", clusterFile(brokers).trimEnd(), "```"].join("\n");
  return `<step-lab mode="playground" data-step-cluster hidden>\n\n${file}\n\n</step-lab>`;
}

/** The pieces of markup that prepare what a block assumes. Each begins with the sentence that says where it goes. */
export function markupToPaste(assumed: Assumed, language: Language): string[] {
  const text = planMessages[language];
  const pieces = [];

  const lab = labMarkup(assumed.brokers);
  if (lab) pieces.push(`${text.pasteLab}\n${lab}`);

  const commands = commandsOf(dueSteps(assumed));
  if (commands.length > 0) {
    const setup = ["<div data-step-setup hidden>", "", "```sh", ...commands, "```", "", "</div>"];
    pieces.push([text.pasteSetup, ...setup].join("\n"));
  }
  return pieces;
}
