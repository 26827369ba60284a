// Computes the sizes in the cluster view: the largest with which the logs of every scene of a lesson fit into the
// space. The heights are estimated from constants, without the DOM.
//
// - A strip is the drawing of one replica's log. It has a cell for each record, and above them a ruler with the
//   offsets. A boundary is a vertical bar on a strip, such as the high watermark.
// - A tile is a small box with only a replica's name and log end offset. It replaces a strip where space is short.
// - A side is the column of the producers' or the consumers' cards. A chip is a record in a list on such a card.
// - A density is one of a few fixed sets of sizes for cells and their text.
// - A live run is one that the reader controls, as in the playground, instead of a lesson with fixed steps.
// - The width of a text is counted in monospace columns. The columns of a strip are the positions for its cells.
//
// `layoutOf` is the entry point. It decides, in this order:
//
// 1. where the partition names stand, which leaves the width of a strip (`namePlacement`);
// 2. which sides get low cards (`compactSides`);
// 3. which replicas are tiles (`tilingOf`);
// 4. the largest density at which the logs fit into the height (`fittingDensity`);
// 5. the width of a cell, and so the number of cells in a strip (`cellSize`).

import { partitionName } from "../../basics/partition-name.js";
import type { ClientView, LessonInfo, PartitionView, ReplicaView, Scene } from "../../engine/index.js";
import { cardsOf, type Cards, type RunKind } from "./cards.js";
import { keyLabel } from "./keys.js";
import { columnsOf, consumes, isMarker, shortLabel } from "./labels.js";

export const SIDES = ["producers", "consumers"] as const;
export type Side = (typeof SIDES)[number];

/** The room for the column of brokers, in px. */
export interface Space {
  width: number;
  height: number;
  /** The sides whose cards do not fit at their usual size. */
  tight?: Side[];
}

/** The widths of the longest labels, in monospace columns. */
export interface LabelWidths {
  cell: number;
  /** The width of an offset with its key, above the cell. */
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
  /** The width of a cell's label, in monospace columns. Longer labels are shortened. */
  labelColumns: number;
  rulerHeight: number;
  /** The height of the line with the batches' sizes below a log, or 0. */
  sizesHeight: number;
  /** Lines reserved below a log for labels such as the high watermark. Without any, a legend explains the bars. */
  labelLines: number;
  /** The width of the partition names beside the logs; 0 if there is one partition, or they stand above the logs. */
  nameWidth: number;
  /** Where the partition names are, relative to the logs. */
  names: "none" | "beside" | "above";
  stripWidth: number;
  /** How many cells fit into a strip. */
  columns: number;
  /** How many records a client lists. */
  chips: number;
  /** Whether there are too many replicas to draw their records. */
  tiles: boolean;
  /** Whether followers are tiles, so that the leaders' logs fit. */
  followerTiles: boolean;
  /** The estimated height of the brokers, with the legend. */
  height: number;
  /** The height that the brokers leave unused. */
  spare: number;
}

/** The densities, largest first. Their sizes are in pixels. */
const DENSITIES = [
  { name: "huge", cellHeight: 50, rulerHeight: 19, fontSize: 17, labelsBoundaries: true },
  { name: "large", cellHeight: 38, rulerHeight: 16, fontSize: 14, labelsBoundaries: true },
  { name: "roomy", cellHeight: 30, rulerHeight: 14, fontSize: 13, labelsBoundaries: true },
  { name: "normal", cellHeight: 23, rulerHeight: 12, fontSize: 12, labelsBoundaries: true },
  { name: "compact", cellHeight: 23, rulerHeight: 12, fontSize: 12, labelsBoundaries: false },
  { name: "dense", cellHeight: 18, rulerHeight: 12, fontSize: 11, labelsBoundaries: false },
] as const;
type Density = (typeof DENSITIES)[number];
const DENSEST = DENSITIES[5];

// Sizes in pixels that follow cluster.css.ts.
const CARD_PADDING_X = 22;
const CARD_HEIGHT = 39;
/** How much lower a broker's card is at the density "dense", and how much higher at "huge". */
const DENSE_CARD_SAVING = 9;
const HUGE_HEADER_HEIGHT = 60;
const NAME_HEIGHT = 14;
const ROW_GAP = 2;
/** The height of a line above the brokers with a partition's ISR. */
const SUMMARY_HEIGHT = 19;
const LEGEND_HEIGHT = 26;
const TILE_HEIGHT = 20;
const TRANSACTION_HEIGHT = 60;
/** The metadata log wraps below the header of a card that is narrower than this. */
const VOTER_HEADER_WIDTH = 440;
const VOTER_HEIGHT = 20;
/** The height of the line below a log that says that the leader has rejected a batch. */
const REJECTION_HEIGHT = 20;

// A log's cells, and what is drawn above and below them.
export const CELL_GAP = 4;
export const LABEL_LINE = 15;
export const SHARE_ROW_HEIGHT = 58;
const SIZES_HEIGHT = 17;
/** The least widths of a cell with a member's name, or with a batch's size, below it. */
const MEMBER_WIDTH = 48;
const SIZE_WIDTH = 40;
/** A cell with a short label is about square, but no wider than this. */
const SQUARE_WIDTH_MAX = 40;
const CELL_PADDING = 9;
const CELL_PADDING_MIN = 3;
/** The width of a monospace character, as a fraction of the font size. */
const CHARACTER_EM = 0.61;
/** A label that is too long gets a smaller font before it is shortened. */
const FONT_MIN = 9;
/** The width of a character in the ruler. */
export const RULER_CHARACTER = 6.1;
/** The room in the ruler before an offset, for a cursor, and around its key. */
export const RULER_PADDING = 11;
const STRIP_WIDTH_MIN = 120;
/** If fewer columns than this would fit, the cells get the width and font of a smaller density. */
const COLUMNS_WANTED = 7;
/** The engine never elides a log to fewer columns. */
const COLUMNS_MIN = 4;

// The names beside the logs.
const NAME_CHARACTER = 7;
const NAME_PADDING = 8;
const NAME_WIDTH_MAX = 104;
/** The least widths for the note below a name: a replica's role, or that the partition has no reader. */
const ROLE_NOTE_WIDTH = 74;
const READER_NOTE_WIDTH = 62;

// The records on a client's card.
/** The width of one line of chips. */
const CHIP_LINE = 128;
/** What a chip adds to the width of its label. */
const CHIP_MARGIN = 14;
const CHIPS_MIN = 4;
const CHIPS_MAX = 12;
/** The cards of a side with more clients than this get less room. */
const CLIENTS_WITH_ROOM = 2;

// The largest density also enlarges the cards, so it is only for nearly empty pictures.
/** The height that must remain unused at that density. */
const HUGE_SPARE_MIN = 130;
/** The most characters in a client's name, in a live run. */
const HUGE_NAME_MAX = 9;
const HUGE_CLIENTS_MAX = 2;

/** More replicas than this are drawn as tiles. */
const LOGS_MAX = 24;
/** With at most this many replicas, followers keep their strips even if the picture then has to scroll. */
const SCROLLED_LOGS_MAX = 3;

/** What the scenes contain. Each count is the greatest of any scene. */
interface Contents {
  scenes: Scene[];
  cards: Cards;
  /** The clients of all scenes. */
  clients: ClientView[];
  brokers: number;
  voters: number;
  partitions: number;
  replicatedPartitions: number;
  replicas: number;
  hasRecords: boolean;
  /** The rows below the logs that show the records' states in a share group. */
  shareRows: number;
  transactionalIds: number;
  hasGroup: boolean;
  /** The longest partition name, in monospace columns. */
  longestName: number;
}

function contentsOf(scenes: Scene[], cards: Cards): Contents {
  const most = (count: (scene: Scene) => number): number => Math.max(...scenes.map(count));
  const clients = scenes.flatMap((scene) => scene.clients);
  const transactionalIds = [...clients.flatMap(({ transactionalId }) => transactionalId ?? []), ...cards.transactions];
  const hasMember = clients.some(({ role, group }) => role === "consumer" && group !== undefined);

  return {
    scenes,
    cards,
    clients,
    brokers: most(({ nodes }) => nodes.filter(({ broker }) => broker).length),
    voters: most(({ voters = [] }) => voters.length),
    partitions: most(({ partitions }) => partitions.length),
    replicatedPartitions: most(({ partitions }) => partitions.filter(({ replicas }) => replicas.length > 1).length),
    replicas: most(({ partitions }) => partitions.flatMap(({ replicas }) => replicas).length),
    hasRecords: scenes.some(({ partitions }) =>
      partitions.some(({ replicas }) => replicas.some(({ logEnd }) => logEnd > 0)),
    ),
    shareRows: most(({ partitions }) => partitions.flatMap(({ shares = [] }) => shares).length),
    transactionalIds: new Set(transactionalIds).size,
    hasGroup: cards.namedGroups.length > 0 || hasMember,
    longestName: most(({ partitions }) => Math.max(0, ...partitions.map(partitionName).map(columnsOf))),
  };
}

/** The font size of a cell's label. It is below the layout's if the label would not fit otherwise. */
export const fontSizeOf = (label: string, { fontSize, cellWidth }: Layout): number =>
  Math.min(fontSize, (cellWidth - CELL_PADDING_MIN) / (columnsOf(label) * CHARACTER_EM));

/** Widens the `known` label widths, so that they also fit the labels of this scene. */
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

/** Computes one layout for all scenes. `groups` are the consumer groups that are drawn even without a client. */
export function layoutOf(
  scenes: Scene[],
  lesson: LessonInfo,
  space: Space,
  labels: LabelWidths,
  runKind: RunKind,
  groups: string[] = [],
): Layout {
  const cards = cardsOf(scenes, runKind, groups);
  const contents = contentsOf(scenes, cards);

  const { names, nameWidth } = namePlacement(contents, space, labels);
  const stripWidth = Math.max(STRIP_WIDTH_MIN, space.width - CARD_PADDING_X - nameWidth);
  const compact = compactSides(contents, space, runKind);

  const heights = new LogHeights(contents, lesson, names);
  const room = roomForLogs(contents, lesson, space);
  const tiling = tilingOf(contents, heights, room, runKind);

  const spareAt = (density: Density): number => room - heights.total(tiling, density);
  const candidates = allowsHuge(contents, compact, runKind) ? DENSITIES : DENSITIES.slice(1);
  const density = tiling.tiles ? DENSEST : fittingDensity(candidates, spareAt);
  // `spareAt` leaves out the taller headers of the density "huge", so they are subtracted here.
  const spare = spareAt(density) - (density.name === "huge" ? contents.brokers * HUGE_HEADER_HEIGHT : 0);

  const { columns, ...cells } = cellSize(density, stripWidth, labels, cellWidthMin(contents, lesson));
  return {
    ...cells,
    ...tiling,
    cards,
    compact,
    density: density.name,
    cellHeight: density.cellHeight,
    rulerHeight: density.rulerHeight,
    sizesHeight: heights.batchSizes,
    labelLines: heights.labelLines(density),
    nameWidth,
    names,
    stripWidth,
    columns: tiling.tiles ? COLUMNS_MIN : columns,
    chips: chipsPerList(cards, space, labels),
    height: space.height - spare + LEGEND_HEIGHT,
    spare,
  };
}

type Tiling = Pick<Layout, "tiles" | "followerTiles">;

/** Decides which replicas are tiles: all of them, only the followers, or none. `room` is the height for the logs. */
function tilingOf(
  { replicas, hasRecords, replicatedPartitions, shareRows }: Contents,
  heights: LogHeights,
  room: number,
  runKind: RunKind,
): Tiling {
  const overflows = heights.allStrips(DENSEST) > room;
  const staysEmpty = runKind === "lesson" && !hasRecords;
  if (replicas > LOGS_MAX || (overflows && staysEmpty)) return { tiles: true, followerTiles: false };

  // A lesson's text may refer to the records of followers, so only a live run can hide them.
  const canHideFollowers = runKind === "live" && replicatedPartitions > 0;
  const mayScroll = replicas <= SCROLLED_LOGS_MAX && shareRows === 0;
  return { tiles: false, followerTiles: canHideFollowers && overflows && !mayScroll };
}

/** The first of `candidates` that fits, or else the densest. `spareAt` gives the unused height at a density. */
function fittingDensity(candidates: readonly Density[], spareAt: (density: Density) => number): Density {
  const fits = (density: Density): boolean => spareAt(density) >= (density.name === "huge" ? HUGE_SPARE_MIN : 0);
  return candidates.find(fits) ?? DENSEST;
}

/** Estimates the height of the logs at each density. */
class LogHeights {
  /** The height of the line with the batches' sizes below a log, or 0. */
  readonly batchSizes: number;
  readonly #nameHeight: number;
  readonly #contents: Contents;
  readonly #lesson: LessonInfo;

  constructor(contents: Contents, lesson: LessonInfo, names: Layout["names"]) {
    this.batchSizes = lesson.details.includes("batch-sizes") ? SIZES_HEIGHT : 0;
    this.#nameHeight = names === "above" ? NAME_HEIGHT : 0;
    this.#contents = contents;
    this.#lesson = lesson;
  }

  labelLines(density: Density): number {
    return density.labelsBoundaries && hasBoundaryLabels(this.#contents, this.#lesson) ? 1 : 0;
  }

  /** The total height if every replica is a strip. */
  allStrips(density: Density): number {
    const { brokers, replicas, replicatedPartitions } = this.#contents;
    const summaries = this.#lesson.details.includes("isr") ? replicatedPartitions : 0;
    const saving = density === DENSEST ? brokers * DENSE_CARD_SAVING : 0;
    return summaries * SUMMARY_HEIGHT + replicas * this.#oneStrip(density) - saving;
  }

  total({ tiles, followerTiles }: Tiling, density: Density): number {
    const { brokers, partitions } = this.#contents;
    if (tiles) return brokers * TILE_HEIGHT;
    if (followerTiles) return SUMMARY_HEIGHT + brokers * TILE_HEIGHT + partitions * this.#oneStrip(density);
    return this.allStrips(density);
  }

  #oneStrip(density: Density): number {
    const labelsHeight = this.labelLines(density) * LABEL_LINE;
    return density.cellHeight + density.rulerHeight + this.batchSizes + this.#nameHeight + labelsHeight + ROW_GAP;
  }
}

/** Partition names stand beside the logs, unless that leaves the cells too narrow for their labels. */
function namePlacement(contents: Contents, space: Space, labels: LabelWidths): Pick<Layout, "names" | "nameWidth"> {
  if (contents.partitions <= 1) return { names: "none", nameWidth: 0 };

  let noteWidth = 0;
  if (contents.replicatedPartitions > 0) noteWidth = ROLE_NOTE_WIDTH;
  else if (contents.hasGroup) noteWidth = READER_NOTE_WIDTH;
  const nameWidth = Math.min(NAME_WIDTH_MAX, Math.max(noteWidth, contents.longestName * NAME_CHARACTER + NAME_PADDING));

  const wholeLabelWidth = Math.max(rulerWidth(labels), labels.cell * FONT_MIN * CHARACTER_EM + CELL_PADDING_MIN);
  const isTooNarrow = wholeLabelWidth > widestCell(space.width - CARD_PADDING_X - nameWidth);
  return isTooNarrow ? { names: "above", nameWidth: 0 } : { names: "beside", nameWidth };
}

function hasBoundaryLabels(contents: Contents, { details }: LessonInfo): boolean {
  const hasHighWatermarks = contents.replicatedPartitions > 0 && details.includes("high-watermarks");
  const hasCommittedOffsets = contents.hasGroup && details.includes("committed-offsets");
  return hasHighWatermarks || hasCommittedOffsets || contents.transactionalIds > 0;
}

/** The height that is left for the logs, after everything whose height is the same at all densities. */
function roomForLogs(contents: Contents, { details }: LessonInfo, space: Space): number {
  const metadataLogs = space.width < VOTER_HEADER_WIDTH ? contents.voters * VOTER_HEIGHT : 0;
  const rejection = details.includes("sequence-numbers") ? REJECTION_HEIGHT : 0;
  const cards = contents.brokers * CARD_HEIGHT + contents.transactionalIds * TRANSACTION_HEIGHT;
  return space.height - metadataLogs - rejection - cards - contents.shareRows * SHARE_ROW_HEIGHT;
}

/** Decides for the producers and for the consumers whether their cards are drawn wide and low, to save height. */
function compactSides(
  { scenes, cards, clients }: Contents,
  { tight = [] }: Space,
  runKind: RunKind,
): Layout["compact"] {
  const withGauges = clients.filter(({ gauges }) => gauges);
  const hasManyConsumers = cards.consumers.length > (runKind === "live" ? 1 : CLIENTS_WITH_ROOM);
  // Each share consumer lists both received and processed records.
  const hasSeveralShareConsumers = scenes.some(
    (scene) => scene.clients.filter(({ role }) => role === "share-consumer").length > 1,
  );

  return {
    producers: tight.includes("producers") || withGauges.some(({ role }) => !consumes(role)),
    consumers:
      tight.includes("consumers") ||
      withGauges.some(({ role }) => consumes(role)) ||
      hasManyConsumers ||
      hasSeveralShareConsumers,
  };
}

/** Whether the cards are few and small enough for the largest density. */
function allowsHuge(
  { scenes, cards, clients, transactionalIds }: Contents,
  compact: Layout["compact"],
  runKind: RunKind,
): boolean {
  if (cards.producers.length + cards.consumers.length > HUGE_CLIENTS_MAX) return false;
  if (transactionalIds > 0 || compact.producers || compact.consumers) return false;

  // A list of processed records, the paths of keys to partitions, and a chart of the lag each make a card tall.
  const hasTallClient = clients.some(({ processed, keyPaths }) => processed ?? keyPaths);
  if (hasTallClient || scenes.some(({ lagCharts }) => lagCharts)) return false;

  const hasLongName = clients.some(({ name }) => name.length > HUGE_NAME_MAX);
  return runKind === "lesson" || (!cards.hasDatabase && !hasLongName);
}

/** How many records a client's list shows: one to three lines of chips, depending on how crowded its side is. */
function chipsPerList({ producers, consumers }: Cards, { tight = [] }: Space, labels: LabelWidths): number {
  let lines = 3;
  if (Math.max(producers.length, consumers.length) > CLIENTS_WITH_ROOM) lines = 1;
  else if (tight.length > 0) lines = 2;

  const perLine = Math.max(1, Math.floor(CHIP_LINE / (labels.cell * NAME_CHARACTER + CHIP_MARGIN)));
  return Math.max(CHIPS_MIN, Math.min(CHIPS_MAX, perLine * lines));
}

function cellWidthMin({ shareRows }: Contents, { details }: LessonInfo): number {
  if (shareRows > 0) return MEMBER_WIDTH;
  return details.includes("batch-sizes") ? SIZE_WIDTH : 0;
}

/** The greatest width of a cell at which `COLUMNS_MIN` cells still fit into a strip. */
const widestCell = (stripWidth: number): number => Math.floor((stripWidth - CELL_GAP) / COLUMNS_MIN) - CELL_GAP;
const rulerWidth = ({ ruler }: LabelWidths): number => Math.ceil(ruler * RULER_CHARACTER) + RULER_PADDING;

/** The cells get the width and font of `density`, or of a smaller one if too few columns would fit. */
function cellSize(
  density: Density,
  stripWidth: number,
  labels: LabelWidths,
  widthMin: number,
): Pick<Layout, "cellWidth" | "fontSize" | "labelColumns" | "columns"> {
  const widest = widestCell(stripWidth);
  const cellWidthAt = ({ cellHeight, fontSize }: Density): number => {
    const squareWidth = Math.min(cellHeight + 2, SQUARE_WIDTH_MAX);
    const labelWidth = Math.ceil(labels.cell * fontSize * CHARACTER_EM) + CELL_PADDING;
    return Math.min(widest, Math.max(widthMin, squareWidth, labelWidth, rulerWidth(labels)));
  };
  const columnsAt = (candidate: Density): number =>
    Math.floor((stripWidth - CELL_GAP) / (cellWidthAt(candidate) + CELL_GAP));

  const candidates = DENSITIES.slice(DENSITIES.indexOf(density));
  // If none gives enough columns, the second smallest is used, or `density` itself if it is the smallest.
  const fallback = candidates.at(-2) ?? density;
  const chosen = candidates.find((candidate) => columnsAt(candidate) >= COLUMNS_WANTED) ?? fallback;

  return {
    cellWidth: cellWidthAt(chosen),
    fontSize: chosen.fontSize,
    labelColumns: Math.min(labels.cell, Math.floor((widest - CELL_PADDING_MIN) / (FONT_MIN * CHARACTER_EM))),
    columns: columnsAt(chosen),
  };
}

/** Whether a replica is drawn without its records. */
export function isTile({ leader }: PartitionView, { node, cells, gapMarks }: ReplicaView, layout: Layout): boolean {
  // Unless the replica is a follower that the layout makes a tile, either all replicas are tiles or none is.
  const isFollower = leader !== undefined && leader !== node;
  if (!layout.followerTiles || !isFollower) return layout.tiles;

  // A follower is still drawn as a strip while its log has records that the leader's log lacks.
  const marks = [...cells.map((cell) => cell?.mark), ...gapMarks];
  return !marks.includes("lost") && !marks.includes("diverged");
}
