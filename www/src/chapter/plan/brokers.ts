// The brokers that a chapter assumes.

import { LocalizedError } from "../../messages/error-message.js";
import { planMessages } from "../../messages/plan.js";
import { CONTROLLERS_MAX } from "./cluster-file.js";
import type { Use } from "./uses.js";

/** The engine's limits. */
export const BROKERS_MAX = 9;
const BROKER_ID_MAX = 9_999;

/** Reads a list of broker ids such as `1,2,3`. Throws if a cluster cannot have them. */
export function parseBrokers(list: string): number[] {
  const ids = list.split(",").map((id) => (/^\s*\d+\s*$/.test(id) ? Number(id) : Infinity));
  const areValid = ids.length <= BROKERS_MAX && new Set(ids).size === ids.length && Math.max(...ids) <= BROKER_ID_MAX;
  if (areValid) return ids;
  throw new LocalizedError((language) => planMessages[language].invalidBrokers(list, BROKERS_MAX, BROKER_ID_MAX));
}

/** The ids of the brokers that the text names, and of enough others for its largest replication factor. */
export function brokersFor(uses: Use[]): number[] {
  const named: number[] = [];
  let countMin = 1;
  for (const use of uses) {
    if (use.kind === "brokers") named.push(...use.ids.filter((id) => id <= BROKER_ID_MAX));
    if (use.kind === "create" && use.replicas && use.replicas <= BROKERS_MAX)
      countMin = Math.max(countMin, use.replicas);
  }

  // A text that names broker 3 has brokers 1 and 2 as well. If it names only broker 0, or only large ids such as 101,
  // the ids start at the lowest that it names.
  const highestSmallId = Math.max(0, ...named.filter((id) => id < BROKERS_MAX));
  const startsAtOne = named.length === 0 || highestSmallId > 0;
  const firstId = startsAtOne ? 1 : Math.min(...named);
  const ids = new Set(named);
  for (let id = firstId; id <= highestSmallId; id++) ids.add(id);

  // The first brokers are controllers too. Fewer than all of those would have no majority while one is down.
  const losesOneOfSeveral = Math.max(ids.size, countMin) > 1 && uses.some(({ kind }) => kind === "stopBroker");
  if (losesOneOfSeveral) countMin = Math.max(countMin, CONTROLLERS_MAX);

  // The lowest free ids are added until there are enough brokers.
  for (let id = firstId; ids.size < countMin; id++) ids.add(id);

  return [...ids].sort((a, b) => a - b).slice(0, BROKERS_MAX);
}
