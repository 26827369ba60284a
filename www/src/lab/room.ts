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
/** Full screen shows two views if it is at least this wide. */
const SPLIT_WIDTH_MIN = 1100;
/** The cluster view's padding: at the top, and in all. */
const PADDING_TOP = 10;
const PADDING = PADDING_TOP + 2;
const LEGEND_HEIGHT = 26;
const MEASURING_SLICE_MS = 25;

const heightOf = (element: Element | null | undefined): number => element?.getBoundingClientRect().height ?? 0;

/** Whether the clients are above and below the brokers. */
const isStacked = (brokers: Element): boolean =>
  getComputedStyle(brokers.parentElement ?? brokers).flexDirection === "column";

/** The elements of the cluster view that are measured. */
interface PictureElements {
  cluster: HTMLElement;
  brokers: Element;
}

/** The height that the picture of a lesson has, without its padding. */
interface LessonHeights {
  /** The height beside the tallest caption and counters. */
  least: number;
  /** The height at the lesson's opening, with its bottom padding. */
  opening: number;
}

/** Centres the picture as the stylesheet centres the book's static picture of the opening, as far as there is room. */
function setTopOffset(cluster: HTMLElement, heights: LessonHeights, estimated: number, actual: number): void {
  const centred = (heights.opening - estimated) / 2;
  const spare = Math.floor(heights.least - Math.max(estimated, actual));
  cluster.style.setProperty("--top", `${Math.max(0, Math.min(centred, spare))}px`);
}

export class Room implements ReactiveController {
  space: Space = DEFAULT_SPACE;
  readonly #host: ReactiveElement;
  readonly #kept = new KeptHeights();
  readonly #reserved = new ReservedHeights();
  readonly #rowHeights = new Memo<number[]>();
  /** The sides whose cards were too tall for this lesson in this room. */
  readonly #lessonFit = new Memo<{ tight: Side[] }>();
  #observer: ResizeObserver | undefined;
  /** The state for which `space` was last computed. */
  #measured: unknown;
  /** The picture, once its first layout is complete. */
  #shown: Element | undefined;
  /** While this is set, no sample is measured before the next frame. */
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

  /**
   * Fits the picture into its room. Call this after each render.
   * `state` changes with the position. Cards do not shrink while `period` has the same items.
   */
  measure(state: unknown, ...period: unknown[]): void {
    const picture = this.#picture;
    if (!picture) return;

    const { cluster, brokers } = picture;

    this.#shown = cluster;
    // Below the brokers, a card that shrinks moves no log, and room is short.
    this.#kept.keep(cluster, isStacked(brokers) ? ".producer" : ".client", period);
    cluster.style.removeProperty("--top");
    this.#fit(state, picture, cluster.clientHeight - PADDING - LEGEND_HEIGHT, []);
  }

  /**
   * Does the job of `measure` at a lesson's step. The picture gets the room that the longest caption leaves, and
   * keeps one place in it.
   */
  measureLesson(samples: Samples, isPlaying: boolean): void {
    const picture = this.#picture;
    const lab = picture?.cluster.closest(".lab");
    // On paper the picture decides the height.
    if (!picture || !lab || matchMedia("print").matches) return;

    const { cluster, brokers } = picture;
    const heights = this.#lessonHeights(lab, cluster, samples);
    const fit = this.#lessonFit.of([...samples.inputs, cluster.offsetWidth, heights.least], () => ({ tight: [] }));

    // The samples are measured only once the room has settled, because they depend on its layout.
    const isSettled = fit === this.#measured && brokers.clientWidth >= this.space.width;
    // A first render is a long task already. Stacked cards cannot wait, since they move the logs.
    const canWait = cluster !== this.#shown && !isPlaying && !isStacked(brokers);
    if (!isSettled && canWait) this.#pause(cluster);
    if (isSettled && !this.#reserve(cluster, samples, canWait)) {
      placeLines(cluster);
      return;
    }

    const partHeight = (selector: string): number => heightOf(cluster.querySelector(selector));
    const contentHeight = partHeight(".drawing");
    const legendHeight = partHeight(".legend");
    setTopOffset(cluster, heights, partHeight(".space"), contentHeight);

    const isTight = (side: Side): boolean => {
      if (isStacked(brokers)) return contentHeight > heights.least && cluster.matches(".dense");
      return partHeight(`.${side}`) + legendHeight > heights.least;
    };
    const tight = SIDES.filter((side) => fit.tight.includes(side) || (isSettled && isTight(side)));
    if (tight.length > fit.tight.length) {
      fit.tight = tight;
      this.#measured = undefined;
    }

    this.#fit(fit, picture, heights.least - legendHeight, fit.tight);
    if (!isSettled) this.#host.requestUpdate();
    if (!this.#host.isUpdatePending) this.#shown = cluster;
  }

  /** The picture shares the lab's height with the rows below it, whose height differs from step to step. */
  #lessonHeights(lab: Element, cluster: Element, samples: Samples): LessonHeights {
    const rows = [...lab.querySelectorAll(".comparison, .counters, .caption")];
    const currentRows = rows.reduce((sum, row) => sum + heightOf(row), 0);
    const rowsByStep = this.#rowHeights.of([...samples.inputs, lab.clientWidth], () =>
      measureEach(lab, samples.rows(), heightOf),
    );

    // A record's details can take the place of the caption.
    const hasCaption = heightOf(lab.querySelector(".caption")) > 0;
    const heightWith = (otherRows: number): number => heightOf(cluster) + (hasCaption ? currentRows - otherRows : 0);
    return {
      least: Math.round(heightWith(Math.max(...rowsByStep))) - PADDING,
      opening: heightWith(rowsByStep[0] ?? 0) - PADDING_TOP,
    };
  }

  /**
   * Measures the samples, and reserves the heights that they need. That takes tens of milliseconds, so with `canWait`
   * it is done in slices. Returns false while some are left for a later render.
   */
  #reserve(cluster: Element, samples: Samples, canWait: boolean): boolean {
    if (!canWait) {
      this.#reserved.measure(cluster, samples);
    } else if (!this.#isPaused) {
      const hasMeasured = this.#reserved.measure(cluster, samples, MEASURING_SLICE_MS);
      if (hasMeasured) this.#pause(cluster);
    }
    return this.#reserved.apply(cluster, samples);
  }

  /** Marks the picture as busy until the browser has painted a frame, and then renders again. */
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

  get #picture(): PictureElements | undefined {
    const cluster = this.#host.renderRoot.querySelector<HTMLElement>(".cluster");
    const brokers = cluster?.querySelector(".brokers");
    return cluster && brokers?.clientWidth ? { cluster, brokers } : undefined;
  }

  /**
   * Updates `space`, and renders again if it has changed. For one state the room only shrinks, so that wrapping or a
   * scrollbar cannot make the layout oscillate.
   */
  #fit(state: unknown, { cluster, brokers }: PictureElements, height: number, tight: Side[]): void {
    placeLines(cluster);

    const clientsHeight = isStacked(brokers) ? heightOf(brokers.parentElement) - heightOf(brokers) : 0;
    const space = { width: brokers.clientWidth, height: Math.round(height - clientsHeight), tight };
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
