// What a plan prepares, as text for a reader.

import type { Language } from "../../messages/language.js";
import { planMessages } from "../../messages/plan.js";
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

/** The preparation as the lines of a script. Empty if the block gets one empty broker, or what its markup says. */
export function preparedLines(assumed: Partial<Assumed>, language: Language): string[] {
  const { brokers = [1], areBrokersListed } = assumed;
  const commands = commandsOf(dueSteps(assumed));
  if (areBrokersListed || isDefault(brokers)) return commands;
  return [`# ${planMessages[language].brokers(brokers)}`, ...commands];
}
