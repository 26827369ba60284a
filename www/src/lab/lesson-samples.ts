// Samples of what a lesson shows over all its steps: each caption, and the pictures with the tallest cards.
// room.ts renders them invisibly and measures them, so that it can reserve enough space and nothing moves between
// steps.

import { html, type TemplateResult } from "lit";

import type { Shot } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { clusterView } from "../views/cluster/cluster-view.js";
import { partitionNames } from "../views/cluster/labels.js";
import type { Space } from "../views/cluster/layout.js";
import { beforeAndAfter } from "./branches.js";
import { counters } from "./counters.js";
import { captionSample } from "./narration.js";
import type { Player } from "./player.js";
import { tallest } from "./tallest.js";

export interface Samples {
  /** Cache keys: the samples have to be measured again when one of these values changes. */
  inputs: unknown[];
  /** One more cache key, for the pictures only. It changes with the layout. */
  layout: string;
  /** The pictures of the cluster in which some card is at its tallest. */
  pictures(): TemplateResult[];
  /** The rows between the picture and the transport, for the opening and for each step. */
  rows(): TemplateResult[];
}

/**
 * Whether a shot differs from the previous one. A step begins with the last scene of the step before, unless it draws
 * other topics.
 */
function isNew({ event, scene }: Shot, index: number, all: Shot[]): boolean {
  const before = all[index - 1];
  return event !== before?.event || partitionNames(scene.partitions) !== partitionNames(before.scene.partitions);
}

/** The index that stands for the lesson's opening, before its first step. */
const OPENING = -1;

/** The samples of the player's lesson, or undefined unless the reader is at a step. */
export function samplesOf(player: Player, space: Space, language: Language): Samples | undefined {
  const { state } = player.run;
  const { storyboard, timeline } = state;
  if (!storyboard) return undefined;

  const pictures = (): TemplateResult[] => {
    const shots = storyboard.flatMap(({ shots }) => shots).filter(isNew);
    const views = shots.map((shot) =>
      clusterView({ ...player.fittedScene(space, shot), program: [], isSample: true }, state.lesson, language),
    );
    return tallest(views);
  };

  const rowsAt = (step: number): TemplateResult[] => {
    // The opening shows the counters of the first step.
    const scene = storyboard[Math.max(0, step)]?.shots.at(-1)?.scene;
    if (!scene) return [];

    const isLast = step === storyboard.length - 1;
    const comparison = beforeAndAfter(state, player.branchBeforeLink, isLast, language);
    const caption = captionSample(player, timeline.steps[step], scene, language);
    return [html`${comparison}${counters(scene, language)}${caption}`];
  };

  // Three fields are left out of the cache key, by setting them to 0. `cards` follows from the storyboard, which is a
  // key already, and no measured part depends on `height` or `spare`.
  const layoutKey = JSON.stringify({ ...player.fittedScene(space).layout, cards: 0, height: 0, spare: 0 });

  return {
    inputs: [storyboard, language, state.branches.length],
    layout: layoutKey,
    pictures,
    rows: () => [OPENING, ...storyboard.keys()].flatMap(rowsAt),
  };
}
