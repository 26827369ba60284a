// Transactions beside Apache Kafka: commit latency and broker CPU per transaction.
import type { Row } from "./table.ts";
import { type Options, Workload, mapPair, pick, startBrokers } from "./workload.ts";

const WINDOW_MS = 4000;
/** Latency is measured at this share of the slower broker's throughput, so that both keep up with the same load. */
const LOAD_SHARE = 0.8;

async function measure(workload: Workload, producers: string): Promise<Row[]> {
  const full = await workload.measure("transaction", WINDOW_MS);
  const rate = Math.floor(LOAD_SHARE * Math.min(full.ours.perSecond, full.theirs.perSecond));
  const paced = await workload.measure(`transaction ${rate}`, WINDOW_MS);
  await workload.stop();
  return [
    { what: `CPU per transaction, ${producers}`, ...pick(full, "cpuMicros"), unit: "µs" },
    { what: `transactions per second, ${producers}`, ...pick(full, "perSecond"), unit: "/s" },
    { what: `at equal load, ${producers}: transactions per second`, ...pick(paced, "perSecond"), unit: "/s" },
    { what: `at equal load, ${producers}: commit latency p50`, ...pick(paced, "p50Ms"), unit: "ms" },
    { what: `at equal load, ${producers}: commit latency p99`, ...pick(paced, "p99Ms"), unit: "ms" },
  ];
}

export async function transactionRows(options: Options) {
  const brokers = await startBrokers(options);
  const one = await Workload.start(brokers, "transactions", 1, options);
  const many = await Workload.start(brokers, "transactions", 16, options);
  const warmUp = await many.warmUp("transaction");
  const rows = [...(await measure(many, "16 producers")), ...(await measure(one, "1 producer")), warmUp];
  await mapPair(brokers, (broker) => broker.close());
  return rows;
}
