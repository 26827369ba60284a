// The way of a message between two cards. It runs in the space between the columns, so that it covers no card.

/** From the brokers' column to a lane that has no other column beside it. */
const LANE_PX = 12;
/** From stacked clients to the lane beside them. */
const STACK_LANE_PX = 5;
/** A route leaves a card at least this far from its corners. */
const CORNER_PX = 16;
/** The padding of a card, which a moving label may cover. */
const PADDING_PX = { x: 8, y: 2 };

export interface End {
  card: DOMRect;
  /** Of the log that the message is for, or else of the card. */
  y: number;
  /** The column of a client. */
  side: DOMRect | undefined;
  /** That column has other clients, so its end does not say whose message it is. */
  isInStack: boolean;
}

interface Route {
  line: DOMPoint[];
  /** The part of it that has room for a moving label. */
  way: DOMPoint[];
}

const routeOf = (way: DOMPoint[], lead: DOMPoint[] = []): Route => ({ line: [...lead, ...way], way });
const reversed = ({ line, way }: Route): Route => ({ line: line.toReversed(), way: way.toReversed() });

/** `sides` are the columns of clients. One of the ends is a broker. */
export function route(from: End, to: End, brokers: DOMRect, sides: DOMRect[]): Route {
  if (to.side) return reversed(route(to, { ...from, side: undefined }, brokers, sides));
  const isBeside = (side: DOMRect): boolean => side.right <= brokers.left || brokers.right <= side.left;
  const { card, side } = from;
  const neighbour = [side ?? sides[0]].find((column) => column && isBeside(column));
  const isRight = neighbour !== undefined && neighbour.left >= brokers.right;
  const edge = isRight ? brokers.right : brokers.left;
  const lane = neighbour ? (edge + (isRight ? neighbour.left : neighbour.right)) / 2 : edge - LANE_PX;
  const along = (y: number): DOMPoint[] => [new DOMPoint(lane, y), new DOMPoint(lane, to.y), new DOMPoint(edge, to.y)];
  if (!side) return routeOf([new DOMPoint(edge, from.y), ...along(from.y)]);
  if (neighbour) {
    const y = Math.max(card.top + CORNER_PX, Math.min(to.y, card.bottom - CORNER_PX));
    return routeOf([new DOMPoint(isRight ? card.left : card.right, y), ...along(y)]);
  }
  const x = card.left + card.width / 2;
  const isAbove = side.top < brokers.top;
  const [start, end] = isAbove ? [side.bottom, brokers.top] : [side.top, brokers.bottom];
  const gap = (start + end) / 2;
  const stackLane = side.left - STACK_LANE_PX;
  const lead = [new DOMPoint(card.left, from.y), new DOMPoint(stackLane, from.y), new DOMPoint(stackLane, gap)];
  return from.isInStack
    ? routeOf(along(gap), lead)
    : routeOf([new DOMPoint(x, start), new DOMPoint(x, gap), ...along(gap)]);
}

const distance = (one: DOMPoint, other: DOMPoint): number => Math.hypot(one.x - other.x, one.y - other.y);

/** The points of a label's centre, each with its share of the way. The label stops short of the cards' content. */
export function travel(points: DOMPoint[], label: DOMRect): { point: DOMPoint; share: number }[] {
  const shortened = (end: DOMPoint, next = end): DOMPoint => {
    const margin = end.y === next.y ? label.width / 2 - PADDING_PX.x : label.height / 2 - PADDING_PX.y;
    const part = Math.max(0, Math.min(1, margin / distance(end, next)));
    return new DOMPoint(end.x + (next.x - end.x) * part, end.y + (next.y - end.y) * part);
  };
  const way = points.map((point, index) =>
    index === 0 ? shortened(point, points[1]) : index === points.length - 1 ? shortened(point, points.at(-2)) : point,
  );
  let passed = 0;
  const lengths = way.map((point, index) => (passed += distance(point, way[index - 1] ?? point)));
  return way.map((point, index) => ({ point, share: (lengths[index] ?? 0) / (passed || 1) }));
}
