// Keeps cards from shrinking while lists come and go in them, so that the cards after them stay in place.

export class CardHeights {
  readonly #heights = new Map<string, number>();
  #scope: unknown[] = [];

  /** Call after each render. The cards get their own heights again when an item of `scope` changes. */
  keep(cluster: Element, scope: unknown[]): void {
    if (scope.some((item, index) => item !== this.#scope[index])) this.#heights.clear();
    this.#scope = scope;
    const cards = [...cluster.querySelectorAll<HTMLElement>(".side .card[data-shape]")];
    const nameOf = ({ dataset }: HTMLElement): string => dataset["shape"] ?? "";
    for (const card of cards) card.style.minHeight = `${this.#heights.get(nameOf(card)) ?? 0}px`;
    for (const card of cards) this.#heights.set(nameOf(card), card.offsetHeight);
  }
}
