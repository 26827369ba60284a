// Measures the room that a lab has, and takes it to full screen and back.

import type { ReactiveController, ReactiveElement } from "lit";

import { Memo } from "../basics/memo.js";
import { nextTask } from "../engine/scheduler.js";
import { SIDES, type Side, type Space } from "../views/cluster/layout.js";
import { placeLines } from "../views/cluster/lines.js";
import type { Samples } from "./lesson-samples.js";
import { KeptHeights, ReservedHeights, measureEach } from "./part-heights.js";

/** The brokers' room in a 720 px column, until it has been measured. */
export const DEFAULT_SPACE: Space = { width: 324, height: 350 };
/** From this width, full screen shows two views. */
const SPLIT_WIDTH_MIN = 1100;
/** Of the cluster view. */
const PADDING_TOP = 10;
const PADDING = PADDING_TOP + 2;
const LEGEND_HEIGHT = 26;
const MEASURING_SLICE_MS = 25;

const heightOf = (element: Element | null | undefined): number => element?.getBoundingClientRect().height ?? 0;

/** Whether the clients are above and below the brokers. */
const isStacked = (brokers: Element): boolean =>
  getComputedStyle(brokers.parentElement ?? brokers).flexDirection === "column";

export class Room implements ReactiveController {
  space: Space = DEFAULT_SPACE;
  readonly #host: ReactiveElement;
  readonly #kept = new KeptHeights();
  readonly #reserved = new ReservedHeights();
  readonly #rowHeights = new Memo<number[]>();
  readonly #lessonFit = new Memo<{ tight: Side[] }>();
  #observer: ResizeObserver | undefined;
  #measured: unknown;
  /** The picture, once its first layout is complete. */
  #shown: Element | undefined;
  /** No sample is measured before the next frame. */
  #isPaused = false;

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

  /** Call after each render. `state` changes with the position. Cards do not shrink while `period` has the same items. */
  measure(state: unknown, ...period: unknown[]): void {
    const [cluster, brokers] = this.#picture ?? [];
    if (!cluster || !brokers) return;
    this.#shown = cluster;
    // Below the brokers, a card that shrinks moves no log, and room is short.
    this.#kept.keep(cluster, isStacked(brokers) ? ".producer" : ".client", period);
    cluster.style.removeProperty("--top");
    this.#fit(state, cluster, brokers, cluster.clientHeight - PADDING - LEGEND_HEIGHT, []);
  }

  /** As `measure`, at a step. The picture gets the room that the longest caption leaves, and one place in it. */
  measureLesson(samples: Samples, isPlaying: boolean): void {
    const [cluster, brokers] = this.#picture ?? [];
    const lab = cluster?.closest(".lab");
    // On paper the picture decides the height.
    if (!cluster || !brokers || !lab || matchMedia("print").matches) return;
    const rows = [...lab.querySelectorAll(".comparison, .counters, .caption")].reduce(
      (sum, row) => sum + heightOf(row),
      0,
    );
    const rowHeights = this.#rowHeights.of([...samples.inputs, lab.clientWidth], () =>
      measureEach(lab, samples.rows(), heightOf),
    );
    const rowsMax = Math.max(...rowHeights);
    const openingRows = rowHeights[0] ?? 0;
    // A record's details can take the place of the caption.
    const hasCaption = heightOf(lab.querySelector(".caption")) > 0;
    const height = Math.round(heightOf(cluster) + (hasCaption ? rows - rowsMax : 0)) - PADDING;
    const fit = this.#lessonFit.of([...samples.inputs, cluster.offsetWidth, height], () => ({ tight: [] }));
    const isSettled = fit === this.#measured && brokers.clientWidth >= this.space.width;
    // A first render is a long task already. Stacked cards cannot wait, since they move the logs.
    const canWait = cluster !== this.#shown && !isPlaying && !isStacked(brokers);
    if (!isSettled && canWait) this.#pause(cluster);
    if (isSettled && !this.#reserve(cluster, samples, canWait)) return placeLines(cluster);
    const [estimate = 0, drawing = 0, legend = 0] = [".space", ".drawing", ".legend"].map((part) =>
      heightOf(cluster.querySelector(part)),
    );
    // The stylesheet centres the book's static picture of the opening there.
    const centred = (heightOf(cluster) + (hasCaption ? rows - openingRows : 0) - PADDING_TOP - estimate) / 2;
    cluster.style.setProperty(
      "--top",
      `${Math.max(0, Math.min(centred, Math.floor(height - Math.max(estimate, drawing))))}px`,
    );
    const isTight = (side: Side): boolean =>
      isStacked(brokers)
        ? drawing > height && cluster.matches(".dense")
        : heightOf(cluster.querySelector(`.${side}`)) + legend > height;
    const tight = SIDES.filter((side) => fit.tight.includes(side) || (isSettled && isTight(side)));
    if (tight.length > fit.tight.length) [fit.tight, this.#measured] = [tight, undefined];
    this.#fit(fit, cluster, brokers, height - legend, fit.tight);
    if (!isSettled) this.#host.requestUpdate();
    if (!this.#host.isUpdatePending) this.#shown = cluster;
  }

  /** Measuring a lesson takes tens of milliseconds. Returns false while some of that is left for a later render. */
  #reserve(cluster: Element, samples: Samples, canWait: boolean): boolean {
    if (!canWait) this.#reserved.measure(cluster, samples);
    else if (!this.#isPaused && this.#reserved.measure(cluster, samples, MEASURING_SLICE_MS)) this.#pause(cluster);
    return this.#reserved.apply(cluster, samples);
  }

  #pause(cluster: Element): void {
    if (this.#isPaused) return;
    this.#isPaused = true;
    cluster.ariaBusy = "true";
    cluster.toggleAttribute("data-replaces-picture", this.#host.querySelector(":scope > .picture") !== null);
    void new Promise(requestAnimationFrame).then(nextTask).then(() => {
      this.#isPaused = false;
      cluster.ariaBusy = null;
      this.#host.requestUpdate();
    });
  }

  get #picture(): [cluster: HTMLElement, brokers: Element] | undefined {
    const cluster = this.#host.renderRoot.querySelector<HTMLElement>(".cluster");
    const brokers = cluster?.querySelector(".brokers");
    return cluster && brokers?.clientWidth ? [cluster, brokers] : undefined;
  }

  /** For one state the room only shrinks, so that wrapping or a scrollbar cannot make the layout oscillate. */
  #fit(state: unknown, cluster: Element, brokers: Element, height: number, tight: Side[]): void {
    placeLines(cluster);
    const clients = isStacked(brokers) ? heightOf(brokers.parentElement) - heightOf(brokers) : 0;
    const space = { width: brokers.clientWidth, height: Math.round(height - clients), tight };
    const excess = brokers.clientHeight - space.height;
    if (state === this.#measured) {
      space.width = Math.min(space.width, this.space.width);
      space.height = Math.min(space.height, this.space.height);
      // The layout estimates its height, and wrapped labels can make it taller.
      if (excess > 0 && !cluster.matches(".dense")) space.height -= excess;
    } else if (excess > 0) {
      this.#host.requestUpdate();
    }
    this.#measured = state;
    if (JSON.stringify(space) === JSON.stringify(this.space)) return;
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
