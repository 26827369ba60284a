// Keeps cards from shrinking while lists come and go in them, so that the cards after them stay in place.

/** About two rows of records. A card that has held a burst of them does not stay that tall. */
const EMPTY_HEIGHT_MAX = 64;

function contentHeight(card: HTMLElement): number {
  const bottoms = [...card.children].map((child) => child.getBoundingClientRect().bottom);
  return Math.max(...bottoms) - card.getBoundingClientRect().top;
}

export class CardHeights {
  readonly #heights = new Map<string, number>();
  #scope: unknown[] = [];

  /** Call after each render. The cards get their own heights again when an item of `scope` changes. */
  keep(cluster: Element, scope: unknown[]): void {
    if (scope.some((item, index) => item !== this.#scope[index])) this.#heights.clear();
    this.#scope = scope;
    const cards = [...cluster.querySelectorAll<HTMLElement>(".side .card[data-shape]")];
    const nameOf = ({ dataset }: HTMLElement): string => dataset["shape"] ?? "";
    const kept = cards.map((card) =>
      Math.min(this.#heights.get(nameOf(card)) ?? 0, Math.ceil(contentHeight(card)) + EMPTY_HEIGHT_MAX),
    );
    // The layout is computed again only if a value differs from the last render's.
    for (const [index, card] of cards.entries()) card.style.minHeight = `${kept[index] ?? 0}px`;
    for (const card of cards) this.#heights.set(nameOf(card), card.offsetHeight);
  }
}
