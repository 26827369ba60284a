// Builds the query with which the engine is asked why a record is in its state, such as lost or duplicated.

import type { Anomaly, ClientView, RecordView, Scene, WhyQuery } from "../../engine/index.js";

const ANOMALIES: readonly Anomaly[] = ["lost", "duplicate", "reordered", "skipped", "missed"];

/**
 * `view` must be the very object that is in `scene`, because its identity shows which consumer's list the reader has
 * clicked, if any. `group` selects a share group.
 */
export function whyQuery(view: RecordView, scene: Scene, group?: string): WhyQuery {
  const { record, partition, offset, value, mark } = view;
  const anomaly = mark === "fetched-again" ? "duplicate" : ANOMALIES.find((candidate) => candidate === mark);

  const listsRecord = ({ received, processed }: ClientView): boolean =>
    [...received.items, ...(processed?.items ?? [])].some((item) => "record" in item && item.record === view);
  const client = scene.clients.find(listsRecord);

  return { record, partition, offset, value, anomaly, client: client?.name, group: group ?? client?.group };
}
