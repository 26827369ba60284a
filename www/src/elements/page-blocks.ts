// Gives the Kafka commands and Java listings of a page that has `data-step-commands` their controls.

import { CodeBlock } from "../dom/code-block.js";
import { pageChapter, preOf } from "./page-chapter.js";
import type { StepCommand } from "./step-command.js";

/** VitePress finds a tab's block by its index among its siblings, so the controls go after the whole group. */
const CODE_GROUP = ".vp-code-group";

/** The controls of each block, by its `<pre>`. `frame` is the block's outermost element. */
const controls = new Map<HTMLElement, { command: StepCommand; frame: Element }>();

// Notices when a block is shown or hidden. It acts in the next animation frame, because the browser reports an error
// if the layout changes inside this callback.
const frames = new ResizeObserver(() => requestAnimationFrame(hideInactiveControls));

/** Hides the controls of hidden blocks. Some sites' tabs hide only the block, and would leave its controls visible. */
function hideInactiveControls(): void {
  const all = [...controls.values()];
  const inactive = new Set(all.filter(({ frame }) => getComputedStyle(frame).display === "none"));
  for (const entry of all) entry.command.hidden = inactive.has(entry);
}

/**
 * Gives new blocks their controls, and removes those of blocks that are gone. Call it after each change of the page.
 */
export function addControls(): void {
  for (const [pre, { command, frame }] of controls)
    if (!pre.isConnected || !command.isConnected) {
      command.remove();
      frames.unobserve(frame);
      controls.delete(pre);
    }

  for (const block of pageChapter().blocks) {
    const pre = preOf(block);
    if (controls.has(pre) || pre.closest("step-command")) continue;

    const { frame } = new CodeBlock(pre);
    const command = Object.assign(document.createElement("step-command") as StepCommand, { pre, for: block.lab });
    controls.set(pre, { command, frame });
    (frame.closest(CODE_GROUP) ?? frame).after(command);
    frames.observe(frame);
  }

  hideInactiveControls();
}
