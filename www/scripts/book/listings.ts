// The figures of the book's output listings, which book/listings.toml names. Ours are computed by running the
// experiment, and Kafka's are read from a recording. A cell without a value fails the build.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";

import { FinishedRun } from "../../pkg/steplog.js";
import { type Experiments, findExperiment } from "../experiments.js";
import { root } from "../root.mjs";
import { bilingual, inContext, parseToml } from "../toml-file.js";
import { cell, recorded } from "./recordings.js";
import { TOOL_OUTPUT, consoleOutput, figureIn, recordedOutput, tool } from "./tool-output.js";

const FILE = "book/listings.toml";

const figure = z.strictObject({
  /** The row's label. If the listing has a tool, it is also the field or column to read from the tool's output. */
  name: z.string(),
  /** An expression over the finished run. Only a listing without a tool has one. */
  ours: z.string().optional(),
  /** A source in tests/oracle/facts. Only a listing without a tool has one. */
  kafka: z.string().optional(),
  /** Whether our value may differ from Kafka's. */
  varies: z.boolean().optional(),
});

const listing = z.strictObject({
  id: z.string(),
  title: bilingual,
  experiment: z.string(),
  /** A tool that runs after the experiment. Both our figures and Kafka's are then taken from its output. */
  tool: tool.optional(),
  /** The explanation that is required if the two values of any figure differ. */
  note: bilingual.optional(),
  figures: z.array(figure).min(1),
});
type Listing = z.infer<typeof listing>;

interface Row {
  name: string;
  ours: string;
  kafka: string;
}

export interface Compared extends Listing {
  rows: Row[];
  /** The files that Kafka's values come from. */
  recordings: string[];
}

export function compareListings(experiments: Experiments, text = readFileSync(join(root, FILE), "utf8")): Compared[] {
  const runs = new Map<string, FinishedRun>();
  const compare = (listing: Listing): Compared => {
    const { bytes } = findExperiment(experiments, listing.experiment);
    const run = runs.get(listing.experiment) ?? new FinishedRun(bytes);
    runs.set(listing.experiment, run);
    const files = listing.figures.map(({ kafka = TOOL_OUTPUT }) => kafka.replace(/#.*/, ""));
    return { ...listing, rows: rows(listing, bytes, run), recordings: [...new Set(files)].sort() };
  };

  try {
    return inContext(FILE, () => {
      const file = parseToml(text, z.strictObject({ listing: z.array(listing) }));
      return file.listing.map((listing) => inContext(listing.id, () => compare(listing)));
    });
  } finally {
    for (const run of runs.values()) run.free();
  }
}

function rows({ experiment, tool, note, figures }: Listing, compiled: Uint8Array, run: FinishedRun): Row[] {
  const printed = tool && {
    kafka: recordedOutput(experiment, tool),
    ours: consoleOutput(compiled, run.elapsedUs(), tool),
  };

  const row = ({ name, ours, kafka }: z.infer<typeof figure>): Row => {
    if (tool && printed && !ours && !kafka)
      return { name, ours: figureIn(printed.ours, tool, name), kafka: figureIn(printed.kafka, tool, name) };
    if (!tool && ours && kafka) return { name, ours: cell(run.evaluate(ours)), kafka: recorded(kafka) };
    throw new Error("give either `ours` and `kafka`, or the listing a `tool`");
  };

  return figures.map((figure) => inContext(figure.name, () => checked(row(figure), Boolean(figure.varies && note))));
}

function checked(row: Row, mayDiffer: boolean): Row {
  if (!row.ours.trim()) throw new Error("our cell is empty");
  if (!row.kafka.trim()) throw new Error("Kafka's cell is empty");
  if (row.ours === row.kafka || mayDiffer) return row;

  const remedy = "fix it, or set `varies` and explain why in `note`";
  throw new Error(`ours is ${JSON.stringify(row.ours)}, but Kafka's is ${JSON.stringify(row.kafka)}: ${remedy}`);
}
