// What `steplog run` reports besides facts: programs that failed or did not finish, and faults that never began.

import { type Scene, Session, compile } from "../../pkg/steplog.js";

/** The time limit is checked between slices of this many real milliseconds. */
const SLICE_MS = 20;

/** Returns whether the run has ended within the limit. */
export function runWithin(session: Session, limitMs: number): boolean {
  let progress = session.work(SLICE_MS);
  while (!progress.ready || (!progress.done && progress.computedUs <= limitMs * 1000))
    progress = session.work(SLICE_MS);
  return progress.computedUs <= limitMs * 1000;
}

/** The engine gives the line only of a client that the page draws. */
function clientsOf(session: Session): Scene["clients"] {
  return session.scene({ columns: 8, chips: 8 }).clients;
}

function atLine(program: string[], line: number | undefined): string {
  const text = line === undefined ? undefined : program[line];
  return line === undefined || text === undefined ? "" : ` at line ${line + 1} of its program (\`${text.trim()}\`)`;
}

/** `failures` are the engine's, each `CLIENT: WHAT`. The session must be at its end. */
export function failedPrograms(session: Session, failures: string[]): string[] {
  return failures.map((failure) => {
    const client = clientsOf(session).find(({ name }) => failure.startsWith(`${name}: `));
    if (!client) return `client ${failure}`;
    const { name, line } = client;
    return `client ${name} failed${atLine(session.code(name).program, line)}${failure.slice(name.length)}`;
  });
}

/** At the session's position. A program in `repeat forever` is not expected to finish. */
export function unfinishedPrograms(session: Session): string[] {
  return clientsOf(session).flatMap(({ name, line }) => {
    if (line === undefined) return [];
    const { program } = session.code(name);
    if (program.slice(0, line + 1).some((text) => /^\s*repeat forever\b/.test(text))) return [];
    return `client ${name} did not finish: it is still${atLine(program, line)}`;
  });
}

export interface Faults {
  count: number;
  /** Their numbers, from 1. */
  neverBegan: number[];
}

/**
 * The engine tells when a fault began only through a fact. So this runs a copy of the session's experiment, with its
 * knobs and seed, and with a fact `fault_at(n)` for each fault. The session must be ready and still at its start.
 */
export function faultsOf(session: Session, limitMs: number): Faults {
  const toml = session.exportToml();
  const numbers = (toml.match(/^\[\[fault\]\]$/gm) ?? []).map((_, index) => index + 1);
  if (numbers.length === 0) return { count: 0, neverBegan: [] };
  const probes = numbers.map(
    (n) => `[[fact]]\nname = "steplog_fault_at_${n}"\nkind = "timing"\nis = "fault_at(${n})"\n`,
  );
  const { name } = session.lesson();
  const copy = new Session(compile(name, name, [toml, ...probes].join("\n")), undefined, {});
  try {
    runWithin(copy, limitMs);
    const facts = copy.checks().facts.slice(-numbers.length);
    return { count: numbers.length, neverBegan: numbers.filter((n) => facts[n - 1]?.value === undefined) };
  } finally {
    copy.free();
  }
}
