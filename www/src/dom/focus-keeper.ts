// Keeps the focus in an element when a render removes the control that has it.

import type { ReactiveController, ReactiveElement } from "lit";

export class FocusKeeper implements ReactiveController {
  readonly #host: ReactiveElement;
  readonly #fallback: string;
  readonly #alternatives: string | undefined;
  #previous: Element | undefined;

  /**
   * `fallback` selects the element that gets the focus when its control is removed. `alternatives` selects controls
   * that replace each other. If one of those is removed, its replacement gets the focus instead.
   */
  constructor(host: ReactiveElement, fallback: string, alternatives?: string) {
    this.#host = host;
    this.#fallback = fallback;
    this.#alternatives = alternatives;
    host.addController(this);
  }

  get #focused(): Element | undefined {
    const child = this.#host.querySelector(":focus");
    return this.#host.shadowRoot?.activeElement ?? (child?.assignedSlot ? child : undefined);
  }

  hostUpdate(): void {
    this.#previous = this.#focused;
  }

  hostUpdated(): void {
    if (!this.#previous) return;
    if (this.#alternatives && this.#previous.matches(this.#alternatives)) this.#restore(this.#alternatives);
    this.#restore(this.#fallback);
  }

  /** Focuses the first match of `selector`, unless the focus is in the element already. */
  #restore(selector: string): void {
    for (const root of [this.#host.shadowRoot, this.#host])
      if (!this.#focused) root?.querySelector<HTMLElement>(selector)?.focus({ preventScroll: true });
  }
}
