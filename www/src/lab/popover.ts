// The box that opens beside a click: opening, closing and the focus. The "host" is the element that renders the popover
// and supplies its content, and the "anchor" is the element that was clicked. placement.ts computes the position.

import { html, nothing, type ReactiveController, type ReactiveElement, type TemplateResult } from "lit";

import { icon } from "../dom/icons.js";
import { loadChunk } from "../engine/load.js";
import type { LabMessages } from "../messages/lab.js";
import { raises } from "../views/commands.js";

interface Opened<Content> {
  content: Content;
  anchor: Element;
  /** Where the anchor was, relative to the lab. It may leave the picture while the popover is open. */
  bounds: DOMRect;
}

export class Popover<Content> implements ReactiveController {
  readonly #host: ReactiveElement;
  #opened: Opened<Content> | undefined;

  constructor(host: ReactiveElement) {
    this.#host = host;
    host.addController(this);
  }

  get content(): Content | undefined {
    return this.#opened?.content;
  }

  get hasFocus(): boolean {
    return this.#host.renderRoot.querySelector(".popover:focus-within") !== null;
  }

  hostConnected(): void {
    addEventListener("pointerdown", this.#closeOnOutsideClick);
  }

  hostDisconnected(): void {
    removeEventListener("pointerdown", this.#closeOnOutsideClick);
  }

  /** Shows `content` beside `anchor`, and focuses it. Without an anchor, the popover stays where it is. */
  async open(content: Content, anchor = this.#opened?.anchor): Promise<void> {
    const lab = this.#host.renderRoot.querySelector(".lab");
    if (!anchor || !lab) return;

    const bounds = anchor === this.#opened?.anchor ? this.#opened.bounds : boundsWithin(anchor, lab);
    const { dock, place } = await loadChunk(import("./placement.js"));
    if (!lab.isConnected) return;

    const opened = { content, anchor, bounds };
    this.#opened = opened;
    this.#host.requestUpdate();
    await this.#host.updateComplete;

    const element = lab.querySelector<HTMLElement>(".popover");
    if (!element) return;
    // A record's details must not cover the picture that they are about. They are laid over a pane that the lab keeps
    // free for them, if it has one. Any other popover stands beside its anchor.
    const pane = element.matches(".record") ? lab.querySelector(".pane:not(.picture)") : null;
    const position = async (): Promise<void> => (pane ? dock(element, pane, lab) : place(element, bounds, lab));
    this.#repositionOnResize(pane ?? element, opened, position);

    await position();
    if (pane) element.scrollIntoView({ block: "nearest" });
    if (!this.hasFocus) focusInside(element);
  }

  /**
   * Calls `position` after each resize of `observed`, for as long as `opened` is the open popover. The content renders
   * later than the popover, and may change its size.
   */
  #repositionOnResize(observed: Element, opened: Opened<Content>, position: () => Promise<void>): void {
    const observer = new ResizeObserver(() => {
      if (this.#opened === opened) requestAnimationFrame(() => void position());
      else observer.disconnect();
    });
    observer.observe(observed);
  }

  /** Closes the popover. If it has the focus, that returns to the anchor. */
  close(): void {
    if (!this.#opened) return;

    const { anchor } = this.#opened;
    if (this.hasFocus) {
      // The lab keeps the focus if the anchor cannot take it.
      this.#host.renderRoot.querySelector<HTMLElement>(".lab")?.focus({ preventScroll: true });
      if (anchor instanceof HTMLElement || anchor instanceof SVGElement) anchor.focus({ preventScroll: true });
    }

    this.#opened = undefined;
    this.#host.requestUpdate();
  }

  /** Draws the popover if it is open. `view` returns a CSS class for the kind of content, and the content's markup. */
  render(text: LabMessages, view: (content: Content) => [kind: string, body: TemplateResult]): unknown {
    if (!this.#opened) return nothing;
    const [kind, body] = view(this.#opened.content);
    return html`<div class="popover ${kind}" role="dialog" aria-label=${text.details} tabindex="-1">
      <button class="close" aria-label=${text.close} @click=${raises({ do: "close" })}>${icon("close")}</button>
      <div class="content" tabindex="0">${body}</div>
    </div>`;
  }

  /** Unlike `close`, this leaves the focus to the click. */
  readonly #closeOnOutsideClick = (event: Event): void => {
    const element = this.#host.renderRoot.querySelector(".popover");
    if (!element || event.composedPath().includes(element)) return;
    this.#opened = undefined;
    this.#host.requestUpdate();
  };
}

/** Focuses the element that the content has marked with `data-focus`, or else the popover itself. */
function focusInside(popover: HTMLElement): void {
  const target = popover.querySelector<HTMLElement>("[data-focus]") ?? popover;
  target.focus({ preventScroll: true });
}

function boundsWithin(element: Element, parent: Element): DOMRect {
  const { x, y, width, height } = element.getBoundingClientRect();
  const origin = parent.getBoundingClientRect();
  return new DOMRect(x - origin.x, y - origin.y, width, height);
}
