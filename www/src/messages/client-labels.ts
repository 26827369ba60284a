// What the page calls a client: its label if the experiment gives it one, and otherwise its name.

import type { LessonInfo } from "../../pkg/steplog.js";
import type { Language } from "./language.js";

/** Anything that has a client's name and label: a lesson's client, or a lane of the timeline. */
type Named = Pick<LessonInfo["clients"][number], "name" | "label">;

export type LabelOf = (name: string) => string;

/** The name of the program that sends sample records. It has a space, so that no class of the reader has this name. */
export const SAMPLES_PROGRAM = "Sample records";
const SAMPLES = { en: SAMPLES_PROGRAM, zh: "示例消息" };

const TOOLS = {
  en: { consumer: "Console consumer", producer: "Console producer" },
  zh: { consumer: "控制台消费者", producer: "控制台生产者" },
};

/** The role of a console tool's client. The engine reserves these names. */
function toolRole(name: string): "producer" | "consumer" | undefined {
  if (/^terminal-\d+(\/consumer-\d+)?$/.test(name)) return "consumer";
  if (/^terminal-\d+\/producer$/.test(name)) return "producer";
  return undefined;
}

/** The label of a console tool. Tools with the same role are numbered, from the second one on. */
function toolLabel(name: string, cards: { name: string }[], language: Language): string | undefined {
  const role = toolRole(name);
  if (!role) return undefined;

  const label = TOOLS[language][role];
  const index = cards.filter((card) => toolRole(card.name) === role).findIndex((card) => card.name === name);
  return index > 0 ? `${label} ${index + 1}` : label;
}

/** Returns the function that labels a client. Several console tools among the `cards` are numbered. */
export function clientLabels(clients: Named[], language: Language, cards: { name: string }[] = []): LabelOf {
  return (name) => {
    if (name === SAMPLES_PROGRAM) return SAMPLES[language];
    const client = clients.find((client) => client.name === name);
    return (client ? client.label?.[language] : toolLabel(name, cards, language)) ?? name;
  };
}

/** A label with the name, such as `Billing 1 (c1)`. It is shown near programs and tools, which use the name. */
export function labelWithName(name: string, labelOf: LabelOf): string {
  return labelOf(name) === name ? name : `${labelOf(name)} (${name})`;
}

/**
 * Removes each space between two Chinese characters, except inside quotes. Chinese messages put spaces around a name,
 * which suits `c1` but not a Chinese label.
 */
export function fixSpacing(sentence: string): string {
  return sentence.replace(/(“[^”]*”)|(?<=\p{sc=Han}) (?=\p{sc=Han})/gu, "$1");
}
