// What the page calls a client: its label if the experiment gives it one, and otherwise its name.

import type { LessonInfo, TimelineInfo } from "../../pkg/steplog.js";
import type { Language } from "./language.js";

/** Anything that has a client's name and label: a lesson's client, or a lane of the timeline. */
type Named = Pick<LessonInfo["clients"][number], "name" | "label">;

export type LabelOf = (name: string) => string;

/** The name of the program that sends sample records. It has a space, so that no class of the reader has this name. */
export const SAMPLES_PROGRAM = "Sample records";
const SAMPLES = { en: SAMPLES_PROGRAM, zh: "示例消息" };
/** The name of the program that does what a listing's hidden set-up does to the cluster. */
export const SETUP_PROGRAM = "Hidden set-up";
const SETUP = { en: SETUP_PROGRAM, zh: "准备代码" };

const TOOLS = {
  en: { consumer: "Console consumer", producer: "Console producer" },
  zh: { consumer: "控制台消费者", producer: "控制台生产者" },
};

const TERMINAL = { en: "Terminal", zh: "终端" };

/** The client ids of the console consumers, by which a group's coordinator names them. */
const TOOL_MEMBERS = ["console-consumer", "console-share-consumer"];

/** Whether a client is one of a terminal or a Java program. Such a client is named `OWNER` or `OWNER/…`. */
export const belongsTo = (client: string, owner: string): boolean => client === owner || client.startsWith(`${owner}/`);

/** The terminal or the Java program that a client belongs to. */
export const ownerOf = (client: string): string => client.replace(/\/.*/, "");

/** The role of a console tool's client. The engine reserves these names. */
function toolRole(name: string): "producer" | "consumer" | undefined {
  if (/^terminal-\d+(\/consumer-\d+)?$/.test(name)) return "consumer";
  if (/^terminal-\d+\/producer$/.test(name)) return "producer";
  return undefined;
}

export const isConsoleTool = (name: string): boolean => toolRole(name) !== undefined;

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
    if (belongsTo(name, SETUP_PROGRAM)) return name.replace(SETUP_PROGRAM, SETUP[language]);
    const client = clients.find((client) => client.name === name);
    if (!client && TOOL_MEMBERS.includes(name)) return TOOLS[language].consumer;
    return toolLabel(name, cards, language) ?? client?.label?.[language] ?? name;
  };
}

/**
 * Gives the lane of each terminal the labels of its tools' `cards`, so that every view has one name for a client.
 * A terminal whose tool has no card, such as kafka-topics.sh, is named as its tab in the console is.
 */
export function withToolLabels(timeline: TimelineInfo, cards: { name: string }[]): TimelineInfo {
  if (!timeline.lanes.some(({ isTerminal }) => isTerminal)) return timeline;

  const labelOf = (terminal: string, language: Language): string => {
    const own = cards.filter(({ name }) => belongsTo(name, terminal));
    const labels = own.map(({ name }) => toolLabel(name, cards, language));
    return labels.join(" / ") || `${TERMINAL[language]} ${Number(terminal.replace("terminal-", "")) + 1}`;
  };

  const lanes = timeline.lanes.map((lane) =>
    lane.isTerminal ? { ...lane, label: { en: labelOf(lane.name, "en"), zh: labelOf(lane.name, "zh") } } : lane,
  );
  return { ...timeline, lanes };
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
