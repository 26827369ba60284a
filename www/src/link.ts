// Share links: the URL fragment that holds an experiment, its seed, the reader's actions and a position.
// The engine writes and reads the actions (crate/src/view/link). A run that nobody acted on has no fragment.

import { loadCodecsFor, type Lab } from "./engine.js";
import { version1LinkTable } from "./experiments.js";

export interface Link {
  /** Links of release 0.1.0 state no version; they are version 1. */
  version: string;
  /** The experiment's hash, in version 1 only. */
  hash: string;
  seed: string;
  actions: string[];
  /** Microseconds since t = 0, or `end`. */
  at: string;
}

const VERSION = "2";

export function fragmentOf({ meta, us }: Lab, actions: readonly string[]): string {
  const at = us >= meta.endUs ? "end" : String(us);
  const parameters = new URLSearchParams({ lab: meta.name, v: VERSION, seed: meta.seed, at });
  for (const action of actions) parameters.append("act", action);
  return `#${parameters.toString()}`;
}

/** What the page's address says of this experiment, if it does. */
export function linkTo(experiment: string): Link | undefined {
  const parameters = new URLSearchParams(location.hash.slice(1));
  if (parameters.get("lab") !== experiment) return undefined;
  return {
    version: parameters.get("v") ?? "1",
    hash: parameters.get("hash") ?? "",
    seed: parameters.get("seed") ?? "",
    actions: parameters.getAll("act"),
    at: parameters.get("at") ?? "",
  };
}

/** Applies a link to a newly loaded lab. Returns the actions that could not be applied. */
export async function openLink(lab: Lab, { version, hash, actions, at }: Link): Promise<string[]> {
  await loadCodecsFor(actions);
  let applied = 0;
  if (version === VERSION) applied = lab.applyLink(actions);
  if (version === "1") applied = lab.applyVersion1Link(await version1LinkTable(lab.meta.name), hash, actions);
  const { endUs, openingUs } = lab.meta;
  const us = /^\d+$/.test(at) ? Number(at) : openingUs;
  lab.seek(at === "end" ? endUs : us);
  return actions.slice(applied);
}

/** Says where the reader is, once it has been quiet for a moment: browsers refuse too many changes. */
export class Address {
  #timer: ReturnType<typeof setTimeout> | undefined;

  says(fragment: string): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => history.replaceState(history.state, "", fragment), 200);
  }

  /** Takes back what it said of this experiment. */
  isSilent(experiment: string): void {
    clearTimeout(this.#timer);
    if (linkTo(experiment)) history.replaceState(history.state, "", location.pathname + location.search);
  }
}
