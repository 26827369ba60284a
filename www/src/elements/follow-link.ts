// Puts a lab into the state that a <step-link> names. It loads on first use.

import { checkKnobs, checkStepAndView, linkTarget } from "../chapter/links.js";
import { unchangedBranch } from "../lab/branches.js";
import { highlightNamed } from "../lab/names.js";
import type { Player } from "../lab/player.js";
import { type Knobs } from "../lab/storyboards.js";
import { labMessages } from "../messages/lab.js";
import { languageOf } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { parseKnobs } from "../run/attributes.js";
import { currentBranch } from "../run/run-state.js";
import { prefersReducedMotion } from "../views/cluster/motion.js";
import { findLab } from "./find-lab.js";
import { reveal } from "./reveal.js";
import type { StepLab } from "./step-lab.js";
import type { StepLink } from "./step-link.js";

/** The link that each lab is following. A link takes several commands, so the next link waits until it is done. */
const following = new WeakMap<StepLab, Promise<unknown>>();

export function followLink(link: StepLink): Promise<void> {
  const lab = findLab(link, link.for, proseMessages[languageOf(link)]);
  void reveal(lab, prefersReducedMotion() ? "instant" : "smooth");

  const done = Promise.resolve(following.get(lab)).then(() => setState(lab, link));
  const ended = done.catch(() => undefined);
  following.set(lab, ended);
  return done;
}

async function setState(lab: StepLab, link: StepLink): Promise<void> {
  const language = languageOf(link);
  const target = linkTarget((name) => link[name], lab, language);
  const player = target && (await lab.showLesson());
  if (!target || !player) return;

  const { knobs, step, view, names } = target;
  checkKnobs(target, player.run.state.lesson, language);
  await player.playback.stop();
  if (knobs) await setKnobs(lab, player, { ...parseKnobs(lab.knobs, labMessages[language]), ...knobs });
  // Changing a knob replays the step's animation. The names to highlight refer to the step's end, so it goes there.
  if (names.length > 0) await player.showStepResult();
  const { stepCount } = player.run.state.lesson;

  checkStepAndView(target, player.run.state.lesson, language);
  if (step !== undefined) await lab.handle({ do: "step", step: step === "last" ? Math.max(0, stepCount - 1) : step });
  if (step === "last" && stepCount === 0) await lab.handle({ do: "last" });
  if (view) await lab.handle({ do: "view", view });

  lab.requestUpdate();
  // After a render, the lab measures itself and may render again. `updateComplete` is false in that case.
  let isSettled = false;
  while (!isSettled) isSettled = await lab.updateComplete;

  const missing = highlightNamed(lab.renderRoot, names, lab.sceneOf(player), player.run.state.lesson);
  if (missing.length > 0) throw new Error(proseMessages[language].notInPicture(missing));
}

/**
 * Sets the lab's knobs. Those that `named` lacks get their defaults. If the reader has made other changes, the lab
 * first switches to the branch without them.
 */
async function setKnobs(lab: StepLab, player: Player, named: Knobs): Promise<void> {
  const { branches } = player.run.state;
  if (branches.some(({ current, actions }) => current && actions.length > 0))
    await lab.handle({ do: "switch", branch: unchangedBranch(player.run.state) });

  for (const { name, value: chosen, default: defaultValue } of player.run.state.lesson.knobs) {
    const value = named[name] ?? defaultValue;
    if (value === chosen) continue;
    await lab.handle({ do: "apply", action: { kind: "knob", name, value } });
    player.branchBeforeLink = currentBranch(branches)?.id;
  }
}
