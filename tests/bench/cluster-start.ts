// The time from importing the npm package to a ready cluster, each time in a new Node process.
import { execFileSync } from "node:child_process";

import { root } from "../../www/scripts/root.mjs";
import type { Row } from "./table.ts";

const script = (brokers: number) => `
  const times = [];
  const timed = async (work) => {
    const start = performance.now();
    const result = await work();
    times.push(performance.now() - start);
    return result;
  };
  const create = async () => (await import("steplog")).createCluster({ brokers: ${brokers}, topics: ["orders"] });
  const cluster = await timed(create);
  await timed(() => cluster.listen());
  await cluster.close();
  const second = await timed(create);
  await timed(() => second.advance(3_600_000));
  console.log(JSON.stringify(times));`;

export function packageRows({ runs }: { runs: number }): Row[] {
  return [1, 3].flatMap((brokers) => {
    const args = ["--input-type=module", "--eval", script(brokers)];
    const measure = () => JSON.parse(execFileSync(process.execPath, args, { cwd: root, encoding: "utf8" })) as number[];
    const samples = Array.from({ length: runs }, measure);
    const row = (what: string, index: number): Row => ({
      what: `createCluster, ${brokers} ${brokers === 1 ? "broker" : "brokers"}: ${what}`,
      ours: samples.map((times) => times[index] ?? NaN).sort((a, b) => a - b)[samples.length >> 1] ?? NaN,
      unit: "ms",
    });
    return [
      row("import to ready, with one topic", 0),
      row("listen()", 1),
      row("a second cluster in the process", 2),
      row("advance() by one idle hour", 3),
    ];
  });
}
