// Compiled against the installed package with each of TypeScript's module resolutions.
import { type Cluster, createCluster } from "steplog";
import type { LabStatus } from "steplog/step-lab";

export const stepOf = ({ step }: LabStatus): number | undefined => step;

void createCluster().then(async (cluster: Cluster) => {
  await cluster.produce("orders", "first");
  console.log((await cluster.consume("orders"))[0].value);
  await cluster.close();
});
