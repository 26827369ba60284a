// Divides the uses of one topic into lifetimes, each of which begins with a creation. A list of commands may show
// `--create` below other uses of the topic, or several times with other sizes. The plan then deletes the topic first.

import type { Placed, TopicUse, Use } from "./uses.js";

export interface Lifetime {
  /** Undefined if the text does not create the topic for these uses. */
  creation: Placed<TopicUse> | undefined;
  /** Whether the plan must delete the topic before that creation. */
  needsDeletion: boolean;
  others: Placed<TopicUse>[];
}

export const isWrite = ({ kind, isRefused }: Use): boolean => kind === "write" && !isRefused;

/** Whether it writes records that the text gives. */
export const isOwnWrite = (use: Use & TopicUse): boolean => isWrite(use) && !use.isSample;

/** Whether a creation would find its topic only because of where it stands in the text. */
function needsDeletion(creation: Placed<TopicUse>, { creation: previous, others }: Lifetime): boolean {
  const hasCreated = previous !== undefined && !previous.isRefused;
  const last = others.at(-1) ?? (hasCreated ? previous : undefined);
  // No step can run between the commands of one block.
  if (!last || last.kind === "delete" || last.block === creation.block || creation.isRefused) return false;
  // A text that has filled the topic is a sequence of steps and not a list, so the creation fails as it does on Kafka.
  if (others.some(isOwnWrite)) return false;
  if (!hasCreated) return true;

  // The same creation a second time is a mistake, or is there to show what happens then. But if it follows at once in
  // another spelling, as for Windows after Unix, the reader is meant to choose one of the two.
  const hasOtherSize = previous.partitions !== creation.partitions || previous.replicas !== creation.replicas;
  const isAlternative = others.length === 0 && previous.command !== creation.command;
  return (hasOtherSize || isAlternative) && !creation.mayExist;
}

/** `uses` are in the order of the text. */
export function lifetimesOf(uses: Placed<TopicUse>[]): Lifetime[] {
  let current: Lifetime = { creation: undefined, needsDeletion: false, others: [] };
  const lifetimes = [current];

  for (const use of uses) {
    if (use.kind !== "create") {
      current.others.push(use);
      continue;
    }

    const next = { creation: use, needsDeletion: needsDeletion(use, current), others: [] };
    const hasCreated = current.creation !== undefined && !current.creation.isRefused;
    const lacksTopic = current.others.length === 0 && !hasCreated;
    if (next.needsDeletion || lacksTopic || current.others.at(-1)?.kind === "delete") {
      current = next;
      lifetimes.push(next);
    } else if (use.isRefused) {
      // The plan creates the topic for a refused command, so it can do that for the earlier uses too.
      current.creation ??= use;
    }
  }
  return lifetimes;
}

/** Those of a lifetime's uses that need records to be there when they start, and for which the text writes none. */
export function usesWithoutRecords(uses: Placed<TopicUse>[]): Placed<TopicUse>[] {
  const firstWrite = uses.find(isWrite)?.block ?? Infinity;
  return uses.filter(({ kind, block, startsAtEnd }) => {
    // A consumer can wait for the records of a later block.
    if (kind === "consume") return !startsAtEnd && firstWrite === Infinity;
    return kind === "read" && block < firstWrite;
  });
}
