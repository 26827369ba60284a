// Computes the route along which a message is drawn between two cards. The route runs through the space between the
// columns of cards, so that it covers no card. Its vertical part is called a lane.
//
// On a wide screen, the clients are in columns beside the brokers. On a narrow one, they are above and below them.
// Such a column of clients is called a side.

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

/** The route along `way`. `lead` is a start of the line along which the label does not move. */
const routeOf = (way: DOMPoint[], lead: DOMPoint[] = []): Route => ({ line: [...lead, ...way], way });
const reversed = ({ line, way }: Route): Route => ({ line: line.toReversed(), way: way.toReversed() });

/** The vertical line beside the brokers in which every route to a broker ends. */
interface Lane {
  x: number;
  /** The position of the brokers' edge that faces the lane. */
  edgeX: number;
  /** Where the column of clients is that determines the lane. It is "stacked" if that is not beside the brokers. */
  clients: "left" | "right" | "stacked";
}

/** If a column of clients is beside the brokers, the lane lies midway between the two. Otherwise it is on the left. */
function laneOf(brokers: DOMRect, side: DOMRect | undefined): Lane {
  if (side && side.left >= brokers.right) {
    return { x: (brokers.right + side.left) / 2, edgeX: brokers.right, clients: "right" };
  }
  if (side && side.right <= brokers.left) {
    return { x: (brokers.left + side.right) / 2, edgeX: brokers.left, clients: "left" };
  }
  return { x: brokers.left - LANE_PX, edgeX: brokers.left, clients: "stacked" };
}

/** The route between two ends, of which at least one is a broker. `sides` are the columns of clients. */
export function route(from: End, to: End, brokers: DOMRect, sides: DOMRect[]): Route {
  if (!to.side) return routeToBroker(from, to.y, brokers, sides);

  // A route to a client is the reverse of the route from that client.
  return reversed(routeToBroker(to, from.y, brokers, sides));
}

/** The route from a client or a broker to the brokers' column, at the height `brokerY`. */
function routeToBroker(from: End, brokerY: number, brokers: DOMRect, sides: DOMRect[]): Route {
  const { card, side } = from;
  // A message between two brokers uses the lane of the first side.
  const lane = laneOf(brokers, side ?? sides[0]);

  // The end of every route: along the lane from height `y` to the receiver's height, and then across to the brokers.
  const laneFrom = (y: number): DOMPoint[] => [
    new DOMPoint(lane.x, y),
    new DOMPoint(lane.x, brokerY),
    new DOMPoint(lane.edgeX, brokerY),
  ];

  // The sender is a broker.
  if (!side) return routeOf([new DOMPoint(lane.edgeX, from.y), ...laneFrom(from.y)]);

  // The sender is a client beside the brokers. The route leaves its card as near to the receiver's height as it can.
  if (lane.clients !== "stacked") {
    const y = Math.max(card.top + CORNER_PX, Math.min(brokerY, card.bottom - CORNER_PX));
    return routeOf([new DOMPoint(lane.clients === "right" ? card.left : card.right, y), ...laneFrom(y)]);
  }

  // The sender is a client above or below the brokers, so the route crosses the gap between the two.
  const isAbove = side.top < brokers.top;
  const sideEdge = isAbove ? side.bottom : side.top;
  const brokersEdge = isAbove ? brokers.top : brokers.bottom;
  const gapY = (sideEdge + brokersEdge) / 2;

  // With other clients in its side, the route first passes their cards on the left.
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
