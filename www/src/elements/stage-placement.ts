// Places the "stage", which is the picture of the cluster on which a code block runs. A page has one stage at a time.
// It is below the block that ran last, or in a page with two columns it covers the lab beside that block.

import type { ReactiveElement } from "lit";

import type { Block } from "../chapter/blocks.js";
import type { Knobs } from "../lab/storyboards.js";
import { languageOf } from "../messages/language.js";
import { labOf } from "./block-lab.js";
import { labBeside } from "./find-lab.js";
import { preOf } from "./page-chapter.js";
import type { ShownRun } from "./page-runner.js";
import { reveal } from "./reveal.js";
import { Stage } from "./stage.js";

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

export class StagePlacement {
  /** The block whose stage is shown, and the element that renders it. `watching` ends the scroll listener. */
  #shown: { controls: Controls; holder: Holder; watching: AbortController } | undefined;

  /** Whether the stage is visible, and belongs to the block with these controls. */
  isOf(controls: Controls): boolean {
    return this.#shown?.controls === controls && this.#shown.holder.stage !== undefined;
  }

  /** Shows the picture of a block's run. `rerun` is called when the reader changes a knob of a lab's scenario. */
  async show(controls: Controls, block: Block, { paced, job }: ShownRun, rerun: (knobs: Knobs) => void): Promise<void> {
    const lab = labBeside(controls.command);

    // Removing another block's stage may move this block up. Scrolling by the same distance keeps it in its place.
    const { top } = controls.getBoundingClientRect();
    if (!this.isOf(controls)) await this.remove();
    scrollBy({ top: controls.getBoundingClientRect().top - top, behavior: "instant" });

    // This block's own earlier stage is removed without waiting, since the new one replaces it in the same render.
    void this.remove();
    // The playground beside the block shows this cluster already.
    if (paced.cluster.kind === "shown" && lab && lab === labOf(block)) return;

    const holder = lab ?? controls;
    const close = (): void => {
      if (holder.stage === stage) void this.remove();
    };
    const listener = { close, rerun: block.client ? rerun : undefined };
    const stage = Object.assign(new Stage(), { paced, job, listener, language: languageOf(controls) });
    stage.toggleAttribute("covers", lab !== undefined);
    holder.stage = stage;

    const watching = new AbortController();
    this.#shown = { controls, holder, watching };
    if (lab) {
      void reveal(lab, "instant").then(() => followReading(controls, preOf(block), lab, stage, watching.signal));
    }
  }

  async remove(): Promise<void> {
    const holder = this.#shown?.holder;
    this.#shown?.watching.abort();
    this.#shown = undefined;
    if (holder) holder.stage = undefined;
    await holder?.updateComplete;
  }
}

/** Uncovers the lab when the reader scrolls away from the block, and covers it again when the reader comes back. */
function followReading(controls: Controls, code: Element, lab: Holder, stage: Stage, signal: AbortSignal): void {
  // The reader has left the block once its bottom is above this distance from the top of the window.
  const line = Math.min(READING_LINE * innerHeight, controls.getBoundingClientRect().bottom - SCROLL_PX_MIN);
  let isAway = false;
  const follow = (): void => {
    const { top, bottom } = controls.getBoundingClientRect();
    // If the stage is gone although the reader has not scrolled away, a link has brought the lesson back. The stage
    // must then not cover the lesson again.
    if (!isAway && lab.stage !== stage) return;

    const hasScrolledPast = bottom < line;
    const isBelowWindow = top - code.clientHeight > innerHeight;
    isAway = hasScrolledPast || isBelowWindow;
    lab.stage = isAway || stage.paced.cluster.run.isClosed ? undefined : stage;
  };
  addEventListener("scroll", follow, { signal, capture: true, passive: true });
}
