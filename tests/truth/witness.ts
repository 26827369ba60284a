// What a cluster's own tools say about it. None of this shares code with the sentences or the picture.
import assert from "node:assert/strict";

import type { LiveRun } from "../../www/src/run/live-run.js";
import { tool } from "../support/chapters.js";

const STEP_US = 250_000;
/** A tool that has not answered by then is waiting for a broker that is down. */
const TOOL_US_MAX = 10_000_000;

export interface Partition {
  name: string;
  topic: string;
  leader: string;
  replicas: number;
  isInSync: boolean;
}

export interface Progress {
  group: string;
  partition: string;
  committed: number | undefined;
  lag: number | undefined;
}

export interface Witness {
  partitions: Partition[];
  /** How many records each partition has, with the aborted ones. Undefined if not all could be read. */
  records: Map<string, number> | undefined;
  committedRecords: Map<string, number> | undefined;
  /** Undefined if a coordinator has not answered. */
  progress: Progress[] | undefined;
}

/** Enters a command into the last free terminal, and returns its output. Undefined if it has not ended. */
async function outputOf(run: LiveRun, line: string): Promise<string[] | undefined> {
  const terminal = [3, 2, 1, 0].find((id) => run.session.terminal(id).state === "ready");
  assert.ok(terminal !== undefined, "no terminal is free");
  await run.apply({ kind: "console", terminal, line: "clear" });
  await run.apply({ kind: "console", terminal, line });

  const isRunning = (): boolean => run.session.terminal(terminal).running;
  for (let us = 0; us < TOOL_US_MAX && isRunning(); us += STEP_US) await run.skip(STEP_US);
  if (isRunning()) {
    await run.apply({ kind: "signal", terminal, signal: "interrupt" });
    await run.skip(TOOL_US_MAX);
    return undefined;
  }

  const { lines } = run.session.terminal(terminal);
  return lines.flatMap(({ kind, text }) => (kind === "stdout" ? text : []));
}

async function partitionsOf(run: LiveRun): Promise<Partition[] | undefined> {
  const lines = await outputOf(run, tool("topics", "--describe --exclude-internal"));
  return lines?.flatMap((line) => {
    const row = /Topic: (\S+)\s+Partition: (\d+)\s+Leader: (\S+)\s+Replicas: (\S+)\s+Isr: ([\d,]*)/.exec(line);
    if (!row) return [];
    const [, topic = "", number, leader = "", replicas = "", isr = ""] = row;
    const count = replicas.split(",").length;
    return { name: `${topic}-${number}`, topic, leader, replicas: count, isInSync: isr.split(",").length === count };
  });
}

async function recordsOf(run: LiveRun, topics: string[], level: string): Promise<Witness["records"]> {
  const counts = new Map<string, number>();
  for (const topic of topics) {
    const read = `kcat -b localhost:9092 -C -e -q -t ${topic} -X isolation.level=${level} -f '%t-%p\\n'`;
    const lines = await outputOf(run, `${read} | sort | uniq -c`);
    if (!lines) return undefined;
    for (const [count, name = ""] of lines.map((line) => line.trim().split(" "))) counts.set(name, Number(count));
  }
  return counts;
}

/** The value of each record of a small topic. Undefined if not all could be read. */
export const valuesOf = (run: LiveRun, topic: string): Promise<string[] | undefined> =>
  outputOf(run, `kcat -b localhost:9092 -C -e -q -t ${topic}`);

async function progressOf(run: LiveRun): Promise<Progress[] | undefined> {
  const lines = await outputOf(run, tool("consumer-groups", "--describe --all-groups"));
  const numberOf = (cell = "-"): number | undefined => (cell === "-" ? undefined : Number(cell));
  return lines?.flatMap((line) => {
    const [group = "", topic, partition = "", committed, , lag] = line.trim().split(/\s+/);
    if (!/^\d+$/.test(partition)) return [];
    return { group, partition: `${topic}-${partition}`, committed: numberOf(committed), lag: numberOf(lag) };
  });
}

/** Questions the cluster at the run's position, which moves on. Undefined if no broker answers. */
export async function witnessOf(run: LiveRun): Promise<Witness | undefined> {
  const progress = await progressOf(run);
  const partitions = await partitionsOf(run);
  if (!partitions) return undefined;

  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  const records = await recordsOf(run, topics, "read_uncommitted");
  return { partitions, progress, records, committedRecords: await recordsOf(run, topics, "read_committed") };
}

/** Takes the run back to just before `us`, and questions the cluster there. */
export async function witnessBefore(run: LiveRun, us: number): Promise<Witness | undefined> {
  await run.seek(us);
  while (run.journal.some((entry) => entry.us === us)) await run.undo();
  return witnessOf(run);
}
