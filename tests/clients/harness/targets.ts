// The targets that `--on` can name.
import { alternating, mixedCluster } from "./mixed.ts";
import { type Settings, kafka, steplogBroker, steplogCluster } from "./target.ts";

export const TARGETS = {
  broker: steplogBroker,
  cluster: steplogCluster,
  kafka: (_binary: string, settings?: Settings) => kafka(1, settings),
  "kafka-cluster": (_binary: string, settings?: Settings) => kafka(3, settings),
  "mixed-kafka": (binary: string, settings?: Settings) => mixedCluster(binary, "kafka", settings),
  "mixed-steplog": (binary: string, settings?: Settings) => mixedCluster(binary, "steplog", settings),
  alternating,
};
