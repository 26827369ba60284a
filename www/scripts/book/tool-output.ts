// What a command-line tool prints after an experiment, in our console and on Apache Kafka, and the figures in it.
import { z } from "zod";

import { Session } from "../../pkg/steplog.js";
import { cell, readRecording } from "./recordings.js";

/** The recording with the output of Kafka's tools, by experiment and command. */
export const TOOL_OUTPUT = "chapters.json";

/** The simulated time that the programs' last requests get after the programs have ended. */
const SETTLE_US = 1_000_000;
/** The simulated time that the command gets. */
const COMMAND_US = 10_000_000;

export const tool = z.strictObject({
  command: z.string(),
  /** `name: value` pairs as dump-log prints them, a header and rows as consumer-groups prints them, or whole lines. */
  format: z.enum(["fields", "columns", "lines"]),
  /** Keeps only the lines that contain one of these. */
  grep: z.array(z.string()).optional(),
  /** The range of those lines that the listing shows. */
  skip: z.int().min(0).optional(),
  take: z.int().min(0).optional(),
});
type Tool = z.infer<typeof tool>;

export function recordedOutput(experiment: string, { command }: Tool): string {
  const recording = readRecording(TOOL_OUTPUT) as { experiments: Record<string, { commands: Record<string, string> }> };
  const output = recording.experiments[experiment]?.commands[command];
  if (output !== undefined) return output;
  throw new Error("Kafka's output is not recorded: add the command to tests/oracle/chapters.ts and run it");
}

/** The standard output that a reader would get in the playground, once the experiment has ended at `endUs`. */
export function consoleOutput(compiled: Uint8Array, endUs: number, { command }: Tool): string {
  const session = new Session(compiled, undefined, {});
  const goTo = (us: number): void => {
    session.runUntil(us);
    session.work(Infinity);
    session.seek(us);
  };

  try {
    goTo(endUs + SETTLE_US);
    session.apply({ kind: "console", terminal: 0, line: command });
    goTo(endUs + SETTLE_US + COMMAND_US);

    const { running, lines } = session.terminal(0);
    if (running) throw new Error(`\`${command}\` did not end`);
    return lines
      .filter(({ kind }) => kind === "stdout")
      .flatMap(({ text }) => text)
      .join("\n");
  } finally {
    session.free();
  }
}

/** Every value that the output has for this name. */
export function figureIn(output: string, { format, grep, skip = 0, take = Infinity }: Tool, name: string): string {
  const isKept = (line: string): boolean => line.trim() !== "" && (grep?.some((text) => line.includes(text)) ?? true);
  const kept = output.split(/\r?\n/).filter(isKept);
  const lines = kept.slice(skip, skip + take);
  if (format === "lines") return cell(lines.map((line) => line.replaceAll("\t", " ")));

  const rows = lines.map((line) => line.trim().split(/\s+/));
  if (format === "columns") {
    const [header = [], ...body] = rows;
    const column = header.indexOf(name);
    return cell(body.flatMap((row) => row[column] ?? []));
  }

  const label = `${name}:`;
  const labelled = rows.filter((words) => words.includes(label));
  return cell(labelled.flatMap((words) => words[words.indexOf(label) + 1] ?? []));
}
