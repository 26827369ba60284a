// Transactions beside Apache Kafka: commit latency and broker CPU per transaction.
import type { Row } from "./table.ts";
import { type Options, Workload, mapPair, pick, startBrokers } from "./workload.ts";

const WINDOW_MS = 4000;

async function measure(workload: Workload, producers: string): Promise<Row[]> {
  const samples = await workload.measure("transaction", WINDOW_MS);
  await workload.stop();
  return [
    { what: `CPU per transaction, ${producers}`, ...pick(samples, "cpuMicros"), unit: "µs", ratio: 0.5 },
    { what: `commit latency p50, ${producers}`, ...pick(samples, "p50Ms"), unit: "ms", ratio: 0.5 },
    { what: `commit latency p99, ${producers}`, ...pick(samples, "p99Ms"), unit: "ms", ratio: 0.5 },
    { what: `transactions per second, ${producers}`, ...pick(samples, "perSecond"), unit: "/s" },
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
