// Keeps the focus in an element when a render removes the control that has it.

import type { ReactiveController, ReactiveElement } from "lit";

export class FocusKeeper implements ReactiveController {
  readonly #host: ReactiveElement;
  readonly #fallback: string;
  #hadFocus = false;

  /** `fallback` selects what then gets the focus. */
  constructor(host: ReactiveElement, fallback: string) {
    this.#host = host;
    this.#fallback = fallback;
    host.addController(this);
  }

  hostUpdate(): void {
    this.#hadFocus = Boolean(this.#host.shadowRoot?.activeElement);
  }

  hostUpdated(): void {
    const root = this.#host.shadowRoot;
    if (this.#hadFocus && !root?.activeElement)
      root?.querySelector<HTMLElement>(this.#fallback)?.focus({ preventScroll: true });
  }
}
