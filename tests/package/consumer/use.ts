// Compiled against the installed package, without the types of Node or React.
import { type Cluster, KafkaError, createCluster } from "steplog";
import type { LabStatus } from "steplog/step-lab";

const cluster: Cluster = await createCluster({ brokers: 3, topics: ["orders"] });
export const addresses: string[] = await cluster.listen({ port: 9092 });
export const error: Error = KafkaError.prototype;
// @ts-expect-error brokers is a number
await createCluster({ brokers: "3" });
export const hits: number = (await cluster.inject({ kind: "cut-after", api: "Produce" })).hits;
// @ts-expect-error a hold needs ms
await cluster.inject({ kind: "hold" });
export const sent: { offset: number }[] = await cluster.produce("orders", ["a", { key: "k", value: "b" }]);
export const ofAny: { offset: number } = await cluster.produce("orders", JSON.parse('"a"'));
export const offsetOf = (result: Awaited<ReturnType<Cluster["produce"]>>): number => result.offset;

const lab = document.createElement("step-lab");
lab.experiment = "hello";
// @ts-expect-error autoplay is a boolean
lab.autoplay = "yes";
lab.addEventListener("step-change", ({ detail }): LabStatus => detail);
// @ts-expect-error this event has no message
document.addEventListener("step-answer", ({ detail }) => detail.message);
