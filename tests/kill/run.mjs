// `npm test -- kill -- [--pipeline] [--nodes N] [--controllers M] [--rounds N] [--seed S] [--binary PATH] [--no-build]`
//
// Sends SIGKILL to processes under load, round after round. acknowledged.ts checks that no acknowledged record is lost.
// With --pipeline, pipeline.ts checks that a transactional pipeline processes every input exactly once.
import { parseArgs } from "node:util";
import { buildQuick, steplog } from "../support/binary.mjs";
import * as install from "../support/install.mjs";
import { requireUnix } from "../support/platform.mjs";

const { values } = parseArgs({
  options: {
    pipeline: { type: "boolean" },
    nodes: { type: "string" },
    controllers: { type: "string" },
    rounds: { type: "string", default: "20" },
    seed: { type: "string", default: String(Date.now() % 1_000_000) },
    binary: { type: "string" },
    "no-build": { type: "boolean" },
  },
});
values.nodes ??= values.pipeline ? "3" : "1";
const [nodes, rounds, seed] = ["nodes", "rounds", "seed"].map((name) => {
  const number = Number(values[name]);
  if (Number.isInteger(number) && number >= (name === "seed" ? 0 : 1)) return number;
  console.error(`--${name} ${values[name]}: expected a whole number${name === "seed" ? "" : ", 1 or more"}`);
  process.exit(2);
});

requireUnix("npm test -- kill --", "kcat and Unix signals");
install.kcat();
if (!values["no-build"]) buildQuick();

await import("../../www/scripts/typescript.mjs");
const { run } = await import(values.pipeline ? "./pipeline.ts" : "./acknowledged.ts");
await run({ binary: values.binary ?? steplog, nodes, controllers: values.controllers, rounds, seed });
