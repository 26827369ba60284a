// Starts the animations in a lab's picture after each render. During a lesson's step, messages travel between cards
// (traffic). Outside steps, records fly to their new places (flights).

import { currentBranch, type RunState } from "../run/run-state.js";
import { Emphasis } from "../views/cluster/emphasis.js";
import { Motion } from "../views/cluster/motion.js";
import type { ShotInterval } from "../views/cluster/step-animation.js";
import { moveTraffic } from "../views/cluster/traffic.js";
import { clearHighlights } from "./names.js";
import type { Player } from "./player.js";

export class PictureMotion {
  readonly #flights = new Motion();
  readonly #emphasis = new Emphasis();
  #traffic: Animation[] = [];
  /** What the previous render has shown. */
  #shown: { state: RunState; shotInterval: ShotInterval | undefined } | undefined;

  update(root: ParentNode, { run, playback }: Player): void {
    const { state } = run;
    const { shotInterval, playing } = playback;
    const before = this.#shown;
    this.#shown = { state, shotInterval };

    const hasMoved = !before || !isSamePlace(before.state, state);
    if (hasMoved) clearHighlights(root);

    if (hasMoved || before.shotInterval !== shotInterval) {
      const isForward = before?.state.lesson === state.lesson && before.state.position.event < state.position.event;
      const animatesFlights = state.step === undefined && isForward;
      this.#flights.update(root, { animates: animatesFlights });

      const hasAnimationJustEnded = !hasMoved && before.shotInterval !== undefined;
      const emphasizesChanges = shotInterval !== undefined || hasAnimationJustEnded;
      this.#emphasis.update(root, emphasizesChanges);

      for (const animation of this.#traffic) animation.cancel();
      this.#traffic = shotInterval ? moveTraffic(root, shotInterval) : [];
    }

    // While playback is paused, the messages stop where they are.
    for (const animation of this.#traffic) animation.playbackRate = playing ? 1 : 0;
  }
}

/** Whether two states are at the same position of the same branch. Either may come from a storyboard or the engine. */
export function isSamePlace(a: RunState, b: RunState): boolean {
  const branch = ({ branches }: RunState): number | undefined => currentBranch(branches)?.id;
  return branch(a) === branch(b) && a.position.event === b.position.event && a.step === b.step;
}
