// Measures the space that the page gives a lab's picture, and switches the lab to full screen and back.
// The "host" is the element that draws the lab.
//
// The "space" is the width and height that the column of brokers may take. The layout is computed from it.
//
// The picture has the brokers in the middle, and a "side" of client cards on their left and right: the producers and
// the consumers. In a narrow lab the layout is "stacked": the sides are above and below the brokers. A side whose cards
// do not fit is "tight", and is drawn compact. A picture at its smallest size has the class "dense".
//
// Fitting takes several renders. The host renders with `space`, then calls `measure` or `measureLesson`. If the
// measured space differs, that call requests another render, until the two agree and the space is "settled".
//
// A lesson also keeps its picture still from step to step, so `measureLesson` does more:
//
// 1. It finds the height that the tallest caption leaves for the picture.
// 2. Once the space has settled, it measures "samples", which are unseen renders of the other steps
//    (lesson-samples.ts), and reserves for each card the greatest height that it will need (part-heights.ts).
// 3. It centres the picture, marks the sides that are too tall as tight, and updates `space`.

import type { ReactiveController, ReactiveElement } from "lit";

import { Memo } from "../basics/memo.js";
import { nextTask } from "../engine/scheduler.js";
import { SIDES, type Side, type Space } from "../views/cluster/layout.js";
import { placeLines } from "../views/cluster/lines.js";
import type { Samples } from "./lesson-samples.js";
import { KeptHeights, ReservedHeights, measureEach } from "./part-heights.js";

/** The space for the brokers until it has been measured. It is what they get in a text column of 720 px. */
export const DEFAULT_SPACE: Space = { width: 324, height: 350 };
/** Full screen shows two views if it is at least this wide. */
const SPLIT_WIDTH_MIN = 1100;
/** The cluster view's padding at the top, in pixels. */
const PADDING_TOP = 10;
/** The cluster view's padding at the top and the bottom together. */
const PADDING = PADDING_TOP + 2;
const LEGEND_HEIGHT = 26;
/** The longest time for which samples are measured before the browser may paint a frame. */
const MEASURING_SLICE_MS = 25;

const heightOf = (element: Element | null | undefined): number => element?.getBoundingClientRect().height ?? 0;

/** How much taller a lab may become, if it is only as tall as its content. Zero for a lab without a `max-height`. */
export function growthOf(lab: HTMLElement | null): number {
  if (!lab) return 0;
  return Math.round(parseFloat(getComputedStyle(lab).maxHeight) - heightOf(lab)) || 0;
}

/** The height that the cluster view leaves blank around its cards. It is negative if the cards are cut off. */
export function blankHeight(cluster: Element): number {
  const padding = parseFloat(getComputedStyle(cluster).paddingTop);
  // The spacer has the cards' estimated height, and may be taller than they are.
  const content = Math.max(heightOf(cluster.querySelector(".drawing")), heightOf(cluster.querySelector(".space")));
  return Math.floor(cluster.clientHeight - padding - content);
}

/** Whether the clients are above and below the brokers. */
const isStacked = (brokers: Element): boolean =>
  getComputedStyle(brokers.parentElement ?? brokers).flexDirection === "column";

/** The elements of the cluster view that are measured. */
interface PictureElements {
  cluster: HTMLElement;
  brokers: Element;
}

/** One attempt to fit a lesson into a lab of one size. It is replaced when the lesson or that size changes. */
interface LessonFit {
  /** The sides that have been found too tall. This list only grows. */
  tightSides: Side[];
}

/** The height that the picture of a lesson has, without its padding. */
interface LessonHeights {
  /** The height that is left at the step with the tallest caption and counters. */
  least: number;
  /** The height at the lesson's opening, with its bottom padding. */
  opening: number;
}

/**
 * Centres the picture vertically, where the stylesheet puts the book's static picture of the opening. The offset is
 * reduced if the picture would otherwise not fit at some step.
 */
function setTopOffset(cluster: HTMLElement, heights: LessonHeights): void {
  // The element `.space` has the height that the layout has computed, and `.drawing` is the picture itself.
  const estimated = heightOf(cluster.querySelector(".space"));
  const actual = heightOf(cluster.querySelector(".drawing"));

  const centred = (heights.opening - estimated) / 2;
  const spare = Math.floor(heights.least - Math.max(estimated, actual));
  cluster.style.setProperty("--top", `${Math.max(0, Math.min(centred, spare))}px`);
}

/**
 * Whether the cards of a side exceed `height`. In a stacked layout, the sides share the height with the brokers. Both
 * are then too tall if the whole picture does not fit even at its smallest size ("dense").
 */
function isTooTall(side: Side, { cluster, brokers }: PictureElements, height: number): boolean {
  const partHeight = (selector: string): number => heightOf(cluster.querySelector(selector));
  if (isStacked(brokers)) return partHeight(".drawing") > height && cluster.matches(".dense");
  return partHeight(`.${side}`) + partHeight(".legend") > height;
}

export class Room implements ReactiveController {
  space: Space = DEFAULT_SPACE;
  readonly #host: ReactiveElement;
  readonly #keptHeights = new KeptHeights();
  readonly #reservedHeights = new ReservedHeights();
  readonly #rowHeights = new Memo<number[]>();
  readonly #lessonFit = new Memo<LessonFit>();
  #observer: ResizeObserver | undefined;
  /**
   * Identifies the content for which `space` was last computed: the `contentKey` of `measure`, or a lesson's
   * `LessonFit`. It is cleared to force a fresh measurement.
   */
  #measuredContent: unknown;
  /** The picture, once its first layout is complete. */
  #laidOutCluster: Element | undefined;
  /** While this is set, no sample is measured before the next frame. */
  #awaitsFrame = false;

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

  /** Whether the lab shows two views side by side. */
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
   * Fits the picture into the available space. Call this after each render.
   * `contentKey` must change whenever the picture shows another position. Client cards keep their heights until one of
   * `heightKeys` changes.
   */
  measure(contentKey: unknown, ...heightKeys: unknown[]): void {
    const picture = this.#picture;
    if (!picture) return;

    const { cluster, brokers } = picture;

    this.#laidOutCluster = cluster;
    // In a stacked layout, only the producers keep their heights. They are above the logs, which would move otherwise.
    // The other clients are below the logs, where shrinking moves nothing and saves space.
    this.#keptHeights.keep(cluster, isStacked(brokers) ? ".producer" : ".client", heightKeys);
    cluster.style.removeProperty("--top");

    const height = cluster.clientHeight + growthOf(cluster.closest(".lab")) - PADDING - LEGEND_HEIGHT;
    this.#updateSpace(contentKey, picture, { height, tightSides: [] });
  }

  /**
   * Fits the picture at a lesson's step. Call this instead of `measure`. The picture gets the space that the longest
   * caption leaves, so that it has the same size and position at every step.
   */
  measureLesson(samples: Samples, { isPlaying }: { isPlaying: boolean }): void {
    const picture = this.#picture;
    const lab = picture?.cluster.closest(".lab");
    // On paper the picture decides the height.
    if (!picture || !lab || matchMedia("print").matches) return;

    const { cluster, brokers } = picture;
    const heights = this.#lessonHeights(lab, cluster, samples);
    const fitInputs = [...samples.inputs, cluster.offsetWidth, heights.least];
    const fit = this.#lessonFit.of(fitInputs, () => ({ tightSides: [] }));

    // The space has settled if the previous render has measured this same fit, and the brokers have the width that
    // was measured then. The samples depend on the layout, so they are measured only from then on.
    const isSettled = fit === this.#measuredContent && brokers.clientWidth >= this.space.width;

    // The first render is a long task already, so measuring is then spread over later frames. That is not possible
    // during playback, nor in a stacked layout, where a card that gets its height late would move the logs.
    const isFirstLayout = cluster !== this.#laidOutCluster;
    const measuresInSlices = isFirstLayout && !isPlaying && !isStacked(brokers);

    if (isSettled) {
      const hasAllHeights = this.#reserveHeights(cluster, samples, { measuresInSlices });
      // If samples remain, a later render continues. Until then only the lines between the cards are kept in place.
      if (!hasAllHeights) {
        placeLines(cluster);
        return;
      }
    } else if (measuresInSlices) {
      // The first slice is measured only after the next frame.
      this.#waitForFrame(cluster);
    }

    const legendHeight = heightOf(cluster.querySelector(".legend"));
    setTopOffset(cluster, heights);

    if (isSettled) {
      const overflowing = SIDES.filter((side) => isTooTall(side, picture, heights.least));
      this.#addTightSides(fit, overflowing);
    }

    this.#updateSpace(fit, picture, { height: heights.least - legendHeight, tightSides: fit.tightSides });
    // The samples are still to be measured, which takes another render even if the space has not changed.
    if (!isSettled) this.#host.requestUpdate();
    // The first layout is complete once nothing above has asked for another render.
    if (!this.#host.isUpdatePending) this.#laidOutCluster = cluster;
  }

  /** Measures samples. Once all are measured, this gives each card its greatest height, and returns true. */
  #reserveHeights(cluster: Element, samples: Samples, { measuresInSlices }: { measuresInSlices: boolean }): boolean {
    if (measuresInSlices) this.#measureSlice(cluster, samples);
    else this.#reservedHeights.measure(cluster, samples);
    return this.#reservedHeights.apply(cluster, samples);
  }

  /** Marks sides as tight. A tight side stays tight, and the space is measured afresh with its cards compact. */
  #addTightSides(fit: LessonFit, sides: Side[]): void {
    const tightSides = SIDES.filter((side) => fit.tightSides.includes(side) || sides.includes(side));
    if (tightSides.length === fit.tightSides.length) return;

    fit.tightSides = tightSides;
    this.#measuredContent = undefined;
  }

  /**
   * Computes the heights that the picture can have. It shares the lab's height with the rows below it (comparison,
   * counters and caption), whose height differs from step to step.
   */
  #lessonHeights(lab: Element, cluster: Element, samples: Samples): LessonHeights {
    const rows = [...lab.querySelectorAll(".comparison, .counters, .caption")];
    const currentRowsHeight = rows.reduce((sum, row) => sum + heightOf(row), 0);
    // The first sample is that of the opening, and one for each step follows.
    const rowsByStep = this.#rowHeights.of([...samples.inputs, lab.clientWidth], () =>
      measureEach(lab, samples.rows(), heightOf),
    );

    // While a record's details take the place of the caption, the picture simply keeps its current height.
    const hasCaption = heightOf(lab.querySelector(".caption")) > 0;
    const heightWith = (rowsHeight: number): number =>
      heightOf(cluster) + (hasCaption ? currentRowsHeight - rowsHeight : 0);
    return {
      least: Math.round(heightWith(Math.max(...rowsByStep))) - PADDING,
      opening: heightWith(rowsByStep[0] ?? 0) - PADDING_TOP,
    };
  }

  /** Measures some of the samples, at most once in each frame. Measuring all of them takes tens of milliseconds. */
  #measureSlice(cluster: Element, samples: Samples): void {
    if (this.#awaitsFrame) return;

    const hasMeasured = this.#reservedHeights.measure(cluster, samples, MEASURING_SLICE_MS);
    if (hasMeasured) this.#waitForFrame(cluster);
  }

  /** Marks the picture as busy until the browser has painted a frame, and then renders again. */
  #waitForFrame(cluster: Element): void {
    if (this.#awaitsFrame) return;

    this.#awaitsFrame = true;
    cluster.ariaBusy = "true";
    // A busy picture is hidden by the stylesheet, unless it replaces a static picture that was visible already.
    cluster.toggleAttribute("data-replaces-picture", this.#host.querySelector(":scope > .picture") !== null);

    void new Promise(requestAnimationFrame).then(nextTask).then(() => {
      this.#awaitsFrame = false;
      cluster.ariaBusy = null;
      this.#host.requestUpdate();
    });
  }

  /** The cluster view's elements. Undefined while another view is shown, or while the picture has no width. */
  get #picture(): PictureElements | undefined {
    const cluster = this.#host.renderRoot.querySelector<HTMLElement>(".cluster");
    const brokers = cluster?.querySelector(".brokers");
    return cluster && brokers?.clientWidth ? { cluster, brokers } : undefined;
  }

  /**
   * Places the lines between the cards, updates `space`, and renders again if that has changed. `height` is what the
   * brokers and the clients have together. While `content` stays the same, the space only shrinks. Otherwise wrapped
   * text or a scrollbar could make the layout oscillate.
   */
  #updateSpace(
    content: unknown,
    { cluster, brokers }: PictureElements,
    { height, tightSides }: { height: number; tightSides: Side[] },
  ): void {
    placeLines(cluster);

    const clientsHeight = isStacked(brokers) ? heightOf(brokers.parentElement) - heightOf(brokers) : 0;
    const space = { width: brokers.clientWidth, height: Math.round(height - clientsHeight), tight: tightSides };
    const excessHeight = brokers.clientHeight - space.height;

    if (content === this.#measuredContent) {
      space.width = Math.min(space.width, this.space.width);
      space.height = Math.min(space.height, this.space.height);
      // The layout only estimates its height. If wrapped labels have made it taller, it gets that much less space,
      // unless it is at its smallest size already.
      if (excessHeight > 0 && !cluster.matches(".dense")) space.height -= excessHeight;
    } else if (excessHeight > 0) {
      // The next render has the same content, and takes the branch above.
      this.#host.requestUpdate();
    }

    this.#measuredContent = content;
    if (JSON.stringify(space) === JSON.stringify(this.space)) return;
    this.space = space;
    this.#host.requestUpdate();
  }

  /** Where the Fullscreen API is missing or refused, as on an iPhone, the lab still covers the viewport. */
  toggleFullScreen(): void {
    this.fullScreen = !this.fullScreen;
    this.#measuredContent = undefined;
    const ignore = (): void => undefined;
    if (this.fullScreen) this.#host.requestFullscreen?.().catch(ignore);
    else if (document.fullscreenElement) document.exitFullscreen().catch(ignore);
  }

  readonly #resized = (): void => {
    this.#measuredContent = undefined;
    this.#host.requestUpdate();
  };

  readonly #fullScreenChanged = (): void => {
    if (!document.fullscreenElement) this.fullScreen = false;
    this.#resized();
  };
}
