// Chooses which picture the live view shows:
// - the "flow", which is a graph of an application's clients and topics;
// - the brokers with their logs;
// - the brokers, limited to what concerns one selected node of the flow.

import { html, nothing, type TemplateResult } from "lit";

import { shortText } from "../dom/short-name.js";
import type { Flow, Scene } from "../engine/index.js";
import { tabs } from "../lab/controls.js";
import { applicationMessages } from "../messages/application.js";
import type { Language } from "../messages/language.js";
import type { ShownPart } from "../playground/viewer.js";
import type { LiveRun } from "../run/live-run.js";
import type { OpenRun, RunState } from "../run/run-state.js";
import "../views/flow/flow-view.js";
import { partOf, type NodeId } from "../views/flow/graph.js";
import { requests, type PictureName } from "../views/playground-commands.js";

/** With one topic and no more groups than this, the flow would show nothing that the brokers' picture does not. */
const SIMPLE_GROUPS_MAX = 2;
/** How far the brokers' picture may overflow and still count as fitting. This allows its legend to be out of view. */
const OVERFLOW_PX_MAX = 30;
const TAB_CHARACTERS_MAX = 44;

export class Pictures {
  /**
   * The chosen picture. It is undefined until the reader chooses one, or the flow is opened for lack of room. Until
   * then the brokers are shown.
   */
  shown: PictureName | undefined;
  /** Whether the tabs for the pictures are shown. */
  #isOffered = false;
  #cachedFlow: { state: RunState; flow: Flow } | undefined;

  get selected(): NodeId | undefined {
    return typeof this.shown === "object" ? this.shown : undefined;
  }

  #flowOf({ session, state }: OpenRun): Flow {
    if (this.#cachedFlow?.state !== state) this.#cachedFlow = { state, flow: session.flow() };
    return this.#cachedFlow.flow;
  }

  part(run: OpenRun): ShownPart {
    if (!this.selected) return { topics: [] };
    const { scope, cards } = partOf(this.#flowOf(run), this.selected);
    return { topics: scope.topics, cards, scope };
  }

  /** Whether to open the flow, because the brokers' picture that `root` has drawn does not fit. */
  needsFlow(root: ParentNode): boolean {
    if (this.shown !== undefined || !this.#isOffered) return false;
    const cluster = root.querySelector(".cluster");
    if (!cluster) return false;

    // When the logs do not fit, the cluster view draws the partitions as tiles instead.
    const hasNoLogs = cluster.querySelector(".tiles:not(.followers)") !== null;
    return hasNoLogs || cluster.scrollHeight > cluster.clientHeight + OVERFLOW_PX_MAX;
  }

  /** The tabs above the picture. Once they have appeared they stay, so that rewinding does not move the picture. */
  heading({ controls }: LiveRun, { groups }: Scene, language: Language): unknown {
    this.#isOffered ||= controls.topics.length > 1 || groups.length > SIMPLE_GROUPS_MAX;
    if (!this.#isOffered) return nothing;

    const { pictures: views, flow: text } = applicationMessages[language];
    const { selected, shown = "brokers" } = this;
    const labels = {
      flow: text.tab,
      brokers: text.brokers,
      ...(selected && { selected: `${text.kinds[selected.kind]} ${shortText(selected.name, TAB_CHARACTERS_MAX)}` }),
    };

    const choose = (tab: keyof typeof labels): ((event: Event) => void) =>
      requests({ do: "show-picture", picture: tab === "selected" ? shown : tab });
    const current = typeof shown === "object" ? "selected" : shown;
    return html`<div class="pane-heading">
      ${tabs(Object.keys(labels) as (keyof typeof labels)[], current, { views, tabs: labels }, choose, "picture")}
    </div>`;
  }

  /** Draws the flow, or returns undefined if another picture is shown. */
  flow(run: OpenRun, language: Language): TemplateResult | undefined {
    if (this.shown !== "flow") return undefined;
    return html`<step-flow .flow=${this.#flowOf(run)} .language=${language}></step-flow>`;
  }
}
