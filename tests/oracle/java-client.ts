// Writes a client's Java program for the recorder (programs/experiment/JavaClient.java). It is the file of
// `steplog java`, in which only two supplied statements are replaced, so that they report to Probe.java.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";

import { steplog } from "../support/binary.mjs";

const ADDRESS = 'props.put("bootstrap.servers", "localhost:9092");';
/** A program that reads its address from this property needs no change. Only what it prints is recorded. */
const ADDRESS_PROPERTY = 'System.getProperty("bootstrap.servers"';
const HANDLE = /(static void handle\(ConsumerRecord<\?, \?> record\) \{\s+)System\.out\.println\(/;

/** The fields of `steplog list --json` that matter here. */
interface Client {
  name: string;
  kept: unknown[];
  tables: string[];
}

/** `experiment` are the arguments that select it. The first of the files has the main class. */
export function writeJava(
  experiment: string[],
  { name, kept, tables }: Client,
  directory: string,
): { files: string[]; isProbed: boolean } {
  const args = ["java", ...experiment, name, "--out", directory];
  const files = execFileSync(steplog, args, { encoding: "utf8" }).trimEnd().split("\n");
  if (files.some((file) => readFileSync(file, "utf8").includes(ADDRESS_PROPERTY))) return { files, isProbed: false };

  const [main = ""] = files;
  const source = readFileSync(main, "utf8");
  if (tables.length > 0) throw new Error(`${name}: the recorder cannot read a Java client's tables`);
  if (!source.includes(ADDRESS)) throw new Error(`${name}: the recorder needs the supplied props`);
  if (kept.length > 0 && !HANDLE.test(source)) throw new Error(`${name}: the supplied handle has changed`);
  const probed = source.replace(ADDRESS, "props.putAll(Probe.settings());").replace(HANDLE, "$1Probe.handle(record, ");
  writeFileSync(main, probed);
  return { files, isProbed: true };
}
