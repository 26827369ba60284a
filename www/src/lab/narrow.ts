// Reduces a storyboard's scene to the width that is available, without the engine.
//
// A log has one column for each offset or range of offsets, and a client lists its records as chips. To get fewer of
// them, neighbours are merged into a gap, which stands for several records. The engine has chosen in advance which
// neighbours to merge for each width, and has stored that in the field `narrower`.

import type { ListItem, PartitionView, RecordList, RecordStatus, Scene, SceneOptions } from "../engine/index.js";

export type Width = Pick<SceneOptions, "columns" | "chips" | "withoutCells">;

/** The smallest width for which the engine stores a grouping. It is that of `narrower[0]`. */
const WIDTH_MIN = 4;

export function narrow(scene: Scene, { columns, chips }: Width): Scene {
  return {
    ...scene,
    partitions: scene.partitions.map((partition) => narrowPartition(partition, columns)),
    clients: scene.clients.map((client) => ({
      ...client,
      buffered: narrowList(client.buffered, chips),
      inFlight: narrowList(client.inFlight, chips),
      acknowledged: narrowList(client.acknowledged, chips),
      failed: narrowList(client.failed, chips),
      received: narrowList(client.received, chips),
      ...(client.processed && { processed: narrowList(client.processed, chips) }),
    })),
  };
}

type Group<T> = [T, ...T[]];
type Replica = PartitionView["replicas"][number];
/** A column of a partition, with its index before narrowing. */
type Column = PartitionView["columns"][number] & { index: number };

/**
 * Divides items into the groups that the engine has chosen for a width. `narrower` lists the index at which each group
 * starts: `[0, 3, 4]` divides five items into groups of 3, 1 and 1. Without an entry, each item is a group of its own.
 */
function groups<T>(items: T[], narrower: number[][] | undefined, width: number): Group<T>[] {
  const starts = narrower?.[width - WIDTH_MIN] ?? [...items.keys()];
  return starts.map((start, index) => items.slice(start, starts[index + 1]) as Group<T>);
}

/** The mark, such as "lost", that all of some records have. If they differ, their gap has no mark. */
function sharedMark([first, ...others]: (RecordStatus | undefined)[]): RecordStatus | undefined {
  return others.every((mark) => mark === first) ? first : undefined;
}

function narrowPartition({ narrower, ...partition }: PartitionView, width: number): PartitionView {
  const indexed = partition.columns.map((column, index) => ({ ...column, index }));

  const columns = groups(indexed, narrower, width);
  return {
    ...partition,
    columns: columns.map((group) => ({ from: group[0].from, to: (group.at(-1) ?? group[0]).to })),
    replicas: partition.replicas.map((replica) => narrowReplica(replica, columns)),
  };
}

/** Whether a group is a single column with a single offset. Any other group is drawn as a gap. */
function isCell([first, ...others]: Group<Column>): boolean {
  return others.length === 0 && first.to - first.from === 1;
}

function narrowReplica(replica: Replica, columns: Group<Column>[]): Replica {
  // `?? undefined` is needed because JSON has turned a stored storyboard's undefined items into null.
  const cellOf = ({ index }: Column): Replica["cells"][number] => replica.cells[index] ?? undefined;
  const markOf = (column: Column): RecordStatus | undefined =>
    cellOf(column)?.mark ?? replica.gapMarks[column.index] ?? undefined;

  const gapMark = (group: Group<Column>): RecordStatus | undefined => {
    const isInLog = ({ from, to }: Column): boolean => from < replica.logEnd && to > replica.logStart;
    // A column that lies outside this replica's log and has no mark does not affect the gap's mark.
    const relevant = group.filter((column) => markOf(column) !== undefined || isInLog(column));
    return sharedMark(relevant.map(markOf));
  };

  return {
    ...replica,
    cells: columns.map((group) => (isCell(group) ? cellOf(group[0]) : undefined)),
    gapMarks: columns.map((group) => (isCell(group) ? undefined : gapMark(group))),
  };
}

function narrowList({ total, items, narrower }: RecordList, width: number): RecordList {
  const gap = (group: ListItem[]): ListItem => {
    const mark = sharedMark(group.map((item) => ("gap" in item ? item.mark : item.record.mark)));
    const count = group.reduce((sum, item) => sum + ("gap" in item ? item.gap : 1), 0);
    return { gap: count, ...(mark && { mark }) };
  };

  return { total, items: groups(items, narrower, width).map((group) => (group.length > 1 ? gap(group) : group[0])) };
}
