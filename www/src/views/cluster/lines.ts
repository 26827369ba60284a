// Lines from a producer's rule to the partition that it selects, and from each partition to its readers.

import { html, svg, type SVGTemplateResult, type TemplateResult } from "lit";

import type { TopicPartition } from "../../engine/index.js";
import { hasLeader } from "./card.js";
import type { Picture } from "./cluster-view.js";
import { keyClass } from "./keys.js";
import { partitionName } from "./labels.js";
import { shape, shapesIn } from "./shapes.js";
import { memberTone } from "./tones.js";

/** More cannot be followed. */
const LINES_MAX = 12;
/** From the top of a card to the middle of its name. */
const NAME_Y = 20;
/** Between the lines that run beside stacked cards. */
const LANE_PX = 4;
const LANES_MAX = 3;
const HEAD_PX = 4;

export function lines(picture: Picture): TemplateResult {
  const { scene } = picture;
  const line = (end: string, at: TopicPartition, color: string): SVGTemplateResult[] => {
    const partition = scene.partitions.find((drawn) => partitionName(drawn) === partitionName(at));
    if (partition?.leader === undefined || !hasLeader(partition, scene)) return [];
    return [
      svg`<path class=${color} data-end=${end} data-broker=${shape.card(partition.leader)} data-log=${shape.partition(at)} />`,
    ];
  };
  const all = scene.clients.flatMap((client) => {
    const { name, status, assignment, keyPaths = [], gauges = [] } = client;
    return [
      ...keyPaths.flatMap((path, index) => line(shape.rule(name, index), path.partition, keyClass(path, picture))),
      ...gauges.flatMap(({ kind, partition }) => (partition ? line(shape.rule(name, kind), partition, "warn") : [])),
      ...(status === "running" ? assignment : []).flatMap((at) =>
        line(shape.card(name), at, memberTone(client, scene)),
      ),
    ];
  });
  return html`<svg class="lines" aria-hidden="true">${all.length > LINES_MAX || picture.layout.tiles ? [] : all}</svg>`;
}

/** Call once the cards are in place. A card with a line has no arrow of its own. */
export function placeLines(cluster: Element): void {
  const paths = [...cluster.querySelectorAll<SVGElement>(".lines path")];
  const layer = cluster.querySelector(".lines");
  const ends = [...new Set(paths.map(({ dataset }) => dataset["end"]))];
  const { x = 0, y = 0 } = layer?.getBoundingClientRect() ?? {};
  const boxOf = (element: Element): DOMRect => {
    const { left, top, width, height } = element.getBoundingClientRect();
    return new DOMRect(left - x, top - y, width, height);
  };
  // All positions are read before the first path changes.
  const placed = paths.map(({ dataset: { end = "", broker = "", log = "" } }) => {
    const [part] = shapesIn(cluster, end);
    const [node] = shapesIn(cluster, broker);
    const card = part?.closest(".card");
    const strip = node && shapesIn(node, log)[0];
    const last = [...(strip?.querySelectorAll<SVGRectElement>(".slot, .record rect") ?? [])].at(-1);
    if (!part || !node || !card || !last) return undefined;
    // A cell may be on its way, but its column is not.
    const { a, d: scale, e, f } = last.closest<SVGGElement>("[transform]")?.getScreenCTM() ?? new DOMMatrix();
    const logEnd = new DOMPoint(
      e - x + a * last.width.baseVal.value + LANE_PX,
      f - y + (scale * last.height.baseVal.value) / 2,
    );
    const brokers = boxOf(node.parentElement ?? node);
    const lane = LANE_PX * (2 + (ends.indexOf(end) % LANES_MAX));
    const d =
      part === card
        ? toReader(logEnd, boxOf(card), brokers, lane)
        : toLog(boxOf(card), middle(boxOf(part)), new DOMPoint(brokers.left, logEnd.y), lane);
    return { card, d };
  });
  for (const [index, path] of paths.entries()) path.setAttribute("d", placed[index]?.d ?? "");
  for (const card of cluster.querySelectorAll(".card.client"))
    card.toggleAttribute(
      "data-has-line",
      placed.some((line) => line?.card === card),
    );
}

const middle = ({ top, height }: DOMRect): number => top + height / 2;

/** Of an arrow to the right or to the left. */
const head = (direction: 1 | -1): string =>
  `m${-direction * HEAD_PX} ${-HEAD_PX}l${direction * HEAD_PX} ${HEAD_PX}l${-direction * HEAD_PX} ${HEAD_PX}`;

/** It bends after `bendX`. */
function curve(from: DOMPoint, bendX: number, to: DOMPoint): string {
  const x = (bendX + to.x - HEAD_PX) / 2;
  const end = to.x - HEAD_PX;
  return `M${from.x} ${from.y}H${bendX}C${x} ${from.y} ${x} ${to.y} ${end} ${to.y}H${to.x}${head(1)}`;
}

function toLog(card: DOMRect, y: number, log: DOMPoint, lane: number): string {
  if (card.right < log.x) return curve(new DOMPoint(card.right, y), card.right, log);
  return `M${log.x - lane} ${card.bottom}V${log.y}H${log.x}${head(1)}`;
}

function toReader(log: DOMPoint, card: DOMRect, { right }: DOMRect, lane: number): string {
  const y = card.top + Math.min(NAME_Y, card.height / 2);
  if (right < card.left) return curve(log, right, new DOMPoint(card.left, y));
  return `M${log.x} ${log.y}H${right + lane}V${y}H${card.right}${head(-1)}`;
}
