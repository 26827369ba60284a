// Generates the Java programs of experiments with `steplog java`, and compiles them.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { steplog } from "../support/binary.mjs";
import { temporaryDirectory } from "../support/processes.mjs";
import { QUICK_JVM, libraries } from "./libraries.js";

/** The parts of `steplog list --json` that these tests use. */
export interface Listed {
  name: string;
  knobs: { name: string; values: string[] }[];
  nodes: { roles: string[]; config: Record<string, string> }[];
  clients: {
    name: string;
    kind: string;
    config: Record<string, string>;
    kept: [string, string][] | null;
    steps: unknown[] | null;
  }[];
  faults: unknown[];
}

export interface Program {
  client: string;
  className: string;
  /** Keeps classes of the same name apart. */
  packageName: string;
  file: string;
  source: string;
}

const output = (...args: string[]): string => execFileSync(steplog, args, { encoding: "utf8", maxBuffer: 1 << 26 });

/** An empty playground has no program. */
export const experiments = (JSON.parse(output("list", "--json")) as Listed[]).filter(
  ({ clients }) => clients.length > 0,
);

/** The path of an experiment that exists only for these tests. */
export const fixture = (name: string): string => join(root, "tests/java", `${name}.toml`);

const directory = temporaryDirectory("java");
const classes = join(directory, "classes");

export const classPath = `${classes}:${libraries}`;

let generated = 0;

export function generate(experiment: string, knobs: string[] = []): Program[] {
  const packageName = `${basename(experiment).replaceAll(/\W/g, "_")}_${generated++}`;
  const options = knobs.flatMap((knob) => ["--knob", knob]);
  const files = output("java", experiment, ...options, "--out", join(directory, packageName));
  return files
    .trimEnd()
    .split("\n")
    .map((file) => {
      const source = readFileSync(file, "utf8");
      // On the first line, so that javac's line numbers are those of the generated file.
      writeFileSync(file, `package ${packageName}; ${source}`);
      const className = basename(file, ".java");
      // A client's own Java has no header, and is named after the client.
      const client = /^\/\/ Client (.*) of the steplog experiment/.exec(source)?.[1] ?? className;
      return { client, className, packageName, file, source };
    });
}

/** One run of javac, for the oldest Java that the programs promise to run on. A warning fails too. */
export function compile(programs: Pick<Program, "file">[]): void {
  const list = join(directory, "sources.txt");
  writeFileSync(list, programs.map(({ file }) => JSON.stringify(file)).join("\n"));
  const options = ["--release", "17", "-proc:none", "-Xlint:deprecation,removal,unchecked", "-Werror"];
  const jvm = QUICK_JVM.map((flag) => `-J${flag}`);
  const javac = spawnSync("javac", [...jvm, ...options, "-cp", libraries, "-d", classes, `@${list}`], {
    encoding: "utf8",
  });
  assert.equal(javac.status, 0, javac.error?.message ?? javac.stderr);
}
