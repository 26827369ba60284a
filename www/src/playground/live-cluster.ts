// The cluster view of a run in which the reader can act.

import { nothing, render, type TemplateResult } from "lit";

import type { ControlsView, LessonInfo } from "../engine/index.js";
import { DEFAULT_SPACE } from "../lab/room.js";
import { SceneFitter, type FittedScene } from "../lab/scene-fitter.js";
import type { Language } from "../messages/language.js";
import type { LiveRun } from "../run/live-run.js";
import { clusterView, type Picture } from "../views/cluster/cluster-view.js";
import { opensMenu } from "../views/playground-commands.js";
import { clientControls } from "./menus.js";

export type ClientBody = NonNullable<Picture["live"]>["clientBody"];

/** Draws the cluster with its menus. Without `controls`, the clients have no buttons. */
export function liveCluster(
  fitted: FittedScene,
  lesson: LessonInfo,
  controls: ControlsView | undefined,
  language: Language,
  clientBody?: ClientBody,
): TemplateResult {
  const live: Picture["live"] = {
    openMenu: (card) => opensMenu({ menu: "card", card }),
    clientControls: (client) => (controls ? clientControls(client, controls, language) : nothing),
    clientBody,
  };
  return clusterView({ ...fitted, live }, lesson, language);
}

/**
 * Renders a run once, off the page. Most of a first render is compiling the templates and the engine's functions, and
 * this does that in a task of its own.
 */
export function renderTrial(run: LiveRun, language: Language): void {
  const fitted = new SceneFitter({ isLive: true }).fit(run, DEFAULT_SPACE, { topics: [] });
  render(liveCluster(fitted, run.state.lesson, run.controls, language), new DocumentFragment());
}
