// The panel beside the cluster. The modules of the larger ones load on first use.

import { html, nothing, type TemplateResult } from "lit";

import { loadChunk } from "../engine/load.js";
import { tabs } from "../lab/controls.js";
import { icon } from "../lab/icons.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { chartsPanel } from "./charts.js";
import { requests, type Panel } from "./commands.js";
import type { LiveRun } from "./live-run.js";

export const PANEL_MODULES: Partial<Record<Panel, () => Promise<unknown>>> = {
  console: () => loadChunk(import("./console.js")),
  editor: () => loadChunk(import("./editor.js")),
  files: () => loadChunk(import("../views/files/files-view.js")),
  sequence: () => loadChunk(import("../views/sequence/sequence-view.js")),
};

export interface Panels {
  /** The tabs, in order. */
  labels: Partial<Record<Panel, string>>;
  /** The panels that depend on the kind of viewer. */
  own: Partial<Record<Panel, () => TemplateResult>>;
}

export function panelPane(
  panel: Panel,
  enlarged: boolean,
  { labels, own }: Panels,
  run: LiveRun,
  language: Language,
): TemplateResult {
  const text = { views: labMessages[language].views, tabs: labels };
  const { enlarge } = playgroundMessages[language];
  // The console stays in the page, so that its history and a half-typed line survive a look at another tab.
  return html`<div class="pane">
    <div class="pane-heading">
      ${tabs(Object.keys(labels) as Panel[], panel, text, (chosen) => requests({ do: "panel", panel: chosen }))}
      <button
        class="expand"
        aria-label=${enlarge}
        title=${enlarge}
        aria-pressed=${enlarged}
        @click=${requests({ do: "enlarge" })}
      >
        ${icon(enlarged ? "collapse" : "expand")}
      </button>
    </div>
    <div class="view" id="view" role="tabpanel" aria-label=${text.tabs[panel]}>
      <step-console
        ?hidden=${panel !== "console"}
        .session=${run.session}
        .position=${run.state.position}
        .readOnly=${!run.canAct}
        .actions=${run.actionCount}
        .suggested=${run.state.lesson.commands}
        .topic=${run.controls.topics[0]?.name ?? ""}
        .language=${language}
      ></step-console>
      ${own[panel]?.() ?? panelBody(panel, run, language)}
    </div>
  </div>`;
}

function panelBody(panel: Panel, run: LiveRun, language: Language): unknown {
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
        .timeline=${state.timeline}
        .position=${state.position}
        .playing=${run.playing}
      ></step-sequence>`;
    default:
      return nothing;
  }
}
