// The brokers that a chapter assumes.

import type { Use } from "./uses.js";

/** The engine's limits. */
export const BROKERS_MAX = 9;
const BROKER_ID_MAX = 9_999;
/** The first nodes are controllers too. It takes this many to keep a majority while one of them is down. */
const QUORUM_SIZE = 3;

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

  // The lowest free ids are added until there are enough brokers for the replication factor, and for a quorum.
  const losesOneOfSeveral = Math.max(ids.size, countMin) > 1 && uses.some(({ kind }) => kind === "stopBroker");
  if (losesOneOfSeveral) countMin = Math.max(countMin, QUORUM_SIZE);
  for (let id = firstId; ids.size < countMin; id++) ids.add(id);

  return [...ids].sort((a, b) => a - b).slice(0, BROKERS_MAX);
}
