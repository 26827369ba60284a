// Measures the room that a lab has, and takes it to full screen and back.

import type { ReactiveController, ReactiveElement } from "lit";

import type { Space } from "../views/cluster/layout.js";
import { CardHeights } from "./card-heights.js";
import { DEFAULT_SPACE } from "./lab-template.js";

/** From this width, full screen shows two views. */
const SPLIT_WIDTH_MIN = 1100;
/** The cluster view's padding and legend. */
const CLUSTER_MARGIN = 38;
/** The gap between stacked columns. */
const STACK_GAP = 16;

export class Room implements ReactiveController {
  space: Space = DEFAULT_SPACE;
  readonly #host: ReactiveElement;
  readonly #cards = new CardHeights();
  #observer: ResizeObserver | undefined;
  #measured: unknown;

  constructor(host: ReactiveElement) {
    this.#host = host;
    host.addController(this);
  }

  get fullScreen(): boolean {
    return this.#host.hasAttribute("full-screen");
  }

  private set fullScreen(on: boolean) {
    this.#host.toggleAttribute("full-screen", on);
  }

  get split(): boolean {
    return this.fullScreen && innerWidth >= SPLIT_WIDTH_MIN;
  }

  hostConnected(): void {
    this.#observer = new ResizeObserver(this.#resized);
    this.#observer.observe(this.#host);
    addEventListener("resize", this.#resized);
    document.addEventListener("fullscreenchange", this.#fullScreenChanged);
  }

  hostDisconnected(): void {
    this.#observer?.disconnect();
    removeEventListener("resize", this.#resized);
    document.removeEventListener("fullscreenchange", this.#fullScreenChanged);
    this.fullScreen = false;
  }

  /**
   * Call after each render. `state` changes with the position. For one state the height only shrinks, so that cards
   * which wrap cannot make the layout oscillate. Cards do not shrink while `period` has the same items.
   */
  measure(state: unknown, ...period: unknown[]): void {
    const cluster = this.#host.renderRoot.querySelector(".cluster");
    const brokers = cluster?.querySelector(".brokers");
    if (!cluster || !brokers || brokers.clientWidth === 0) return;
    this.#cards.keep(cluster, [...period, cluster.clientWidth, cluster.className]);
    const stacked = [...cluster.querySelectorAll(".side")].filter(
      (side) => side.clientWidth === brokers.parentElement?.clientWidth,
    );
    const taken = stacked.reduce((sum, side) => sum + side.clientHeight + STACK_GAP, CLUSTER_MARGIN);
    const space = { width: brokers.clientWidth, height: cluster.clientHeight - taken };
    const excess = brokers.clientHeight - space.height;
    if (state === this.#measured) {
      space.height = Math.min(space.height, this.space.height);
      // The layout estimates its height, and wrapped labels can make it taller.
      if (excess > 0 && !cluster.matches(".dense")) space.height -= excess;
    } else if (excess > 0) {
      this.#host.requestUpdate();
    }
    this.#measured = state;
    if (space.width === this.space.width && space.height === this.space.height) return;
    this.space = space;
    this.#host.requestUpdate();
  }

  /** Where the Fullscreen API is missing or refused, as on an iPhone, the lab still covers the viewport. */
  toggleFullScreen(): void {
    this.fullScreen = !this.fullScreen;
    this.#measured = undefined;
    const ignore = (): void => undefined;
    if (this.fullScreen) this.#host.requestFullscreen?.().catch(ignore);
    else if (document.fullscreenElement) document.exitFullscreen().catch(ignore);
  }

  readonly #resized = (): void => {
    this.#measured = undefined;
    this.#host.requestUpdate();
  };

  readonly #fullScreenChanged = (): void => {
    if (!document.fullscreenElement) this.fullScreen = false;
    this.#resized();
  };
}
