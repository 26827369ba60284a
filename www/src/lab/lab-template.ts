// The layout of an open lab. A pure function, so the book can render the same picture at build time.

import { html, nothing, type TemplateResult } from "lit";

import type { Tab } from "../engine/index.js";
import { clientLabels } from "../messages/client-labels.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { chartView } from "../views/chart/chart-view.js";
import { clusterView, type Picture } from "../views/cluster/cluster-view.js";
import type { Space } from "../views/cluster/layout.js";
import { traffic } from "../views/cluster/traffic.js";
import { raises } from "../views/commands.js";
import { outputView } from "../views/output/output-view.js";
import { beforeAndAfter } from "./branches.js";
import { footer, knobs, tabs, transport } from "./controls.js";
import { counters } from "./counters.js";
import { labFrame } from "./lab-frame.js";
import { narration, stepList } from "./narration.js";
import type { Player } from "./player.js";
import { actionOf } from "./step-action.js";
import { waitText } from "./wait-text.js";

/** What the picture depends on besides the player: the space on the page, and the parts that the host supplies. */
export interface Surroundings {
  language: Language;
  space: Space;
  fullScreen?: boolean;
  /** Whether there is room for a second view beside the cluster. */
  split?: boolean;
  notice?: string;
  /** The progress or failure of the engine's download, while something waits for it. */
  engineStatus?: unknown;
  /** The id of the frame whose details are open. */
  frame?: number;
  /** Whether a record's details are open. They get a pane beside the picture. */
  hasRecordOpen?: boolean;
  popover?: unknown;
  /** What the host page offers at the end of a lesson. */
  next?: unknown;
  /** Replaces the Sequence tab's element in a picture without script. */
  staticSequence?: TemplateResult | undefined;
  laterScenes?: Picture["laterScenes"];
}

export function labTemplate(player: Player, surroundings: Surroundings): TemplateResult {
  const { language, space, fullScreen, split, notice, popover } = surroundings;
  const text = labMessages[language];
  const { state } = player.run;
  const fitted = player.fittedScene(space);
  const { scene, keys } = fitted;

  // In a split lab, the cluster is always in view, so its tab, which is the first, is left out.
  const offered = split ? player.tabs.slice(1) : player.tabs;
  const selected = offered.includes(player.view) ? player.view : (offered[0] ?? "cluster");
  // While the selected view waits for the engine to load, the cluster is drawn in its place.
  const shown = player.canDraw(selected) ? selected : "cluster";
  const isClusterInView = split || shown === "cluster";
  const showsResults = player.isAtEnd || !player.step;
  // A split lab has a view of its own for the cluster. Its tab panel stays empty instead of drawing the cluster again.

  const heading = html`<h2 id="title">${state.lesson.title[language]}</h2>
    ${tabs(offered, selected, text, (tab) => raises({ do: "view", view: tab }))}`;
  const body = html`
    ${knobs(state, language)} ${notice ? html`<p class="notice" role="status">${notice}</p>` : nothing}
    <div class="stage">
      ${split ? html`<div class="view">${view("cluster", player, surroundings)}</div>` : nothing}
      <div class="view" id="view" role="tabpanel" aria-label=${text.tabs[selected]}>
        ${split && shown === "cluster" ? nothing : view(shown, player, surroundings)}
      </div>
      ${traffic(player.playback.shotInterval, state.lesson.cells, keys)} ${surroundings.engineStatus ?? nothing}
      ${surroundings.hasRecordOpen ? html`<div class="pane"></div>` : nothing}
    </div>
    ${beforeAndAfter(state, player.branchBeforeLink, showsResults, language)} ${counters(scene, language)}
    ${narration(player, fitted, language, isClusterInView)} ${transport(player, language, surroundings.next)}
    ${footer(player, language)} ${stepList(state.timeline, language)} ${popover ?? nothing}
  `;

  // Unless a lesson asks for all controls, it hides them until the reader has reached its end or changed something.
  const isPlain = state.step !== undefined && !state.lesson.details.includes("controls") && !player.hasExplored;
  return labFrame(heading, body, language, { fullScreen, isPlain });
}

/** Draws the content of one tab. */
export function view(
  tab: Tab,
  player: Player,
  { language, space, frame, staticSequence, laterScenes }: Surroundings,
): TemplateResult {
  const { session, state } = player.run;
  const { lesson, timeline, position, step } = state;
  const fitted = player.fittedScene(space);

  switch (tab) {
    case "cluster": {
      const action = player.playback.playing ? undefined : actionOf(player.nextStep, lesson, language);
      return clusterView({ ...fitted, action, laterScenes }, lesson, language);
    }
    case "output": {
      // The lines printed after this instant are marked as new: those since the previous step, or in event mode those
      // of the current instant. At the first step, no line is new.
      const previousUs = step === undefined ? position.us - 1 : (timeline.steps[step - 1]?.us ?? Infinity);
      return outputView(
        fitted.scene,
        { sinceUs: previousUs, lines: player.step?.lines },
        labMessages[language],
        clientLabels(lesson.clients, language),
      );
    }
    case "chart":
      return chartView(fitted.scene, lesson, language);
    case "sequence": {
      if (staticSequence) return staticSequence;

      // The diagram names the step's first wait whose length a setting determines.
      const wait = state.shots?.find(({ wait }) => wait?.setting)?.wait;
      return html`<step-sequence
        .language=${language}
        .session=${session}
        .stored=${state.sequence}
        .stepFrame=${player.step?.frame}
        .scene=${state.shots?.at(-1)?.scene}
        .wait=${wait?.setting && `${waitText(wait, lesson, language)} ${wait.setting.join("=")}`}
        .timeline=${timeline}
        .position=${position}
        .traffic=${player.traffic}
        .selected=${frame}
        .playing=${player.playback.playing}
      ></step-sequence>`;
    }
    case "files":
      return html`<step-files
        .language=${language}
        .session=${session}
        .lesson=${lesson}
        .position=${position}
        .earlierEvent=${player.earlierShot?.event}
        .step=${player.step}
      ></step-files>`;
    case "code":
      return html`<step-code
        .language=${language}
        .session=${session}
        .lesson=${lesson}
        .clients=${fitted.scene.clients}
        .position=${position}
        .chosen=${player.shownProgram}
      ></step-code>`;
  }
}
