// Moves records through the picture: one that is new in a log or a consumer flies in from where it came from.

export const prefersReducedMotion = (): boolean => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** A record's stations, in order. */
export enum Hop {
  Producer,
  Leader,
  Follower,
  Received,
  Processed,
}

const FLIGHT_MS = 380;
const STAGGER_MS = 45;
/** Records after this many start together. */
const STAGGERED_MAX = 6;

type Drawn = HTMLElement | SVGElement;

const hopOf = ({ dataset }: Drawn): number => Number(dataset["hop"]);
const keyOf = ({ dataset }: Drawn): string => `${dataset["record"]} ${dataset["place"]}`;

export class Motion {
  #drawn = new Set<string>();
  #flights: Animation[] = [];

  /** Call after each change of position. `forward` is false after a rewind or on another branch. */
  update(root: ParentNode, forward: boolean): void {
    for (const flight of this.#flights) flight.cancel();
    this.follow(root, forward);
  }

  /** As `update`, while time runs: records that are under way fly on. */
  follow(root: ParentNode, forward: boolean): void {
    const records = [...root.querySelectorAll<Drawn>("[data-record]")];
    const arrived = records.filter((record) => hopOf(record) > Hop.Producer && !this.#drawn.has(keyOf(record)));
    this.#drawn = new Set(records.map(keyOf));
    const moves = forward && !prefersReducedMotion();
    this.#flights = moves ? fly(arrived, records) : [];
  }
}

function fly(arrived: Drawn[], records: Drawn[]): Animation[] {
  const hops = [...new Set(arrived.map(hopOf))].sort();
  // All positions are read before the first animation changes one.
  const flights = arrived.map((record) => {
    const earlier = records.filter(
      (other) =>
        other.dataset["record"] === record.dataset["record"] &&
        hopOf(other) < hopOf(record) &&
        hopOf(other) <= Hop.Leader,
    );
    const to = record.getBoundingClientRect();
    const from = (earlier.find((other) => hopOf(other) === Hop.Leader) ?? earlier[0])?.getBoundingClientRect() ?? to;
    const before = arrived.filter((other) => other.closest(".card") === record.closest(".card")).indexOf(record);
    const delay = hops.indexOf(hopOf(record)) * FLIGHT_MS * 0.8 + Math.min(before, STAGGERED_MAX) * STAGGER_MS;
    return { record, delay, start: `translate(${from.left - to.left}px, ${from.top - to.top}px)` };
  });
  return flights.flatMap(({ record, delay, start }) =>
    withKey(record).map((part) =>
      part.animate([{ transform: start, opacity: 0 }, { opacity: 1, offset: 0.15 }, { transform: "none" }], {
        duration: FLIGHT_MS,
        delay,
        easing: "ease-in-out",
        fill: "backwards",
      }),
    ),
  );
}

/** A cell's key is drawn before it. */
function withKey(record: Element): Element[] {
  const before = record.previousElementSibling;
  return before?.matches("g.key") ? [before, record] : [record];
}
