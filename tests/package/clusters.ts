// Clusters that end with their test.
import type { TestContext } from "node:test";
import { type Cluster, type ClusterOptions, createCluster } from "steplog";

export async function start(t: TestContext, options?: ClusterOptions): Promise<Cluster> {
  const cluster = await createCluster(options);
  t.after(() => cluster.close());
  return cluster;
}

export const values = (records: { value: string | null }[]) => records.map(({ value }) => value);
