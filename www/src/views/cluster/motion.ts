// Animates records between two renders. A record that is new in a log or a consumer flies there from its previous
// place, such as its producer's card. The elements say which record and place they show in `data-record`, `data-place`
// and `data-hop`.

export const prefersReducedMotion = (): boolean => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** The places through which a record passes, in order. */
export enum Hop {
  Producer,
  Leader,
  Follower,
  Received,
  Processed,
}

const FLIGHT_MS = 380;
/** The flights of one hop start when those of the previous hop have covered this fraction of their time. */
const HOP_OVERLAP = 0.8;
/** The delay between the flights of records into the same card. */
const STAGGER_MS = 45;
/** After this many records, the delay no longer grows, and the remaining records start together. */
const STAGGERED_MAX = 6;

type Drawn = HTMLElement | SVGElement;

const hopOf = ({ dataset }: Drawn): number => Number(dataset["hop"]);
const keyOf = ({ dataset }: Drawn): string => `${dataset["record"]} ${dataset["place"]}`;

interface FlightOptions {
  /** Whether new records fly to their places. If not, as after a rewind or on another branch, they just appear. */
  animates: boolean;
}

export class Motion {
  #drawn = new Set<string>();
  #flights: Animation[] = [];

  /** Call after each change of position. */
  update(root: ParentNode, options: FlightOptions): void {
    for (const flight of this.#flights) flight.cancel();
    this.follow(root, options);
  }

  /**
   * Starts the flights of new records as `update` does, but lets earlier flights continue. Call this while time runs.
   */
  follow(root: ParentNode, { animates }: FlightOptions): void {
    const records = [...root.querySelectorAll<Drawn>("[data-record]")];
    const arrived = records.filter((record) => hopOf(record) > Hop.Producer && !this.#drawn.has(keyOf(record)));
    this.#drawn = new Set(records.map(keyOf));
    const moves = animates && !prefersReducedMotion();
    this.#flights = moves ? fly(arrived, records) : [];
  }
}

/** The element from which a record flies in: the same record in the leader's log, or else in its producer. */
function sourceOf(record: Drawn, records: Drawn[]): Drawn | undefined {
  const earlier = records.filter(
    (other) => other.dataset["record"] === record.dataset["record"] && hopOf(other) < hopOf(record),
  );
  const atHop = (hop: Hop): Drawn | undefined => earlier.find((other) => hopOf(other) === hop);
  return atHop(Hop.Leader) ?? atHop(Hop.Producer);
}

function fly(arrived: Drawn[], records: Drawn[]): Animation[] {
  const hops = [...new Set(arrived.map(hopOf))].sort();

  // All positions are read before the first animation changes one.
  const flights = arrived.map((record) => {
    const to = record.getBoundingClientRect();
    const from = sourceOf(record, records)?.getBoundingClientRect() ?? to;

    const inSameCard = arrived.filter((other) => other.closest(".card") === record.closest(".card"));
    const hopDelay = hops.indexOf(hopOf(record)) * FLIGHT_MS * HOP_OVERLAP;
    const stagger = Math.min(inSameCard.indexOf(record), STAGGERED_MAX) * STAGGER_MS;
    return { record, delay: hopDelay + stagger, start: `translate(${from.left - to.left}px, ${from.top - to.top}px)` };
  });

  return flights.flatMap(({ record, delay, start }) => {
    const keyframes = [{ transform: start, opacity: 0 }, { opacity: 1, offset: 0.15 }, { transform: "none" }];
    const timing = { duration: FLIGHT_MS, delay, easing: "ease-in-out", fill: "backwards" } as const;
    return withKey(record).map((part) => part.animate(keyframes, timing));
  });
}

/** A record, and the tab with its key if it has one. That tab is the element before the cell. */
function withKey(record: Element): Element[] {
  const before = record.previousElementSibling;
  return before?.matches("g.key") ? [before, record] : [record];
}
