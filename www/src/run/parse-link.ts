// Reads a share link. docs/reference/elements.md has the format.

import type { Tab } from "../engine/index.js";
import { tabNamed } from "./attributes.js";
import type { Destination } from "./run-state.js";

export interface Link {
  /** Links of release 0.1.0 state no version; they are version 1. */
  version: string;
  /** The experiment's hash, in version 1 only. */
  hash: string;
  seed: string;
  knobs: string;
  view: Tab | undefined;
  actions: string[];
  destination: Destination | undefined;
  /** Whether it opens in the playground. */
  playground: boolean;
  /** What replaces the lab's own experiment in the playground: a built-in one, or a compressed file. */
  preset: string;
  file: string;
  /**
   * For an exercise: the kinds of fault under which a check has found the program to fail. It is false if the link is
   * not to such a run, and undefined in links before 0.5.0, which do not say.
   */
  failure: string[] | false | undefined;
  /** Whether its end is missing. The parameter that was cut is left out. */
  truncated: boolean;
  /** Its parameters, as they were given. */
  text: string;
}

export const VERSION = "3";
/** The values of `failure` that are no kinds of fault. */
export const NO_FAILURE = "none";
export const WITHOUT_FAULTS = "without-faults";
/** The last parameter of a complete link. */
export const END = "end";

export function parseLink(text: string): Link {
  const found = new URLSearchParams(text);
  const version = found.get("v") ?? "1";
  // A chat or an email may cut a link short. A complete link ends with `end`, or in earlier versions with `at`.
  // Without that, the last parameter may be incomplete, and is dropped.
  const truncated = !found.has(version === VERSION ? END : "at");
  const parameters = truncated ? new URLSearchParams([...found].slice(0, -1)) : found;
  return {
    version,
    hash: parameters.get("hash") ?? "",
    seed: /^\d+$/.exec(parameters.get("seed") ?? "")?.[0] ?? "",
    knobs: parameters.get("knobs") ?? "",
    view: tabNamed(parameters.get("view") ?? ""),
    actions: parameters.getAll("act"),
    destination: destinationOf(parameters),
    playground: parameters.get("mode") === "playground",
    preset: parameters.get("preset") ?? "",
    file: parameters.get("file") ?? "",
    failure: failureOf(parameters.get("failure")),
    truncated,
    text,
  };
}

function failureOf(value: string | null): Link["failure"] {
  if (value === null) return undefined;
  if (value === NO_FAILURE) return false;
  return value.split(",").filter((kind) => kind !== WITHOUT_FAULTS);
}

function destinationOf(parameters: URLSearchParams): Destination | undefined {
  const step = parameters.get("step") ?? "";
  const at = parameters.get("at") ?? "";
  // A link counts steps from 1, and a `Destination` from 0.
  if (step === "0") return "first";
  if (/^[1-9]\d*$/.test(step)) return { step: Number(step) - 1 };
  if (/^\d+$/.test(at)) return { us: Number(at) };
  return at === "end" ? "last" : undefined;
}

export function linkedUs(link: Link | undefined): number | undefined {
  return typeof link?.destination === "object" && "us" in link.destination ? link.destination.us : undefined;
}
