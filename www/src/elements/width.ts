// How wide an element is, for one that lays itself out in numbers. Draws its host anew when that changes.

import type { ReactiveController, ReactiveControllerHost } from "lit";

export class Width implements ReactiveController {
  readonly #host: ReactiveControllerHost & Element;
  readonly #observer = new ResizeObserver(([entry]) => {
    if (!entry || entry.contentRect.width === this.px) return;
    this.px = entry.contentRect.width;
    this.#host.requestUpdate();
  });

  /** `px` holds until the element stands on the page. */
  constructor(
    host: ReactiveControllerHost & Element,
    public px: number,
  ) {
    this.#host = host;
    host.addController(this);
  }

  hostConnected(): void {
    this.#observer.observe(this.#host);
  }

  hostDisconnected(): void {
    this.#observer.disconnect();
  }
}
