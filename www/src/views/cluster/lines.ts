// Draws the arrows between clients and logs: from a producer's key or gauge to the partition that it selects, and from
// each partition to the consumers that read it.
//
// `lines` renders an empty path for each arrow, whose data attributes name the shapes that it connects. A shape is an
// element of the picture that has a name in `data-shape`. After the render, `placeLines` measures those shapes and sets
// the paths.
//
// On a wide screen, the clients are beside the brokers, and the arrows are curves. On a narrow one, the cards are
// stacked, and the arrows run vertically along the edge of the brokers, in parallel lanes.

import { html, svg, type SVGTemplateResult, type TemplateResult } from "lit";

import { partitionName } from "../../basics/partition-name.js";
import type { ClientView, TopicPartition } from "../../engine/index.js";
import { hasLeader } from "./card.js";
import type { Picture } from "./cluster-view.js";
import { keyClass } from "./keys.js";
import { shape, shapesIn } from "./shapes.js";
import { memberTone } from "./tones.js";

/** With more lines than this, the picture would be unreadable, so none is drawn. */
const LINES_MAX = 12;
/** The distance from the top of a card to the middle of its name. */
const NAME_Y = 20;
/** The distance between the lines that run beside stacked cards. */
const LANE_PX = 4;
const LANES_MAX = 3;
/** The length of an arrowhead. */
const HEAD_PX = 4;

/** The lines, without their geometry. `placeLines` adds that after the render. */
export function lines(picture: Picture): TemplateResult {
  const paths = picture.scene.clients.flatMap((client) => linesOf(client, picture));
  const isReadable = paths.length <= LINES_MAX && !picture.layout.tiles;
  return html`<svg class="lines" aria-hidden="true">${isReadable ? paths : []}</svg>`;
}

function linesOf(client: ClientView, picture: Picture): SVGTemplateResult[] {
  const { scene } = picture;
  const { name, status, assignment, keyPaths = [], gauges = [] } = client;

  const paths: SVGTemplateResult[] = [];
  // `clientEnd` is the shape at the client's end of the line: its card, or a "rule" on it, which is a key or a gauge.
  const add = (clientEnd: string, target: TopicPartition, color: string): void => {
    const partition = scene.partitions.find((drawn) => partitionName(drawn) === partitionName(target));
    if (partition?.leader === undefined || !hasLeader(partition, scene)) return;

    const broker = shape.card(partition.leader);
    const log = shape.partition(target);
    paths.push(svg`<path class=${color} data-end=${clientEnd} data-broker=${broker} data-log=${log} />`);
  };

  for (const [index, path] of keyPaths.entries()) add(shape.rule(name, index), path.partition, keyClass(path, picture));
  for (const { kind, partition } of gauges) {
    if (partition) add(shape.rule(name, kind), partition, "warn");
  }
  if (status === "running") {
    for (const partition of assignment) add(shape.card(name), partition, memberTone(client, scene));
  }
  return paths;
}

/** Gives the lines their geometry. Call this once the cards are in place. */
export function placeLines(cluster: Element): void {
  const paths = [...cluster.querySelectorAll<SVGElement>(".lines path")];
  const clientEnds = [...new Set(paths.map(({ dataset }) => dataset["end"]))];
  const origin = cluster.querySelector(".lines")?.getBoundingClientRect() ?? { x: 0, y: 0 };

  // All positions are read before the first path changes.
  const placed = paths.map((path) => {
    // Lines with the same client end share a lane. The innermost lane is two lane widths from the brokers.
    const laneIndex = clientEnds.indexOf(path.dataset["end"]) % LANES_MAX;
    return measureLine(path, cluster, origin, LANE_PX * (2 + laneIndex));
  });
  for (const [index, path] of paths.entries()) path.setAttribute("d", placed[index]?.d ?? "");

  // A card with a line has no arrow of its own.
  for (const card of cluster.querySelectorAll(".card.client")) {
    const hasLine = placed.some((line) => line?.card === card);
    card.toggleAttribute("data-has-line", hasLine);
  }
}

type Origin = Pick<DOMPoint, "x" | "y">;

/**
 * A line's client card and its path data, relative to `origin`. Undefined if one of its ends is not drawn. `lane` is
 * the distance from the brokers to the line's lane, in pixels.
 */
function measureLine(
  path: SVGElement,
  cluster: Element,
  origin: Origin,
  lane: number,
): { card: Element; d: string } | undefined {
  const { end = "", broker = "", log = "" } = path.dataset;
  const [clientEnd] = shapesIn(cluster, end);
  const [brokerCard] = shapesIn(cluster, broker);
  const card = clientEnd?.closest(".card");
  const strip = brokerCard && shapesIn(brokerCard, log)[0];
  const lastCell = [...(strip?.querySelectorAll<SVGRectElement>(".slot, .record rect") ?? [])].at(-1);
  if (!clientEnd || !brokerCard || !card || !lastCell) return undefined;

  const boxOf = (element: Element): DOMRect => {
    const { left, top, width, height } = element.getBoundingClientRect();
    return new DOMRect(left - origin.x, top - origin.y, width, height);
  };
  const logEnd = pointAfter(lastCell, origin);
  const brokers = boxOf(brokerCard.parentElement ?? brokerCard);

  // A consumer's line ends at the card itself. A producer's line starts at a key or gauge inside its card.
  if (clientEnd === card) return { card, d: toReader(logEnd, boxOf(card), brokers, lane) };
  const besideLog = new DOMPoint(brokers.left, logEnd.y);
  return { card, d: toLog(boxOf(card), middle(boxOf(clientEnd)), besideLog, lane) };
}

/**
 * The point just to the right of a cell. An animation may be moving the cell, so the position is taken from the cell's
 * column, which stays in place.
 */
function pointAfter(cell: SVGRectElement, origin: Origin): DOMPoint {
  const matrix = cell.closest<SVGGElement>("[transform]")?.getScreenCTM() ?? new DOMMatrix();
  const { a: scaleX, d: scaleY, e: left, f: top } = matrix;
  return new DOMPoint(
    left - origin.x + scaleX * cell.width.baseVal.value + LANE_PX,
    top - origin.y + (scaleY * cell.height.baseVal.value) / 2,
  );
}

const middle = ({ top, height }: DOMRect): number => top + height / 2;

/** The path data of an arrowhead that points to the right (1) or to the left (-1). */
const head = (direction: 1 | -1): string =>
  `m${-direction * HEAD_PX} ${-HEAD_PX}l${direction * HEAD_PX} ${HEAD_PX}l${-direction * HEAD_PX} ${HEAD_PX}`;

/** The path data of an arrow that runs straight up to `bendX`, and then curves to its end. */
function curve(from: DOMPoint, bendX: number, to: DOMPoint): string {
  const controlX = (bendX + to.x - HEAD_PX) / 2;
  const curveEndX = to.x - HEAD_PX;
  const bezier = `C${controlX} ${from.y} ${controlX} ${to.y} ${curveEndX} ${to.y}`;
  return `M${from.x} ${from.y}H${bendX}${bezier}H${to.x}${head(1)}`;
}

/**
 * The path data from a producer's card to a log: a curve from height `y` if it is beside the log, else down the lane.
 */
function toLog(card: DOMRect, y: number, log: DOMPoint, lane: number): string {
  const isBeside = card.right < log.x;
  if (isBeside) return curve(new DOMPoint(card.right, y), card.right, log);
  return `M${log.x - lane} ${card.bottom}V${log.y}H${log.x}${head(1)}`;
}

/** The path data from a log to a consumer's card: a curve if the card is beside the brokers, else along the lane. */
function toReader(log: DOMPoint, card: DOMRect, brokers: DOMRect, lane: number): string {
  const y = card.top + Math.min(NAME_Y, card.height / 2);
  const isBeside = brokers.right < card.left;
  if (isBeside) return curve(log, brokers.right, new DOMPoint(card.left, y));
  return `M${log.x} ${log.y}H${brokers.right + lane}V${y}H${card.right}${head(-1)}`;
}
