// Part of test:release. CI runs a sample of these tests.
import { COMMITS, REBALANCES } from "./group-trials.ts";
import { LESSONS, LISTINGS, SOLUTIONS } from "./inventory.ts";
import { lessonPrograms, listings, solutions } from "./programs.ts";
import { RECOMMENDED, combinations, recommended } from "./recommended.ts";
import { FAULTS, testPrograms } from "./scenario.ts";
import { STALLS } from "./stall-trials.ts";

testPrograms(listings, LISTINGS, FAULTS);

for (const setting of RECOMMENDED) {
  // Kafka caps the minimum at the number of replicas.
  const needs = setting.key === "min.insync.replicas" ? [recommended("default.replication.factor=3")] : [];
  testPrograms(listings, LISTINGS, FAULTS, [setting, ...needs]);
}

const programs = [...listings, ...lessonPrograms(), ...solutions];
const inventory = { ...LISTINGS, ...LESSONS, ...SOLUTIONS };

// The consumer protocol takes the place of an assignor.
const PROTOCOL = ["group.protocol", "partition.assignment.strategy"];

for (const settings of combinations(PROTOCOL, ["group.instance.id"], ["isolation.level"]))
  for (const trial of [REBALANCES, COMMITS]) testPrograms(programs, inventory, trial, settings);

for (const settings of combinations(["group.protocol"], ["group.instance.id"]))
  for (const trial of STALLS) testPrograms(programs, inventory, trial, settings);
