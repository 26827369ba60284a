// How a block's run departs from its text: the commands that were left out, and what steplog has supplied.
//
// A missed step is a part of the text that could have changed the cluster, and has not had that effect here. From there
// on, the cluster is not the one that the text describes, so none of its blocks is checked.

import type { JavaCheck, Message } from "../engine/index.js";
import { inBoth } from "../messages/error-message.js";
import { planMessages } from "../messages/plan.js";
import { withoutShellPrompt } from "../run/prompt.js";
import type { Block } from "./blocks.js";
import type { Outcome } from "./outcome.js";

export interface LeftOut {
  /** The first line of the command. */
  command: string;
  why: Message;
  /** Whether it calls one of Kafka's tools. */
  isForKafka: boolean;
  mayChangeCluster: boolean;
}

export function firstLineOf(command: string): string {
  const [line = ""] = withoutShellPrompt(command).trim().split("\n");
  return line.replace(/\\$/, "…");
}

export const leftOutMessage = ({ command, why }: Pick<LeftOut, "command" | "why">): Message =>
  inBoth((language) => planMessages[language].leftOut(command, why[language]));

/** The commands that the plan has left out, and then those that the console could not carry out, or only in part. */
export function leftOutOf({ leftOut = [], commands = [] }: Outcome): LeftOut[] {
  const all = [...leftOut];
  for (const entry of commands) {
    const { text, failures, isForKafka, isHarmless } = entry;
    for (const { command, limit } of failures) {
      if (limit) all.push({ command: firstLineOf(command), why: limit, isForKafka, mayChangeCluster: !isHarmless });
    }

    const withoutEffect = entry.leftOut ?? (entry === commands.at(-1) ? undefined : entry.leftOutIfContinued);
    if (withoutEffect) all.push({ command: firstLineOf(text), why: withoutEffect, isForKafka, mayChangeCluster: true });
  }
  return all;
}

/** Why steplog has done less work than a block asks for. Ctrl-C is the usual end of an endless loop, and does not count. */
function reductionOf({ commands = [], check, stop }: Outcome): Message | undefined {
  const reduced = commands.find(({ isReduced }) => isReduced);
  if (reduced) return inBoth((language) => planMessages[language].reduced(firstLineOf(reduced.text)));

  if (stop?.reason !== "sends" || check?.maySendForEver) return undefined;
  return inBoth((language) => planMessages[language].cutShort(stop.limit));
}

/** The block's own first missed step. */
export function missedStepOf(outcome: Outcome): Message | undefined {
  const leftOut = leftOutOf(outcome).find(({ mayChangeCluster }) => mayChangeCluster);
  if (leftOut) return leftOutMessage(leftOut);

  // The cluster lacks Kafka's delay of a first rebalance, which matters to this block.
  const { program, commands = [] } = outcome;
  if ([program, ...commands].some((part) => part?.reliesOnEarlyAssignment))
    return inBoth((language) => planMessages[language].earlyAssignment);
  return reductionOf(outcome);
}

/** The names for which a listing has got sample values. */
export const sampleNamesOf = (check: JavaCheck | undefined): string[] =>
  check?.supplied.filter(({ isFromEarlier }) => !isFromEarlier).map(({ name }) => name) ?? [];

/** Whether a listing has received records with the `auto.offset.reset` of a supplied name, which is not Kafka's default. */
export function readsWithSupplied(name: "props" | "consumer", { check, received }: Outcome): boolean {
  if (!check?.customary.includes(name) || !received) return false;
  // A share consumer has no such setting.
  if (check.calls.some((call) => call.name === "KafkaShareConsumer")) return false;

  const constants = check.calls.flatMap((call) => call.arguments.flatMap(({ strings }) => strings));
  return !constants.includes("auto.offset.reset");
}

/** Whether steplog has supplied anything to the block itself, apart from the steps of its plan. */
export function hasOwnSupply({ waits }: Partial<Pick<Block, "waits">>, outcome: Outcome): boolean {
  const { supplies = [], hasSamples, hasGivenLines, hasAddedWait, check, commands = [] } = outcome;
  const hasRecords = supplies.length > 0 || hasSamples === true || hasGivenLines === true;
  const hasSettings = readsWithSupplied("props", outcome) || readsWithSupplied("consumer", outcome);
  const hasNames = sampleNamesOf(check).length > 0 || commands.some(({ hasGuessedFile }) => hasGuessedFile);
  return hasRecords || hasSettings || hasNames || (hasAddedWait === true && !waits);
}
