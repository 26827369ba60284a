// The cases in cases/: Java programs with their faults, whose whole output is recorded from Apache Kafka and its
// clients. This turns a case into experiments, and its output into outcomes. README.md describes the format.
import { createHash } from "node:crypto";
import { existsSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "smol-toml";

import { temporaryDirectory } from "../support/processes.mjs";

const CASES = join(import.meta.dirname, "cases");
const RECORDINGS = join(import.meta.dirname, "facts/cases");
const BASE_CLASS = "Case";
/** The client id of the client under test. A cut link and a frame fault refer to it. */
const SUBJECT = "subject";

/** One partition for each coordinator and short heartbeats, since every case starts a new cluster. */
const CLUSTER_CONFIG = {
  "offsets.topic.num.partitions": 1,
  "transaction.state.log.num.partitions": 1,
  "share.coordinator.state.topic.num.partitions": 1,
  "group.initial.rebalance.delay.ms": 0,
  "group.consumer.heartbeat.interval.ms": 500,
  "group.consumer.min.heartbeat.interval.ms": 500,
  "group.share.heartbeat.interval.ms": 500,
  "group.share.min.heartbeat.interval.ms": 500,
};

/** What differs between any two runs. */
const MASKS = [
  /\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/g,
  /\b(localhost|127\.0\.0\.1|(broker|node)-\d+):\d+/g,
  /(?<=by times in )\d+(?=ms)/g,
  /\d+(?= ms has passed)/g,
  /(?<=Event was )\d+ ms past its expiration of \d+/g,
  /(?<=Event\{).*(?=\})/g,
];

type Table = Record<string, unknown>;

/** The TOML in a case's first block comment. */
interface Header {
  /** The kind of the client under test. */
  kind: string;
  /** The case runs once for each combination of these values. */
  variants?: Record<string, string[]>;
  cluster?: { config?: Table };
  topic?: Table[];
  fault?: Record<string, Table>;
}

export interface Variant {
  /** Such as `Commits+classic`. */
  name: string;
  /** A hash of the case's file. */
  digest: string;
  /** Writes the variant as an experiment file, and returns its path. */
  write(): string;
}

/** The lines that each behaviour has printed, by its title. */
export type Outcomes = Record<string, string[]>;

export interface Recording {
  kafka: string;
  digest: string;
  runs: number;
  /** The distinct outcomes of each behaviour. A race has several. */
  behaviours: Record<string, string[][]>;
}

function combinations(variants: Record<string, string[]>): Record<string, string>[] {
  let all: Record<string, string>[] = [{}];
  for (const [key, values] of Object.entries(variants))
    all = all.flatMap((chosen) => values.map((value) => ({ ...chosen, [key]: value })));
  return all;
}

const hasPrinted = (line: string): string => `count(starting_with(printed, "${line}")) > 0`;

/** The faults of one variant. A fault that has the name of a variant's value belongs to that variant alone. */
function faultsOf({ fault = {}, variants = {} }: Header, chosen: Record<string, string>): Table[] {
  const otherValues = Object.entries(variants).flatMap(([key, all]) => all.filter((value) => value !== chosen[key]));
  const own = Object.entries(fault).filter(([name]) => !otherValues.includes(name));

  return own.map(([name, keys]) => {
    const begun = { ...keys, when: hasPrinted(`begin ${name}`) };
    if (keys["kind"] === "frame") return begun;

    const endKey = keys["kind"] === "pause" || keys["kind"] === "cut-link" ? "until" : "start_when";
    return { ...begun, [endKey]: hasPrinted(`end ${name}`) };
  });
}

function experimentOf(java: string, header: Header, chosen: Record<string, string>): Table {
  const values = Object.entries({ protocol: "classic", ...chosen });
  const variantClass = `class Variant { ${values.map(([key, value]) => `static String ${key} = "${value}";`).join(" ")} }`;
  const classes = [readFileSync(join(CASES, `${BASE_CLASS}.java`), "utf8"), variantClass];

  return {
    cluster: { ...header.cluster, config: { ...CLUSTER_CONFIG, ...header.cluster?.config } },
    topic: header.topic ?? [],
    client: [{ name: SUBJECT, kind: header.kind, java, classes }],
    fault: faultsOf(header, chosen),
    // This fact does not hold. It only puts the output into the report.
    fact: [{ is: "printed", expected: [] }],
  };
}

let directory: string | undefined;

function variantsOf(caseName: string): Variant[] {
  const java = readFileSync(join(CASES, `${caseName}.java`), "utf8");
  const header = parse(/\/\*\n(.*?)\*\//s.exec(java)?.[1] ?? "") as unknown as Header;
  const digest = createHash("sha256").update(java).digest("hex");

  return combinations(header.variants ?? {}).map((chosen) => {
    const name = [caseName, ...Object.values(chosen)].join("+");
    const write = (): string => {
      directory ??= temporaryDirectory("cases");
      const path = join(directory, `${name}.toml`);
      writeFileSync(path, stringify(experimentOf(java, header, chosen)));
      return path;
    };
    return { name, digest, write };
  });
}

export const caseNames = readdirSync(CASES)
  .flatMap((file) => /^(.+)\.java$/.exec(file)?.[1] ?? [])
  .filter((name) => name !== BASE_CLASS);

/** The variants that a name selects: `Commits` is all of that case, and `Commits+classic` is one. */
export const variantsNamed = (wanted: string): Variant[] =>
  variantsOf(wanted.split("+")[0] ?? "").filter(({ name }) => `${name}+`.startsWith(`${wanted}+`));

/** Divides a program's output at its titles, and masks ids and times. */
export function outcomesOf(printed: string[]): Outcomes {
  const outcomes: Outcomes = {};
  let lines: string[] | undefined;
  for (const line of printed) {
    if (line.startsWith("# ")) lines = outcomes[line.slice(2)] = [];
    else (lines ??= outcomes["before the first title"] = []).push(masked(line));
  }
  return outcomes;
}

const masked = (line: string): string => MASKS.reduce((text, mask) => text.replace(mask, "…"), line);

export const recordingPath = ({ name }: Variant): string => join(RECORDINGS, `${name}.json`);

/** Undefined if the variant was not recorded, or if its file has changed since. */
export function recordingOf(variant: Variant): Recording | undefined {
  const path = recordingPath(variant);
  const recording = existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as Recording) : undefined;
  return recording?.digest === variant.digest ? recording : undefined;
}

/** The variant's recording with one more run. */
export function withRun(variant: Variant, printed: string[]): Recording {
  const { runs = 0, behaviours = {} } = recordingOf(variant) ?? {};
  for (const [title, lines] of Object.entries(outcomesOf(printed))) {
    const known = behaviours[title] ?? [];
    behaviours[title] = known.some((other) => other.join("\n") === lines.join("\n")) ? known : [...known, lines];
  }
  return { kafka: "4.3.0", digest: variant.digest, runs: runs + 1, behaviours };
}
