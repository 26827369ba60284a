// Sizes in the cluster view: the largest cells with which all logs fit into the stage.

import type { CellText, LessonInfo, PartitionView, ReplicaView, Scene } from "../../engine/index.js";
import { columnsOf, isMarker, partitionName, shortLabel } from "./labels.js";

/** The room for the column of brokers, in px. */
export interface Space {
  width: number;
  height: number;
}

export interface Layout {
  density: Density["name"];
  cellWidth: number;
  cellHeight: number;
  fontSize: number;
  /** Longer labels are shortened. */
  labelColumns: number;
  rulerHeight: number;
  /** Lines reserved below a log for labels such as the high watermark. Without any, a legend explains the bars. */
  labelLines: number;
  /** The width of the partition names beside the logs; 0 if there is one partition. */
  nameWidth: number;
  stripWidth: number;
  columns: number;
  /** Whether there are too many replicas to draw their records. */
  tiles: boolean;
  /** Whether followers are tiles, and partitions in the same state share a summary, so that the leaders' logs fit. */
  followerTiles: boolean;
  /** An estimate for the brokers, with the legend. */
  height: number;
  /** Height that the brokers leave unused. */
  spare: number;
}

const DENSITIES = [
  { name: "huge", cell: 50, ruler: 19, font: 17, labels: true },
  { name: "large", cell: 38, ruler: 16, font: 14, labels: true },
  { name: "roomy", cell: 30, ruler: 14, font: 13, labels: true },
  { name: "normal", cell: 23, ruler: 12, font: 12, labels: true },
  { name: "compact", cell: 23, ruler: 12, font: 12, labels: false },
  { name: "dense", cell: 18, ruler: 12, font: 11, labels: false },
] as const;
type Density = (typeof DENSITIES)[number];

export const CELL_GAP = 4;
export const LABEL_LINE = 15;
export const SHARE_ROW_HEIGHT = 58;
/** Room for a member's name below the cell. */
const SHARED_CELL_WIDTH_MIN = 48;
/** These follow cluster.css.ts. */
const CARD_PADDING_X = 22;
const CARD_HEIGHT = 39;
const ROW_GAP = 2;
const SUMMARY_HEIGHT = 19;
const LEGEND_HEIGHT = 26;
const TILE_HEIGHT = 20;
const TRANSACTION_HEIGHT = 60;
/** In a narrower card, the metadata log wraps below the header. */
const VOTER_HEADER_WIDTH = 440;
const VOTER_HEIGHT = 20;
const REJECTION_HEIGHT = 20;
const SQUARE_WIDTH_MAX = 40;
const CELL_PADDING = 9;
const CHARACTER_EM = 0.61;
const NAME_CHARACTER = 7;
const NAME_WIDTH_MAX = 104;
/** Wider cells are not worth showing fewer than this many. */
const COLUMNS_WANTED = 7;
/** The largest size also enlarges the cards, so it is for nearly empty pictures. */
const HUGE_SPARE_MIN = 130;
const HUGE_HEADER_HEIGHT = 60;
const HUGE_CLIENTS_MAX = 2;
/** The engine never elides a log to fewer. */
const COLUMNS_MIN = 4;
const CHIP_LINE = 128;
const CHIP_MARGIN = 14;
const CHIPS_MIN = 4;
const CHIPS_MAX = 12;
/** More replicas are drawn as tiles. */
const LOGS_MAX = 24;
/** So many logs are drawn even if the picture has to scroll. */
const SCROLLED_LOGS_MAX = 9;
/** On one side. */
export const CLIENTS_WITH_ROOM = 2;

/** Several share consumers. Each lists both received and processed records, so their cards are compact. */
export const hasWorkers = ({ clients }: Scene): boolean =>
  clients.filter(({ role }) => role === "share-consumer").length > 1;

/** How many records a client lists, so that the cards of one side fit above each other. */
export function chipsPerList(clients: number, labelColumns: number): number {
  const perLine = Math.max(1, Math.floor(CHIP_LINE / (labelColumns * NAME_CHARACTER + CHIP_MARGIN)));
  const lines = clients > CLIENTS_WITH_ROOM ? 1 : 3;
  return Math.max(CHIPS_MIN, Math.min(CHIPS_MAX, perLine * lines));
}

/** The width of the longest cell label, in monospace columns. */
export function longestLabel(scene: Scene, cells: CellText): number {
  const records = scene.partitions.flatMap(({ replicas }) => replicas.flatMap((replica) => replica.cells));
  const widths = records.map((record) =>
    record && !isMarker(record) && record.mark !== "compacted" ? columnsOf(shortLabel(record, cells, scene)) : 0,
  );
  return Math.max(1, ...widths);
}

export function layoutOf(
  scene: Scene,
  lesson: LessonInfo,
  space: Space,
  labelColumns: number,
  mayTileFollowers: boolean,
): Layout {
  const { partitions, nodes, clients, transactions } = scene;
  const rows = partitions.reduce((sum, { replicas }) => sum + replicas.length, 0);
  const replicated = partitions.filter(({ replicas }) => replicas.length > 1).length;
  const ids = [...clients.flatMap(({ transactionalId }) => transactionalId ?? []), ...transactions.map(({ id }) => id)];
  const transactional = new Set(ids).size;
  const shareRows = partitions.flatMap(({ shares = [] }) => shares).length;
  const hasGroup = clients.some(({ role, group }) => role === "consumer" && group !== undefined);
  const hasLabels =
    (replicated > 0 && lesson.details.includes("high-watermarks")) ||
    transactional > 0 ||
    (hasGroup && lesson.details.includes("committed-offsets"));
  // Below the name of a partition without replication stands its owner.
  const owners = lesson.clients.flatMap(({ name, label }) =>
    label &&
    replicated < partitions.length &&
    clients.some((client) => client.name === name && client.group !== undefined)
      ? [`→${label.en}`, `→${label.zh}`]
      : [],
  );
  const names = [...partitions.map(partitionName), ...owners].map((name) => columnsOf(name) * NAME_CHARACTER + 8);
  const nameWidth =
    partitions.length > 1 ? Math.min(NAME_WIDTH_MAX, Math.max(hasLabels || hasGroup ? 74 : 0, ...names)) : 0;
  const stripWidth = Math.max(120, space.width - CARD_PADDING_X - nameWidth);
  const brokers = nodes.filter(({ broker }) => broker).length;
  const extras =
    (space.width < VOTER_HEADER_WIDTH ? (scene.voters?.length ?? 0) * VOTER_HEIGHT : 0) +
    (lesson.details.includes("sequence-numbers") ? REJECTION_HEIGHT : 0);
  const room =
    space.height - extras - brokers * CARD_HEIGHT - transactional * TRANSACTION_HEIGHT - shareRows * SHARE_ROW_HEIGHT;

  const rowHeight = ({ cell, ruler, labels }: Density): number =>
    cell + ruler + (labels && hasLabels ? LABEL_LINE : 0) + ROW_GAP;
  const summaries = lesson.details.includes("isr") ? replicated : 0;
  const fullHeight = (density: Density): number => summaries * SUMMARY_HEIGHT + rows * rowHeight(density);
  const tiles = rows > LOGS_MAX;
  const followerTiles =
    mayTileFollowers &&
    !tiles &&
    replicated > 0 &&
    (rows > SCROLLED_LOGS_MAX || shareRows > 0) &&
    fullHeight(DENSITIES[5]) > room;
  const tiledHeight = (density: Density): number =>
    SUMMARY_HEIGHT + brokers * TILE_HEIGHT + partitions.length * rowHeight(density);
  const spare = (density: Density): number => room - (followerTiles ? tiledHeight : fullHeight)(density);
  const fits = (candidate: Density): boolean => spare(candidate) >= (candidate.name === "huge" ? HUGE_SPARE_MIN : 0);
  const hasTallCard = clients.some(({ processed }) => processed) || scene.lagCharts !== undefined;
  const crowded = clients.length > HUGE_CLIENTS_MAX || transactional > 0 || hasWorkers(scene) || hasTallCard;
  const density = DENSITIES.slice(crowded ? 1 : 0).find(fits) ?? DENSITIES[5];
  const widest = Math.floor((stripWidth - CELL_GAP) / COLUMNS_MIN) - CELL_GAP;
  const labelRoom = Math.min(labelColumns, Math.floor((widest - CELL_PADDING) / (DENSITIES[3].font * CHARACTER_EM)));
  const widthOf = ({ cell, font }: Density): number =>
    Math.max(
      shareRows && Math.min(widest, SHARED_CELL_WIDTH_MIN),
      Math.min(cell + 2, SQUARE_WIDTH_MAX),
      Math.ceil(labelRoom * font * CHARACTER_EM) + CELL_PADDING,
    );
  const columnsOfSize = (size: Density): number => Math.floor((stripWidth - CELL_GAP) / (widthOf(size) + CELL_GAP));
  const sizes = DENSITIES.slice(DENSITIES.indexOf(density));
  const size = sizes.find((candidate) => columnsOfSize(candidate) >= COLUMNS_WANTED) ?? sizes.at(-2) ?? density;
  const unused = spare(density) - (density.name === "huge" ? brokers * HUGE_HEADER_HEIGHT : 0);
  return {
    density: density.name,
    cellWidth: widthOf(size),
    cellHeight: density.cell,
    fontSize: size.font,
    labelColumns: labelRoom,
    rulerHeight: density.ruler,
    labelLines: density.labels && hasLabels ? 1 : 0,
    nameWidth,
    stripWidth,
    columns: tiles ? COLUMNS_MIN : Math.max(COLUMNS_MIN, columnsOfSize(size)),
    tiles,
    followerTiles,
    height: space.height - unused + LEGEND_HEIGHT,
    spare: unused,
  };
}

/** A follower keeps its log while that has records which the leader's lacks. */
export function isTile({ leader }: PartitionView, { node, cells, gapMarks }: ReplicaView, layout: Layout): boolean {
  if (!layout.followerTiles || leader === undefined || leader === node) return layout.tiles;
  return ![...cells.map((cell) => cell?.mark), ...gapMarks].some((mark) => mark === "lost" || mark === "diverged");
}
