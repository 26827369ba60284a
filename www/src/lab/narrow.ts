// Draws a storyboard's scene with fewer columns and chips. The engine has chosen which stay; the others become gaps.

import type { ListItem, PartitionView, RecordList, RecordMark, Scene, SceneOptions } from "../engine/index.js";

export type Width = Pick<SceneOptions, "columns" | "chips" | "withoutCells">;

/** The width of the first entry of `narrower`. */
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

/** Each group of more than one item becomes a gap. */
function groups<T>(items: T[], narrower: number[][] | undefined, width: number): [T, ...T[]][] {
  const starts = narrower?.[width - WIDTH_MIN] ?? [...items.keys()];
  return starts.map((start, index) => items.slice(start, starts[index + 1]) as [T, ...T[]]);
}

function sharedMark([first, ...others]: (RecordMark | undefined)[]): RecordMark | undefined {
  return others.every((mark) => mark === first) ? first : undefined;
}

function narrowPartition({ narrower, ...partition }: PartitionView, width: number): PartitionView {
  const indexed = partition.columns.map((column, index) => ({ ...column, index }));
  const columns = groups(indexed, narrower, width);
  return {
    ...partition,
    columns: columns.map((group) => ({ from: group[0].from, to: (group.at(-1) ?? group[0]).to })),
    replicas: partition.replicas.map((replica) => {
      // In a stored storyboard, JSON has turned undefined items into null.
      const markAt = (index: number): RecordMark | undefined =>
        replica.cells[index]?.mark ?? replica.gapMarks[index] ?? undefined;
      const gapMark = (group: typeof indexed): RecordMark | undefined => {
        const held = group.filter(
          ({ from, to, index }) => markAt(index) ?? (from < replica.logEnd && to > replica.logStart),
        );
        return sharedMark(held.map(({ index }) => markAt(index)));
      };
      const isCell = ([first, ...others]: (typeof columns)[number]): boolean =>
        others.length === 0 && first.to - first.from === 1;
      return {
        ...replica,
        cells: columns.map((group) => (isCell(group) ? (replica.cells[group[0].index] ?? undefined) : undefined)),
        gapMarks: columns.map((group) => (isCell(group) ? undefined : gapMark(group))),
      };
    }),
  };
}

function narrowList({ total, items, narrower }: RecordList, width: number): RecordList {
  const gap = (group: ListItem[]): ListItem => {
    const mark = sharedMark(group.map((item) => ("gap" in item ? item.mark : item.record.mark)));
    return { gap: group.reduce((sum, item) => sum + ("gap" in item ? item.gap : 1), 0), ...(mark && { mark }) };
  };
  return { total, items: groups(items, narrower, width).map((group) => (group.length > 1 ? gap(group) : group[0])) };
}
