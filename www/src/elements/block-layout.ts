// Fits the result of a code block into the host's page. The picture goes beside the code if the page is empty there,
// and otherwise below the output. The page scrolls only as far as the result needs, and keeps the code in view.
//
// Only the block's own shadow DOM is styled. block-controls.css.ts reads the attribute and the properties set here.

import type { ReactiveController, ReactiveElement } from "lit";

import { READER_INPUTS } from "./reveal.js";

/** The room that is left for the host's header when scrolling, including the host's own scroll padding. */
const HEADER_PX = 68;
/** How much of the code's end stays in view, even if the output then does not fit: about four lines. */
const CODE_PX_MIN = 96;
/** The output has room for at least eight lines, even if the start of the code must scroll out of view for that. */
const LOG_PX = { min: 150, max: 360 };
/** The space on each side of a picture that is beside the code. */
const GAP_PX = 14;
/** A picture beside the code has at least the width of a phone, and at most that of a column of text. */
const WIDTH_PX = { min: 380, max: 720 };

function parentOf({ parentNode, parentElement }: Element): Element | null {
  return parentNode instanceof ShadowRoot ? parentNode.host : parentElement;
}

/** The element and its ancestors, without the root element. */
function pathOf(element: Element): Element[] {
  const parent = parentOf(element);
  return parent ? [element, ...pathOf(parent)] : [];
}

/** The right edge at which an element cuts off its content, or begins to scroll. Infinity if it does neither. */
function clippingEdge(element: Element): number {
  const { overflowX, contain, contentVisibility } = getComputedStyle(element);
  const clips = overflowX !== "visible" || /paint|content|strict/.test(contain) || contentVisibility === "auto";
  return clips ? element.getBoundingClientRect().left + element.clientLeft + element.clientWidth : Infinity;
}

/** The left edge of an element that is to the right of `block`, such as a sidebar. Infinity for any other element. */
function obstacleEdge(element: Element, block: DOMRect): number {
  const { left, top, bottom, width, height } = element.getBoundingClientRect();
  if (width === 0 || height === 0) {
    // A wrapper of fixed or floating elements has no size of its own.
    const children = getComputedStyle(element).display === "none" ? [] : [...element.children];
    return Math.min(...children.map((child) => obstacleEdge(child, block)));
  }
  if (left < block.right - 1) return Infinity;

  const followsScrolling = /fixed|sticky/.test(getComputedStyle(element).position);
  return followsScrolling || (top < block.bottom && bottom > block.top) ? left : Infinity;
}

/** The width of the empty part of the window to the right of `block`, which is the box of `controls` and their code. */
function freeWidth(controls: Element, block: DOMRect): number {
  // The picture's column follows the text, so there it would be on the left.
  if (getComputedStyle(controls).direction === "rtl") return 0;

  let edge = document.documentElement.clientWidth;
  for (const element of pathOf(controls)) {
    const siblings = [...(element.parentNode?.children ?? [])].filter((sibling) => sibling !== element);
    edge = Math.min(edge, clippingEdge(element), ...siblings.map((sibling) => obstacleEdge(sibling, block)));
  }
  return edge - block.right;
}

export class BlockLayout implements ReactiveController {
  readonly #host: ReactiveElement;
  /** The host page's element with the code. Undefined while an editor or a stepped listing takes its place. */
  readonly #frame: () => Element | undefined;
  /** It acts in the next frame, because the browser reports an error if the layout changes inside this callback. */
  readonly #resizes = new ResizeObserver(() => requestAnimationFrame(this.#resized));
  /** While this is set, the page scrolls as the result grows. Aborting it removes its listeners. */
  #following: AbortController | undefined;
  /** The element around the block's picture. It is null if there is none, or if the picture covers a lab. */
  #picture: Element | null = null;

  constructor(host: ReactiveElement, frame: () => Element | undefined) {
    this.#host = host;
    this.#frame = frame;
    host.addController(this);
  }

  /** A new picture is placed before its first render, so that it is laid out only once. */
  hostUpdated(): void {
    const picture = this.#host.renderRoot.querySelector(".picture");
    if (picture === this.#picture) return;

    this.#picture = picture;
    this.#placePicture();
  }

  hostDisconnected(): void {
    this.#resizes.disconnect();
    this.#stopFollowing();
    removeEventListener("resize", this.#resized);
  }

  /** Begins to follow the changes of the page's layout. Call this when the block starts. */
  start(): void {
    const hostPaddingPx = parseFloat(getComputedStyle(document.documentElement).scrollPaddingTop) || 0;
    this.#host.style.setProperty("--header", `${HEADER_PX - hostPaddingPx}px`);
    this.#host.style.setProperty("--_picture-top", `${HEADER_PX}px`);
    this.#host.style.setProperty("--_picture-gap", `${GAP_PX}px`);

    // A sidebar that opens may move the block without resizing it, but it resizes an ancestor.
    for (const element of pathOf(this.#host)) this.#resizes.observe(element);
    // Beside a taller picture, the output grows without resizing the block.
    for (const output of this.#host.renderRoot.querySelectorAll(".output")) this.#resizes.observe(output);
    addEventListener("resize", this.#resized);
  }

  readonly #resized = (): void => {
    this.#placePicture();
    if (this.#following) this.reveal();
  };

  #heightOf(selector: string): number {
    return this.#host.renderRoot.querySelector(selector)?.getBoundingClientRect().height ?? 0;
  }

  /** The box of the code and the controls together. */
  get #block(): DOMRect {
    const { left, top, width, bottom } = this.#host.getBoundingClientRect();
    const frame = this.#frame()?.getBoundingClientRect();
    const codeTop = frame?.height ? Math.min(frame.top, top) : top;
    return new DOMRect(left, codeTop, width, bottom - codeTop);
  }

  #placePicture(): void {
    const host = this.#host;
    const result = this.#picture?.closest(".result")?.getBoundingClientRect();
    if (!result) return;

    const block = this.#block;
    const widthPx = Math.min(Math.floor(freeWidth(host, block)) - 2 * GAP_PX, WIDTH_PX.max);
    host.toggleAttribute("beside", widthPx >= WIDTH_PX.min);
    host.style.setProperty("--_picture-width", `${widthPx}px`);
    host.style.setProperty("--_code-height", `${Math.round(result.top - block.top)}px`);
  }

  /** Reveals the result, and keeps it in view while it grows, until the reader's next input. */
  follow(): void {
    this.#stopFollowing();
    this.#following = new AbortController();
    const options = { signal: this.#following.signal, capture: true, passive: true };
    for (const type of READER_INPUTS) addEventListener(type, this.#stopFollowing, options);
    this.reveal();
  }

  readonly #stopFollowing = (): void => {
    this.#following?.abort();
    this.#following = undefined;
  };

  /**
   * Scrolls down to the result, unless the reader has left the block. For the output, the page may scroll until only
   * the end of the code is in view. For the picture, it scrolls no line of the code out of view.
   */
  reveal(): void {
    const buttons = this.#host.renderRoot.querySelector<HTMLElement>(".buttons");
    if (!buttons) return;

    const { top, bottom } = buttons.getBoundingClientRect();
    if (bottom <= 0 || top >= innerHeight) return;

    const visiblePx = innerHeight - HEADER_PX;
    this.#limitLog(visiblePx - (bottom - this.#block.top));

    const block = this.#block;
    const codeEndTop = Math.max(block.top, top - CODE_PX_MIN);
    const forOutput = Math.min(bottom + this.#heightOf(".output"), codeEndTop + visiblePx);
    const forPicture = Math.min(block.bottom, block.top + visiblePx);

    // Unlike `scrollBy`, this finds the element that scrolls, which in some hosts is not the window.
    buttons.style.scrollMarginBlock = `0 ${Math.max(forOutput, forPicture, bottom) - bottom}px`;
    buttons.scrollIntoView({ block: "nearest" });
    buttons.style.removeProperty("scroll-margin-block");
  }

  /** Limits the "log", which is the box of printed lines, so that the whole result fits into `belowCodePx`. */
  #limitLog(belowCodePx: number): void {
    const log = this.#host.renderRoot.querySelector<HTMLElement>('[role="log"]');
    if (!log) return;

    const remarksPx = this.#heightOf(".output") - log.offsetHeight;
    const freePx = belowCodePx - remarksPx;
    const picturePx = this.#host.hasAttribute("beside") ? 0 : this.#heightOf(".picture");

    // The log is not shortened for a picture that would stay mostly out of view.
    const makesRoomForPicture = freePx - LOG_PX.min > picturePx / 2;
    const heightPx = Math.floor(makesRoomForPicture ? freePx - picturePx : freePx);
    log.style.maxHeight = `${Math.max(LOG_PX.min, Math.min(heightPx, LOG_PX.max))}px`;
  }
}
