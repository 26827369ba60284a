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

  focusFallback(): void {
    this.#host.shadowRoot?.querySelector<HTMLElement>(this.#fallback)?.focus({ preventScroll: true });
  }

  hostUpdate(): void {
    this.#hadFocus = Boolean(this.#host.shadowRoot?.activeElement);
  }

  hostUpdated(): void {
    if (this.#hadFocus && !this.#host.shadowRoot?.activeElement) this.focusFallback();
  }
}
