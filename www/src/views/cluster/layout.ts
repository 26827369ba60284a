// Sizes in the cluster view: the largest cells with which the logs of every scene of a lesson fit into the stage.

import type { LessonInfo, PartitionView, ReplicaView, Scene } from "../../engine/index.js";
import { cardsOf, type Cards } from "./cards.js";
import { keyLabel } from "./keys.js";
import { columnsOf, consumes, isMarker, partitionName, shortLabel } from "./labels.js";

export const SIDES = ["producers", "consumers"] as const;
export type Side = (typeof SIDES)[number];

/** The room for the column of brokers, in px. */
export interface Space {
  width: number;
  height: number;
  /** The sides whose cards do not fit at their usual size. */
  tight?: Side[];
}

/** In monospace columns. */
export interface LabelWidths {
  cell: number;
  /** Of an offset with its key, above the cell. */
  ruler: number;
}

export interface Layout {
  cards: Cards;
  /** Whether the cards of that side are wide and low. */
  compact: Record<Side, boolean>;
  density: Density["name"];
  cellWidth: number;
  cellHeight: number;
  fontSize: number;
  /** Longer labels are shortened. */
  labelColumns: number;
  rulerHeight: number;
  /** Of the line with the batches' sizes below a log, or 0. */
  sizesHeight: number;
  /** Lines reserved below a log for labels such as the high watermark. Without any, a legend explains the bars. */
  labelLines: number;
  /** The width of the partition names beside the logs; 0 if there is one partition, or they stand above the logs. */
  nameWidth: number;
  names: "none" | "beside" | "above";
  stripWidth: number;
  columns: number;
  /** How many records a client lists. */
  chips: number;
  /** Whether there are too many replicas to draw their records. */
  tiles: boolean;
  /** Whether followers are tiles, so that the leaders' logs fit. */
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
/** Room for a member's name or a size below the cell. */
const MEMBER_WIDTH = 48;
const SIZE_WIDTH = 40;
/** These follow cluster.css.ts. */
const CARD_PADDING_X = 22;
const CARD_HEIGHT = 39;
const DENSE_CARD_SAVING = 9;
const NAME_HEIGHT = 14;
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
/** A label that is too long gets a smaller font before it is shortened. */
const FONT_MIN = 9;
const CELL_PADDING_MIN = 3;
export const RULER_CHARACTER = 6.1;
/** Before an offset, for a cursor, and around its key. */
export const RULER_PADDING = 11;
const SIZES_HEIGHT = 17;
const NAME_CHARACTER = 7;
const NAME_WIDTH_MAX = 104;
/** Wider cells are not worth showing fewer than this many. */
const COLUMNS_WANTED = 7;
/** The largest size also enlarges the cards, so it is for nearly empty pictures. */
const HUGE_SPARE_MIN = 130;
const HUGE_HEADER_HEIGHT = 60;
const HUGE_NAME_MAX = 9;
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
const SCROLLED_LOGS_MAX = 3;
/** On one side. */
const CLIENTS_WITH_ROOM = 2;

/** Several share consumers. Each lists both received and processed records, so their cards are compact. */
const hasWorkers = ({ clients }: Scene): boolean => clients.filter(({ role }) => role === "share-consumer").length > 1;

function chipsPerList(lines: number, labelColumns: number): number {
  const perLine = Math.max(1, Math.floor(CHIP_LINE / (labelColumns * NAME_CHARACTER + CHIP_MARGIN)));
  return Math.max(CHIPS_MIN, Math.min(CHIPS_MAX, perLine * lines));
}

export const fontSizeOf = (label: string, { fontSize, cellWidth }: Layout): number =>
  Math.min(fontSize, (cellWidth - CELL_PADDING_MIN) / (columnsOf(label) * CHARACTER_EM));

/** The longest of the scene's labels and the known ones. */
export function widestLabels(scene: Scene, lesson: LessonInfo, known: LabelWidths): LabelWidths {
  let { cell, ruler } = known;
  for (const record of scene.partitions.flatMap(({ replicas }) => replicas.flatMap(({ cells }) => cells))) {
    if (!record || isMarker(record) || record.mark === "compacted") continue;
    const key = keyLabel(record, lesson.details);
    cell = Math.max(cell, columnsOf(shortLabel(record, lesson.cells, scene)));
    if (key) ruler = Math.max(ruler, columnsOf(`${record.offset}${key}`));
  }
  return { cell, ruler };
}

/** A playground's cards have controls, and its followers may be tiles: no text refers to their records. */
export function layoutOf(
  scenes: Scene[],
  lesson: LessonInfo,
  space: Space,
  labels: LabelWidths,
  isLive: boolean,
  groups: string[] = [],
): Layout {
  const most = (count: (scene: Scene) => number): number => Math.max(...scenes.map(count));
  const cards = cardsOf(scenes, isLive, groups);
  const clients = scenes.flatMap((scene) => scene.clients);
  const partitions = most((scene) => scene.partitions.length);
  const rows = most((scene) => scene.partitions.flatMap(({ replicas }) => replicas).length);
  const replicated = most((scene) => scene.partitions.filter(({ replicas }) => replicas.length > 1).length);
  const ids = [...clients.flatMap(({ transactionalId }) => transactionalId ?? []), ...cards.transactions];
  const transactional = new Set(ids).size;
  const shareRows = most((scene) => scene.partitions.flatMap(({ shares = [] }) => shares).length);
  const hasGroup =
    cards.namedGroups.length > 0 || clients.some(({ role, group }) => role === "consumer" && group !== undefined);
  const hasLabels =
    (replicated > 0 && lesson.details.includes("high-watermarks")) ||
    transactional > 0 ||
    (hasGroup && lesson.details.includes("committed-offsets"));
  const longestName = most((scene) => Math.max(0, ...scene.partitions.map((each) => columnsOf(partitionName(each)))));
  const besideWidth = Math.min(
    NAME_WIDTH_MAX,
    Math.max(replicated > 0 ? 74 : hasGroup ? 62 : 0, longestName * NAME_CHARACTER + 8),
  );
  const wholeLabel = Math.max(rulerWidth(labels), labels.cell * FONT_MIN * CHARACTER_EM + CELL_PADDING_MIN);
  const names =
    partitions <= 1 ? "none" : wholeLabel > widestCell(space.width - CARD_PADDING_X - besideWidth) ? "above" : "beside";
  const nameWidth = names === "beside" ? besideWidth : 0;
  const stripWidth = Math.max(120, space.width - CARD_PADDING_X - nameWidth);
  const brokers = most(({ nodes }) => nodes.filter(({ broker }) => broker).length);
  const extras =
    (space.width < VOTER_HEADER_WIDTH ? most(({ voters = [] }) => voters.length) * VOTER_HEIGHT : 0) +
    (lesson.details.includes("sequence-numbers") ? REJECTION_HEIGHT : 0);
  const room =
    space.height - extras - brokers * CARD_HEIGHT - transactional * TRANSACTION_HEIGHT - shareRows * SHARE_ROW_HEIGHT;

  const sizesHeight = lesson.details.includes("batch-sizes") ? SIZES_HEIGHT : 0;
  const rowHeight = ({ cell, ruler, labels }: Density): number =>
    cell +
    ruler +
    sizesHeight +
    (names === "above" ? NAME_HEIGHT : 0) +
    (labels && hasLabels ? LABEL_LINE : 0) +
    ROW_GAP;
  const summaries = lesson.details.includes("isr") ? replicated : 0;
  const fullHeight = (density: Density): number =>
    summaries * SUMMARY_HEIGHT +
    rows * rowHeight(density) -
    (density.name === "dense" ? brokers * DENSE_CARD_SAVING : 0);
  const tiles = rows > LOGS_MAX;
  const followerTiles =
    isLive &&
    !tiles &&
    replicated > 0 &&
    (rows > SCROLLED_LOGS_MAX || shareRows > 0) &&
    fullHeight(DENSITIES[5]) > room;
  const tiledHeight = (density: Density): number =>
    SUMMARY_HEIGHT + brokers * TILE_HEIGHT + partitions * rowHeight(density);
  const spare = (density: Density): number => room - (followerTiles ? tiledHeight : fullHeight)(density);
  const fits = (candidate: Density): boolean => spare(candidate) >= (candidate.name === "huge" ? HUGE_SPARE_MIN : 0);
  const { tight = [] } = space;
  const compact = {
    producers: tight.includes("producers") || clients.some(({ role, gauges }) => !consumes(role) && gauges),
    consumers:
      tight.includes("consumers") ||
      cards.consumers.length > (isLive ? 1 : CLIENTS_WITH_ROOM) ||
      scenes.some(hasWorkers) ||
      clients.some(({ role, gauges }) => consumes(role) && gauges),
  };
  const hasTallCard =
    clients.some(({ processed, keyPaths }) => processed ?? keyPaths) || scenes.some(({ lagCharts }) => lagCharts);
  const sides = [cards.producers.length, cards.consumers.length] as const;
  const crowded =
    sides[0] + sides[1] > HUGE_CLIENTS_MAX ||
    transactional > 0 ||
    compact.producers ||
    compact.consumers ||
    hasTallCard ||
    (isLive && (cards.hasDatabase || clients.some(({ name }) => name.length > HUGE_NAME_MAX)));
  const density = DENSITIES.slice(crowded ? 1 : 0).find(fits) ?? DENSITIES[5];
  const { columns, ...cells } = cellSize(
    density,
    stripWidth,
    labels,
    shareRows ? MEMBER_WIDTH : sizesHeight && SIZE_WIDTH,
  );
  const unused = spare(density) - (density.name === "huge" ? brokers * HUGE_HEADER_HEIGHT : 0);
  return {
    ...cells,
    cards,
    compact,
    density: density.name,
    cellHeight: density.cell,
    rulerHeight: density.ruler,
    sizesHeight,
    labelLines: density.labels && hasLabels ? 1 : 0,
    nameWidth,
    names,
    stripWidth,
    columns: tiles ? COLUMNS_MIN : columns,
    chips: chipsPerList(Math.max(...sides) > CLIENTS_WITH_ROOM ? 1 : tight.length > 0 ? 2 : 3, labels.cell),
    tiles,
    followerTiles,
    height: space.height - unused + LEGEND_HEIGHT,
    spare: unused,
  };
}

const widestCell = (stripWidth: number): number => Math.floor((stripWidth - CELL_GAP) / COLUMNS_MIN) - CELL_GAP;
const rulerWidth = ({ ruler }: LabelWidths): number => Math.ceil(ruler * RULER_CHARACTER) + RULER_PADDING;

function cellSize(
  density: Density,
  stripWidth: number,
  labels: LabelWidths,
  widthMin: number,
): Pick<Layout, "cellWidth" | "fontSize" | "labelColumns" | "columns"> {
  const widest = widestCell(stripWidth);
  const widthOf = ({ cell, font }: Density): number =>
    Math.min(
      widest,
      Math.max(
        widthMin,
        Math.min(cell + 2, SQUARE_WIDTH_MAX),
        Math.ceil(labels.cell * font * CHARACTER_EM) + CELL_PADDING,
        rulerWidth(labels),
      ),
    );
  const columnsOfSize = (size: Density): number => Math.floor((stripWidth - CELL_GAP) / (widthOf(size) + CELL_GAP));
  const sizes = DENSITIES.slice(DENSITIES.indexOf(density));
  const size = sizes.find((candidate) => columnsOfSize(candidate) >= COLUMNS_WANTED) ?? sizes.at(-2) ?? density;
  return {
    cellWidth: widthOf(size),
    fontSize: size.font,
    labelColumns: Math.min(labels.cell, Math.floor((widest - CELL_PADDING_MIN) / (FONT_MIN * CHARACTER_EM))),
    columns: columnsOfSize(size),
  };
}

/** A follower keeps its log while that has records which the leader's lacks. */
export function isTile({ leader }: PartitionView, { node, cells, gapMarks }: ReplicaView, layout: Layout): boolean {
  if (!layout.followerTiles || leader === undefined || leader === node) return layout.tiles;
  return ![...cells.map((cell) => cell?.mark), ...gapMarks].some((mark) => mark === "lost" || mark === "diverged");
}
