// Computes the route along which a message is drawn between two cards. The route runs through the space between the
// columns of cards, so that it covers no card. Its vertical part is called a lane.
//
// On a wide screen, the clients are in columns beside the brokers. On a narrow one, they are above and below them.

/** The distance from the brokers' column to a lane that has no other column beside it. */
const LANE_PX = 12;
/** The distance from stacked clients to the lane beside them. */
const STACK_LANE_PX = 5;
/** A route leaves a card at least this far from its corners. */
const CORNER_PX = 16;
/** The padding of a card, which a moving label may cover. */
const PADDING_PX = { x: 8, y: 2 };

/** The sender or the receiver of a message. */
export interface End {
  card: DOMRect;
  /** The height at which the route meets the card: the middle of the message's log, or else of the card. */
  y: number;
  /** The bounds of the column that contains a client's card. It is undefined for a broker. */
  side: DOMRect | undefined;
  /** Whether that column has other clients too. The route must then lead to the card, and not only to the column. */
  isInStack: boolean;
}

interface Route {
  /** The corners of the whole line. */
  line: DOMPoint[];
  /**
   * The part of the line along which the message's label moves. It leaves out a start that is too narrow for the label.
   */
  way: DOMPoint[];
}

const routeOf = (way: DOMPoint[], lead: DOMPoint[] = []): Route => ({ line: [...lead, ...way], way });
const reversed = ({ line, way }: Route): Route => ({ line: line.toReversed(), way: way.toReversed() });

/** The route between two ends, of which at least one is a broker. `sides` are the columns of clients. */
export function route(from: End, to: End, brokers: DOMRect, sides: DOMRect[]): Route {
  // A route to a client is computed in the opposite direction. So below this line, `to` is always a broker.
  if (to.side) return reversed(route(to, { ...from, side: undefined }, brokers, sides));

  // Every route ends in a vertical lane beside the brokers. If a column is beside them, the lane lies between the two.
  const { card, side } = from;
  const column = side ?? sides[0];
  const isBeside = column !== undefined && (column.right <= brokers.left || brokers.right <= column.left);
  const isRight = isBeside && column.left >= brokers.right;
  const edge = isRight ? brokers.right : brokers.left;
  let lane = edge - LANE_PX;
  if (isBeside) lane = (edge + (isRight ? column.left : column.right)) / 2;

  // The end of every route: along the lane from height `y` to the receiver's height, and then across to the brokers.
  const laneFrom = (y: number): DOMPoint[] => [
    new DOMPoint(lane, y),
    new DOMPoint(lane, to.y),
    new DOMPoint(edge, to.y),
  ];

  // The sender is a broker.
  if (!side) return routeOf([new DOMPoint(edge, from.y), ...laneFrom(from.y)]);

  // The sender is a client beside the brokers.
  if (isBeside) {
    const y = Math.max(card.top + CORNER_PX, Math.min(to.y, card.bottom - CORNER_PX));
    return routeOf([new DOMPoint(isRight ? card.left : card.right, y), ...laneFrom(y)]);
  }

  // The sender is a client above or below the brokers, so the route crosses the gap between the two.
  const isAbove = side.top < brokers.top;
  const sideEdge = isAbove ? side.bottom : side.top;
  const brokersEdge = isAbove ? brokers.top : brokers.bottom;
  const gapY = (sideEdge + brokersEdge) / 2;
  if (from.isInStack) {
    const stackLane = side.left - STACK_LANE_PX;
    const lead = [new DOMPoint(card.left, from.y), new DOMPoint(stackLane, from.y), new DOMPoint(stackLane, gapY)];
    return routeOf(laneFrom(gapY), lead);
  }

  const x = card.left + card.width / 2;
  return routeOf([new DOMPoint(x, sideEdge), new DOMPoint(x, gapY), ...laneFrom(gapY)]);
}

const distance = (a: DOMPoint, b: DOMPoint): number => Math.hypot(a.x - b.x, a.y - b.y);

/** Moves the end of a way towards its next point, so that a label centred there does not cover the card's content. */
function insetEnd(end: DOMPoint, next: DOMPoint, label: DOMRect): DOMPoint {
  const isHorizontal = end.y === next.y;
  const margin = isHorizontal ? label.width / 2 - PADDING_PX.x : label.height / 2 - PADDING_PX.y;
  const fraction = Math.max(0, Math.min(1, margin / distance(end, next)));
  return new DOMPoint(end.x + (next.x - end.x) * fraction, end.y + (next.y - end.y) * fraction);
}

/**
 * The points through which a label's centre moves. `share` is the fraction of the whole distance that lies before a
 * point.
 */
export function travel(points: DOMPoint[], label: DOMRect): { point: DOMPoint; share: number }[] {
  const way = points.map((point, index) => {
    if (index === 0) return insetEnd(point, points[1] ?? point, label);
    if (index === points.length - 1) return insetEnd(point, points[index - 1] ?? point, label);
    return point;
  });

  const stops: { point: DOMPoint; passed: number }[] = [];
  let length = 0;
  for (const [index, point] of way.entries()) {
    length += distance(point, way[index - 1] ?? point);
    stops.push({ point, passed: length });
  }

  return stops.map(({ point, passed }) => ({ point, share: passed / (length || 1) }));
}
