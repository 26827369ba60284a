// For a row of buttons that replace each other, such as Run and Stop.

import type { ReactiveController, ReactiveElement } from "lit";

export class ChangingButtons implements ReactiveController {
  readonly #host: ReactiveElement;
  readonly #first: string;
  #clicked: EventTarget | null = null;
  #hadFocus = false;

  /** `first` selects the button that gets the focus of one that is gone. */
  constructor(host: ReactiveElement, first: string) {
    this.#host = host;
    this.#first = first;
    host.addController(this);
  }

  /** The second half of a double click does not reach a button that has just appeared. */
  onClick(act: () => unknown): (event: MouseEvent) => void {
    return ({ detail, currentTarget }) => {
      if (detail === 2 && currentTarget !== this.#clicked) return;
      this.#clicked = currentTarget;
      act();
    };
  }

  hostUpdate(): void {
    this.#hadFocus = Boolean(this.#host.shadowRoot?.activeElement);
  }

  hostUpdated(): void {
    const root = this.#host.shadowRoot;
    if (this.#hadFocus && !root?.activeElement)
      root?.querySelector<HTMLElement>(this.#first)?.focus({ preventScroll: true });
  }
}
