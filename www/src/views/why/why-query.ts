// Names a record of a scene for the engine's "why".

import type { Anomaly, ClientView, RecordView, Scene, WhyQuery } from "../../engine/index.js";

const ANOMALIES: readonly Anomaly[] = ["lost", "duplicate", "reordered", "skipped", "missed"];

/**
 * `view` must be an object of `scene`, because its identity tells whose list it is in. `group` selects a share group.
 */
export function whyQuery(view: RecordView, scene: Scene, group?: string): WhyQuery {
  const { record, partition, offset, value, mark } = view;
  const anomaly = mark === "fetched-again" ? "duplicate" : ANOMALIES.find((candidate) => candidate === mark);

  const listsRecord = ({ received, processed }: ClientView): boolean =>
    [...received.items, ...(processed?.items ?? [])].some((item) => "record" in item && item.record === view);
  const client = scene.clients.find(listsRecord);

  return { record, partition, offset, value, anomaly, client: client?.name, group: group ?? client?.group };
}
