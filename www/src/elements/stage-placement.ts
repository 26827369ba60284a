// Places the "stage", which is the picture of the cluster on which a code block runs. A page has one stage at a time.
// It belongs to the block that ran last, whose controls render it. In a page with two columns it covers the lab beside
// that block instead. A block has no stage until there is something to see on it, or until the reader asks for it.

import type { ReactiveElement } from "lit";

import type { Block } from "../chapter/blocks.js";
import type { Knobs } from "../lab/storyboards.js";
import { languageOf } from "../messages/language.js";
import { labOf } from "./block-lab.js";
import { labBeside } from "./find-lab.js";
import { preOf } from "./page-chapter.js";
import type { ShownRun } from "./page-runner.js";
import { reveal } from "./reveal.js";
import { Stage, type StageListener } from "./stage.js";

/** A share of the window's height. A reader whose block has scrolled above this line is reading the text after it. */
const READING_LINE = 1 / 3;
/** The reader must scroll at least this far after a Run before the stage stops covering the lab. */
const SCROLL_PX_MIN = 60;

/** An element that renders the `stage` that it is given. */
interface Holder extends ReactiveElement {
  stage: HTMLElement | undefined;
}

/** The controls below a code block. `command` is the block's <step-command>. */
interface Controls extends Holder {
  command: Element;
}

/** The stage that the page shows. */
interface Placement {
  /** The controls of the block to which the stage belongs. */
  controls: Controls;
  /** The element that renders the stage: the lab beside the block, or else `controls`. */
  holder: Holder;
  /** Aborting this removes the scroll listener of `followReading`. */
  watching: AbortController;
}

export class StagePlacement {
  #shown: Placement | undefined;

  /** Whether the stage is visible, and belongs to the block with these controls. */
  isOf(controls: Controls): boolean {
    return this.#shown?.controls === controls && this.#shown.holder.stage !== undefined;
  }

  /** Removes the page's stage, unless it is this block's visible one. */
  async removeOther(controls: Controls): Promise<void> {
    // The removal may move this block up. Scrolling by the same distance keeps the block in place.
    const topBefore = controls.getBoundingClientRect().top;
    if (!this.isOf(controls)) await this.remove();
    scrollBy({ top: controls.getBoundingClientRect().top - topBefore, behavior: "instant" });
  }

  /** Whether the playground beside a block shows the block's run, which then needs no stage. */
  isShownByPlayground(controls: Controls, block: Block, run: ShownRun): boolean {
    if (run.cluster.kind !== "shown") return false;
    const lab = labBeside(controls.command);
    return lab !== undefined && lab === labOf(block);
  }

  /**
   * Replaces the page's stage with that of a block's run. If the playground beside the block shows that run already,
   * the page gets no stage. `rerun` is called when the reader changes a knob of a lab's scenario.
   */
  async show(controls: Controls, block: Block, run: ShownRun, rerun: (knobs: Knobs) => void): Promise<void> {
    await this.removeOther(controls);
    // This removes the block's own stage. It is not awaited, since the new stage replaces it in the same render.
    void this.remove();
    if (this.isShownByPlayground(controls, block, run)) return;

    const lab = labBeside(controls.command);
    const holder = lab ?? controls;
    // Only a listing that runs as a client of a lab has knobs.
    const stage = this.#createStage(controls, holder, run, block.client ? rerun : undefined);
    stage.toggleAttribute("covers", lab !== undefined);
    holder.stage = stage;

    const watching = new AbortController();
    this.#shown = { controls, holder, watching };
    if (lab) {
      void reveal(lab, "instant").then(() => followReading(controls, preOf(block), lab, stage, watching.signal));
    }
  }

  /** Creates a stage for `holder` to render. Closing it has no effect while `holder` does not show it. */
  #createStage(controls: Controls, holder: Holder, { paced, job }: ShownRun, rerun: StageListener["rerun"]): Stage {
    const stage = new Stage();
    const close = (): void => {
      if (holder.stage === stage) void this.remove();
    };
    return Object.assign(stage, { paced, job, listener: { close, rerun }, language: languageOf(controls) });
  }

  /** Removes the page's stage at once. Resolves when its holder has rendered without it. */
  async remove(): Promise<void> {
    const holder = this.#shown?.holder;
    this.#shown?.watching.abort();
    this.#shown = undefined;
    if (holder) holder.stage = undefined;
    await holder?.updateComplete;
  }
}

/**
 * Uncovers the lab when the reader scrolls away from the block, and covers it again when the reader comes back.
 * The block consists of `code` and, below that, `controls`.
 */
function followReading(controls: Controls, code: Element, lab: Holder, stage: Stage, signal: AbortSignal): void {
  // The reader has left the block once its bottom is above this distance from the top of the window.
  const leftAtPx = Math.min(READING_LINE * innerHeight, controls.getBoundingClientRect().bottom - SCROLL_PX_MIN);
  /** Whether the last scroll event found the reader away from the block, and so uncovered the lab. */
  let isAway = false;
  const follow = (): void => {
    const { top, bottom } = controls.getBoundingClientRect();
    // If the stage is gone although this listener has not removed it, a link in the text has made the lab show its
    // own content. The stage must then not cover the lab again.
    if (!isAway && lab.stage !== stage) return;

    const hasScrolledPast = bottom < leftAtPx;
    const codeTop = top - code.clientHeight;
    const isBelowWindow = codeTop > innerHeight;
    isAway = hasScrolledPast || isBelowWindow;
    lab.stage = isAway || stage.paced.cluster.run.isClosed ? undefined : stage;
  };
  addEventListener("scroll", follow, { signal, capture: true, passive: true });
}
