// The results as a Markdown table.

export interface Row {
  what: string;
  ours?: number;
  /** Of Apache Kafka, unless `what` names another peer. */
  theirs?: number;
  unit: string;
  /** The goal: an upper bound for ours / theirs, or for ours. */
  ratio?: number;
  most?: number;
}

const format = (value: number, unit = "") =>
  Number.isNaN(value) ? "" : `${value.toLocaleString("en-US", { maximumSignificantDigits: 3 })} ${unit}`.trim();

function cells({ what, ours = NaN, theirs = NaN, unit, ratio, most }: Row) {
  const measured = [what, format(ours, unit), format(theirs, unit), format(ours / theirs)];
  const withGoal = (goal: string, met: boolean) => [...measured, goal, met ? "yes" : "NO"];
  if (ratio !== undefined) return withGoal(`≤ ${ratio} ×`, ours / theirs <= ratio);
  if (most !== undefined) return withGoal(`≤ ${most} ${unit}`, ours <= most);
  return [...measured, "", ""];
}

export function markdownTable(rows: Row[]) {
  const header = ["", "steplog", "peer", "ratio", "goal", "met"];
  return [header, header.map(() => "---"), ...rows.map(cells)].map((line) => `| ${line.join(" | ")} |`).join("\n");
}
