// Share links: an experiment, its seed and knobs, the reader's actions and a position.
// docs/reference/elements.md has the format. The engine writes and reads the actions.

import { version1LinkTable } from "../engine/assets.js";
import { loadPartsFor, type Session } from "../engine/index.js";
import { END, NO_FAILURE, VERSION, WITHOUT_FAULTS, parseLink, type Link } from "../run/parse-link.js";
import type { ShownRun } from "../run/run-state.js";

/** The query parameter that carries a link if the host page uses the URL's fragment for itself. */
const QUERY = "steplog";

/** The parameters of a link to a run. `extra` adds or replaces parameters, and its empty values are left out. */
export function linkParameters(name: string, run: ShownRun, extra: Record<string, string | undefined>): string {
  const { lesson, position, step } = run.state;
  const parameters = new URLSearchParams({ lab: name, v: VERSION, seed: lesson.seed });
  const knobs = lesson.knobs.map((knob) => `${knob.name}=${knob.value}`);
  if (knobs.length > 0) parameters.set("knobs", knobs.join(","));

  if (step === undefined) parameters.set("at", position.atEnd ? "end" : String(position.us));
  else parameters.set("step", String(step + 1));

  for (const [key, value] of Object.entries(extra)) {
    if (value) parameters.set(key, value);
  }
  for (const action of run.session?.linkActions() ?? []) parameters.append("act", action);

  // The reader of a link recognizes a truncated one by the absence of this last parameter.
  parameters.set(END, "1");
  return parameters.toString();
}

/**
 * The parameters of a link that continues a run in the playground, at its position.
 *
 * `failingFaults` is for exercises: the kinds of fault under which the check has failed. It is empty if the check
 * failed without any fault, and undefined if it has not failed.
 */
export function playgroundParameters(
  name: string,
  run: ShownRun,
  base: Partial<Pick<Link, "preset" | "file">>,
  failingFaults?: string[],
): string {
  const { position, lesson } = run.state;
  // The playground has no steps, so the link must give the position as a time.
  const state = { ...run.state, step: undefined, position: { ...position, atEnd: false } };
  let failure = NO_FAILURE;
  if (failingFaults) failure = failingFaults.join() || WITHOUT_FAULTS;

  const extra = { mode: "playground", ...base, ...(lesson.isExercise && { failure }) };
  return linkParameters(name, { session: run.session, state }, extra);
}

/** The host page's URL with the link added. A fragment that the page uses for itself is kept. */
export function shareUrl(parameters: string, page = location.href): string {
  const url = new URL(page);
  url.searchParams.delete(QUERY);
  if (url.hash === "" || url.hash.startsWith("#lab=")) url.hash = parameters;
  else url.searchParams.set(QUERY, parameters);
  return url.href;
}

/** The link to the named experiment in the page's URL, if there is one. Without a name, any experiment matches. */
export function linkTo(name?: string): Link | undefined {
  const fragment = location.hash.slice(1);
  const query = new URLSearchParams(location.search).get(QUERY) ?? "";

  for (const parameters of [fragment, query]) {
    const labs = new URLSearchParams(parameters).getAll("lab");
    const matches = name === undefined ? labs.length > 0 : labs.includes(name);
    if (matches) return parseLink(parameters);
  }
  return undefined;
}

/** Queues a link's actions on a new session. Returns those that this version cannot read. */
export async function applyLink(session: Session, name: string, link: Link): Promise<string[]> {
  const { version, hash, actions } = link;
  await loadPartsFor(actions);

  if (version === "1") {
    session.openVersion1Link(await version1LinkTable(name), hash, actions);
    return [];
  }
  if (version === "2" || version === VERSION) {
    session.openLink(actions);
    return [];
  }

  // The version is unknown, so none of the actions can be read.
  return actions;
}
