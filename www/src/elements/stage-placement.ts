// Places a page's one picture of a block's cluster: below the block that ran last, or over the lab beside it.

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
const SCROLL_PX_MIN = 60;

/** An element that renders the `stage` that it is given. */
interface Holder extends ReactiveElement {
  stage: HTMLElement | undefined;
}

interface Controls extends Holder {
  command: Element;
}

export class StagePlacement {
  #shown: { controls: Controls; holder: Holder; watching: AbortController } | undefined;

  isOf(controls: Controls): boolean {
    return this.#shown?.controls === controls && this.#shown.holder.stage !== undefined;
  }

  /** Shows the picture of a block's run. `rerun` is called when the reader changes a knob of a lab's scenario. */
  async show(controls: Controls, block: Block, { paced, job }: ShownRun, rerun: (knobs: Knobs) => void): Promise<void> {
    const lab = labBeside(controls.command);
    const { top } = controls.getBoundingClientRect();
    if (!this.isOf(controls)) await this.remove();
    // The last picture may have been above this block.
    scrollBy({ top: controls.getBoundingClientRect().top - top, behavior: "instant" });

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
    if (lab) void reveal(lab, "instant").then(() => followReading(controls, preOf(block), lab, stage, watching.signal));
  }

  async remove(): Promise<void> {
    const holder = this.#shown?.holder;
    this.#shown?.watching.abort();
    this.#shown = undefined;
    if (holder) holder.stage = undefined;
    await holder?.updateComplete;
  }
}

/** The lab belongs to the text beside it, so the block's picture covers it only while the reader is at that block. */
function followReading(controls: Controls, code: Element, lab: Holder, stage: Stage, signal: AbortSignal): void {
  const line = Math.min(READING_LINE * innerHeight, controls.getBoundingClientRect().bottom - SCROLL_PX_MIN);
  let isAway = false;
  const follow = (): void => {
    const { top, bottom } = controls.getBoundingClientRect();
    // A link has brought the lesson back.
    if (!isAway && lab.stage !== stage) return;
    isAway = bottom < line || top - code.clientHeight > innerHeight;
    lab.stage = isAway || stage.paced.cluster.run.isClosed ? undefined : stage;
  };
  addEventListener("scroll", follow, { signal, capture: true, passive: true });
}
