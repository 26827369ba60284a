// The speed of the native simulator: all experiments in sequence, on one core.
import { execFileSync } from "node:child_process";
import { built } from "../support/binary.mjs";

export function engineRows() {
  const { events, seconds } = JSON.parse(execFileSync(built("release", "examples/engine-speed"), { encoding: "utf8" }));
  return [{ what: "engine: events per second and core", ours: events / seconds / 1e6, unit: "M/s" }];
}
