// The tabbed panel beside the cluster: console, editor, Java, files, sequence, charts and history.
// The code of the larger tabs loads on first use.

import { html, nothing, type TemplateResult } from "lit";
import { guard } from "lit/directives/guard.js";

import {
  type ControlsView,
  type ActionView,
  type LessonInfo,
  loadJava,
  type Scene,
  type Scope,
  type ShownTraffic,
} from "../engine/index.js";
import { loadChunk } from "../engine/load.js";
import { tabs } from "../lab/controls.js";
import { withToolLabels } from "../messages/client-labels.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { LiveRun } from "../run/live-run.js";
import { requests, type Panel } from "../views/playground-commands.js";
import { chartsPanel } from "./charts.js";
import type { PanelSize } from "./panel-size.js";

/** How often the panel is drawn while records arrive too fast to read. */
const BUSY_REFRESH_MS = 1000;

export const PANEL_MODULES: Partial<Record<Panel, () => Promise<unknown>>> = {
  console: () => loadChunk(import("./console.js")),
  // The reader may type a Java client into the file at any time, and the editor needs the compiler to check it.
  editor: () => Promise.all([loadChunk(import("./editor.js")), loadJava()]),
  java: () => Promise.all([loadChunk(import("./java-panel.js")), loadJava()]),
  files: () => loadChunk(import("../views/files/files-view.js")),
  sequence: () => loadChunk(import("../views/sequence/sequence-view.js")),
};

export interface Panels {
  /** The tabs, in order. */
  labels: Partial<Record<Panel, string>>;
  /** Renders the panels that only this kind of viewer has. `panelBody` renders the shared ones. */
  own: Partial<Record<Panel, () => TemplateResult>>;
}

/** Whether a run opens with its console unfolded: it suggests commands, has run some, or has no client to act on. */
export function needsConsole({ commands }: LessonInfo, { clients }: ControlsView, journal: ActionView[] = []): boolean {
  const hasRunCommands = journal.some(({ action }) => action.kind.startsWith("console"));
  return commands.length > 0 || clients.length === 0 || hasRunCommands;
}

function consoleOf(run: LiveRun, language: Language, isHidden: boolean): TemplateResult {
  return html`<step-console
    ?hidden=${isHidden}
    .session=${run.session}
    .position=${run.state.position}
    .readOnly=${!run.canAct}
    .actions=${run.actionCount}
    .suggested=${run.state.lesson.commands}
    .topic=${run.controls.topics[0]?.name ?? ""}
    .language=${language}
  ></step-console>`;
}

interface PaneState {
  panel: Panel;
  size: PanelSize;
  /** What the sequence diagram shows. */
  traffic: ShownTraffic;
  /** Whether the panel changes faster than anyone can read. It is then drawn less often. */
  isBusy: boolean;
  /** What the sequence diagram is limited to. */
  scope: Scope | undefined;
  /** The scene of the cluster view. The sequence diagram names console tools as their cards are named. */
  scene: Scene;
  /** The instant at which the sequence diagram begins. */
  sinceUs?: number;
}

export function panelPane(
  { panel, size, traffic, isBusy, scope, scene }: PaneState,
  { labels, own }: Panels,
  run: LiveRun,
  language: Language,
): TemplateResult {
  const text = { views: labMessages[language].views, tabs: labels };

  // The body is drawn again only when one of these inputs changes.
  const instant = isBusy ? Math.floor(performance.now() / BUSY_REFRESH_MS) : run.state;
  const inputs = [run, run.playing, instant, panel, traffic, JSON.stringify(scope), language];
  const sharedBody =
    size.mode === "folded" ? nothing : guard(inputs, () => panelBody({ panel, traffic, scope, scene }, run, language));

  // The console stays in the page, so that its history and a half-typed line survive a look at another tab.
  return html`${size.separator(language)}
    <div class="pane panel">
      <div class="pane-heading">
        ${tabs(Object.keys(labels) as Panel[], panel, text, (chosen) => requests({ do: "panel", panel: chosen }))}
        ${size.buttons(language)}
      </div>
      <div class="view" id="view" role="tabpanel" aria-label=${text.tabs[panel]}>
        ${consoleOf(run, language, panel !== "console")} ${own[panel]?.() ?? sharedBody}
      </div>
    </div>`;
}

export function panelBody(
  { panel, traffic, scope, scene, sinceUs = 0 }: Omit<PaneState, "size" | "isBusy">,
  run: LiveRun,
  language: Language,
): TemplateResult | undefined {
  const { session, state } = run;
  switch (panel) {
    case "charts":
      return chartsPanel(run, playgroundMessages[language]);
    case "files":
      return html`<step-files
        .language=${language}
        .session=${session}
        .lesson=${state.lesson}
        .position=${state.position}
      ></step-files>`;
    case "sequence":
      return html`<step-sequence
        .language=${language}
        .session=${session}
        .timeline=${withToolLabels(state.timeline, scene.clients)}
        .sinceUs=${sinceUs}
        .position=${state.position}
        .traffic=${traffic}
        .scope=${scope}
        .playing=${run.playing}
      ></step-sequence>`;
    default:
      return undefined;
  }
}
