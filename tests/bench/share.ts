// Share groups beside Apache Kafka: broker CPU per delivered and acknowledged record, and memory.
import { residentBytes } from "../support/processes.mjs";
import type { Row } from "./table.ts";
import { type Options, Workload, mapPair, pick, startBrokers } from "./workload.ts";

const MEMBERS = 2;
const LOG_RECORDS = 2_000_000;
const BATCH_BYTES = 16_384;
/** Every window has a new group, which gets its partition with the second heartbeat. */
const FAST_JOIN = {
  "group.share.heartbeat.interval.ms": 300,
  "group.share.min.heartbeat.interval.ms": 300,
  "group.share.assignment.interval.ms": 0,
};
const LOADS = [
  { name: "10 records per fetch", join: "join 10", records: 15_000 },
  { name: "500 records per fetch", join: "join", records: LOG_RECORDS },
];

export async function shareRows(options: Options) {
  const brokers = await startBrokers(options, 1, FAST_JOIN);
  const workload = await Workload.start(brokers, "share", MEMBERS, options);
  await workload.send(`fill ${Math.ceil(LOG_RECORDS * options.timeScale)} ${BATCH_BYTES}`);
  const rows: Row[] = [];
  for (const { name, join, records } of LOADS) {
    const warmUp = await workload.warmUp("accept", records, join);
    const sample = await workload.measure("accept", records, join);
    const load = `share group, ${name}`;
    rows.push(
      {
        what: `${load}: CPU per delivered and acknowledged record`,
        ...pick(sample, "cpuMicros"),
        unit: "µs",
      },
      { what: `${load}: records per second`, ...pick(sample, "perSecond"), unit: "/s" },
      warmUp,
    );
  }
  const memory = await mapPair(brokers, async (broker) => residentBytes(await broker.pid(1)) / 1e6);
  await workload.stop();
  await mapPair(brokers, (broker) => broker.close());
  return [...rows, { what: "share group: memory", ...memory, unit: "MB" }];
}
