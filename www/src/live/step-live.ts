// <step-live>: the playground's views for a recording of real clients, from a running host or from a report.
//
// - The host is the `steplog lab --listen` process. A report is a single HTML file with a finished recording.
// - The picture is the main view: the brokers, or the flow, which is a graph of clients and topics (pictures.ts). The
//   panel is the tab beside it, such as Sequence or Findings.
// - A still is a picture that is stored in a report. It is shown until the replay is ready.
// - A report that a sweep (a search over faults) has written has a note, with its own findings and history.
//
// The base class, `Viewer`, lays out what `parts` returns, and passes the commands of buttons to `handle`.
// `sceneFitter.closeGap()` undoes the reader's choice to look at the hidden middle of a long log.

import { html, type TemplateResult } from "lit";
import { state } from "lit/decorators.js";
import { keyed } from "lit/directives/keyed.js";

import { customElement } from "../dom/custom-element.js";
import { tokens } from "../dom/theme.js";
import { loadCodecs, loadEngine, type RecordRow, type Scene } from "../engine/index.js";
import { loadChunk } from "../engine/load.js";
import { nextTask } from "../engine/scheduler.js";
import type { Still } from "../engine/still.js";
import { applicationMessages } from "../messages/application.js";
import { messageOf } from "../messages/error-message.js";
import { findingsHeading } from "../messages/findings.js";
import { labMessages } from "../messages/lab.js";
import { languageOf } from "../messages/language.js";
import { liveMessages } from "../messages/live.js";
import { caption } from "../messages/mark-captions.js";
import { playgroundMessages } from "../messages/playground.js";
import { historyPanel } from "../playground/history.js";
import { PANEL_MODULES, type Panels } from "../playground/panels.js";
import type { Content } from "../playground/popovers.js";
import { Viewer, type Parts, type ShownPart } from "../playground/viewer.js";
import { openingUs } from "../report/opening.js";
import { loadShares } from "../views/cluster/load-shares.js";
import type { Command } from "../views/commands.js";
import type { Panel, PictureName, PlaygroundCommand } from "../views/playground-commands.js";
import { StepRecords } from "../views/records/records-view.js";
import { banner, clockBar, heading, pastMenu, toolbar } from "./bars.js";
import { faultForm, faultsPanel, frameDetails } from "./faults.js";
import { findingsPanel } from "./findings.js";
import { Host } from "./host.js";
import { liveStyles } from "./live.css.js";
import { Pictures } from "./pictures.js";
import { realClientBody, realClientMenu } from "./real-client.js";
import { RecordedRun } from "./recorded-run.js";
import { inlinedNote, inlinedRecording, inlinedStill, prepareReport, reportMenu, saveReport } from "./report.js";
import "./still-picture.js";

type Source = "live" | "report";

/** How long after a record's append its producer usually has the response. */
const RESPONSE_US = 10_000;

/** Makes the view the content of the page. */
export function showRecording(source: Source, onShown?: () => void): void {
  const language = languageOf(document.body);
  document.title = `${liveMessages[language].title[source]} · steplog`;
  document.body.append(Object.assign(new StepLive(), { source, language, onShown }));
}

/** Loads the panels' scripts at once, because the host serves them, and the recording stays viewable after its exit. */
function loadViews(): Promise<unknown> {
  const { console, sequence, files } = PANEL_MODULES;
  return Promise.all([console?.(), sequence?.(), files?.(), loadChunk(import("../lab/placement.js"))]);
}

@customElement("step-live")
class StepLive extends Viewer<RecordedRun> {
  source: Source = "live";
  onShown: (() => void) | undefined;
  @state() protected override run: RecordedRun | undefined;
  @state() private failure = "";
  @state() private still: Still | undefined;
  @state() private isSaving = false;
  /** The flow and the records are drawn from the session. */
  protected override readonly rendersFromSession = true;
  readonly #note = inlinedNote();
  readonly #pictures = new Pictures();
  /** One element serves every render, so that it keeps its search while another tab is open. */
  readonly #records = new StepRecords();
  /** Until the reader has chosen a panel, the panel follows the picture. */
  #hasChosenPanel = false;

  static override styles = [tokens, Viewer.styles, liveStyles];

  protected override firstUpdated(): void {
    this.#open().catch((error: unknown) => {
      this.failure = messageOf(error, this.language);
      this.toggleAttribute("failed", true);
    });
  }

  /** Shows a report's stored picture, and waits until it is painted, so that it appears before the engine starts. */
  async #showStill(): Promise<void> {
    const still = inlinedStill();
    if (!still) return;
    await loadShares();
    this.still = still;
    if (!document.hidden) await new Promise(requestAnimationFrame).then(nextTask);
  }

  async #open(): Promise<void> {
    await this.#showStill();
    const host = this.source === "live" ? new Host() : undefined;
    const [bytes, { Session }] = await Promise.all([
      host?.recording(0) ?? inlinedRecording(),
      loadEngine(),
      loadCodecs(),
      loadViews(),
    ]);

    const run = new RecordedRun(Session.ofRecording(bytes), host, {
      moved: (transition) => this.moved(transition),
      progressed: (fraction) => this.showProgress(fraction),
      received: () => this.requestUpdate(),
    });

    if (this.#note) run.recording.findings = this.#note.findings;
    const { findings, endUs } = run.recording;
    await run.seek(host ? 0 : openingUs(endUs, findings, this.#note));
    this.run = run;
    this.panel = host ? "sequence" : "findings";
    this.onShown?.();

    if (!host) return;
    run.follow();
    void run.poll();
    // A failure is ignored here, because saving tries again, and shows the error.
    prepareReport(this.language).then(
      () => this.toggleAttribute("data-works-offline", true),
      () => undefined,
    );
  }

  protected override async handle(command: Command | PlaygroundCommand, run: RecordedRun): Promise<void> {
    switch (command.do) {
      case "inject":
        this.sceneFitter.closeGap();
        await run.act({ inject: command.fault });
        this.#hasChosenPanel = true;
        this.showPanel("faults");
        return this.dialog.close();
      case "cancel-fault":
        this.sceneFitter.closeGap();
        return run.cancelFault(command.id);
      case "save-report":
        this.isSaving = true;
        await saveReport(run, this.language).finally(() => (this.isSaving = false));
        return this.dialog.close();
      case "panel":
        this.#hasChosenPanel = true;
        return super.handle(command, run);
      case "show-topic":
        return this.#showPicture(command.topic ? { kind: "topic", name: command.topic } : "brokers", run);
      case "show-picture":
        return this.#showPicture(command.picture, run);
      case "explain-record":
        return this.#explain(command.row, command.anchor, run);
      default:
        return super.handle(command, run);
    }
  }

  #showPicture(picture: PictureName, run: RecordedRun): void {
    this.#pictures.shown = picture;
    this.sceneFitter.closeGap();
    this.requestUpdate();

    if (!this.#hasChosenPanel) this.panel = this.#defaultPanel(picture, run);
  }

  /** The panel that goes with a picture, until the reader chooses one. */
  #defaultPanel(picture: PictureName, run: RecordedRun): Panel {
    if (picture !== "flow") return "sequence";

    const hasFindings = run.recording.findings.length > 0 || this.#note !== undefined;
    return this.source === "report" && hasFindings ? "findings" : "records";
  }

  /**
   * Opens a record's details. A long run remembers the causes of only its newest records. For an older record, this
   * rewinds to just after its producer's response, and if that does not find the causes, to its append.
   */
  async #explain({ partition, offset, us, view }: RecordRow, anchor: Element, run: RecordedRun): Promise<void> {
    let record = view;
    for (const instant of [us + RESPONSE_US, us]) {
      // A record has an id only while the run remembers its causes.
      const hasCauses = record.record !== undefined;
      if (hasCauses) break;

      await this.moveInTime({ do: "seek", us: instant }, run);
      record = run.session.recordRow(partition.topic, partition.partition, offset)?.view ?? view;
    }
    return super.handle({ do: "open", details: { show: "record", record }, anchor }, run);
  }

  /** Writes the progress directly into the DOM, because a long replay takes many seconds without a render. */
  protected override showProgress(fraction: number | undefined): void {
    super.showProgress(fraction);
    const label = this.renderRoot.querySelector(".replaying");
    const { report: replaying } = liveMessages[this.language].loading;
    if (label) label.textContent = fraction === undefined ? "" : `${replaying} ${Math.floor(100 * fraction)}%`;
  }

  protected override shownPart(run: RecordedRun): ShownPart {
    return this.#pictures.part(run);
  }

  protected override updated(): void {
    super.updated();
    // The picture has its final size once measuring it asks for no further update.
    const isSettled = !this.isUpdatePending && !this.dialog.content;
    if (this.run && isSettled && this.#pictures.needsFlow(this.renderRoot)) this.#showPicture("flow", this.run);
  }

  protected override async moveInTime(command: Command | PlaygroundCommand, run: RecordedRun): Promise<void> {
    if (command.do === "follow") {
      this.dialog.close();
      return run.follow();
    }
    if (command.do === "play-or-pause" && run.isAtEnd) await run.seek(0);
    return super.moveInTime(command, run);
  }

  override render(): TemplateResult {
    const { language, source } = this;
    const text = liveMessages[language];
    if (this.run) return this.renderRun(this.run);

    const picture =
      this.still &&
      html`<step-still-picture .still=${this.still} .language=${language}></step-still-picture>
        <p class="engine-status replaying" aria-hidden="true"></p>`;
    if (!this.failure) return this.renderWaiting(text.loading[source], picture);

    return html`<div class="failure" lang=${language} role="alert">
      <b>${text.failed[source]}</b>
      <pre>${this.failure}</pre>
      <button @click=${() => location.reload()}>${labMessages[language].retry}</button>
    </div>`;
  }

  protected override parts(run: RecordedRun, scene: Scene, { topics }: ShownPart): Parts {
    const { language } = this;
    const text = liveMessages[language];
    const { selected } = this.#pictures;
    const picture = this.#pictures.flow(run, language);
    const hint = picture ? applicationMessages[language].flow.hint : text.hint;

    return {
      heading: heading(run, language),
      bars: html`${toolbar(run, selected?.kind === "topic" ? selected.name : "", language)} ${banner(run, language)}
        <p class="engine-status replaying" aria-hidden="true"></p>`,
      pictureHeading: this.#pictures.heading(run, scene, language),
      picture,
      activity: this.#caption(run) || hint,
      panels: this.#panels(run, scene, topics),
      clock: clockBar(run, language),
      popover: (shown) => this.#popoverContent(shown, run, scene),
      clientBody: (client, cluster) => realClientBody(client, cluster, text),
    };
  }

  /** What happens at the position: the entry of a sweep's history, or else the recent marks. It may be empty. */
  #caption(run: RecordedRun): string {
    const entry = this.#note?.history.findLast(({ us }) => us === run.state.position.us);
    return entry?.text || caption(run.recentMarks, run.state.timeline, this.language);
  }

  #panels(run: RecordedRun, { groups }: Scene, topics: string[]): Panels {
    const { language } = this;
    const text = liveMessages[language];
    const { sequence, console, files, charts, history } = playgroundMessages[language].panels;
    const { findings, faults, faultActions } = run.recording;
    const faultRows = faultActions.map(({ us, text: fault, isCancellation }) => ({
      us,
      label: labMessages[language].choice(isCancellation ? text.faults.cancel : text.faults.inject, fault),
    }));
    // A report without actions needs no Console or History tab, unless one of them is open.
    const hasActions = this.source === "live" || run.journal.length > 0 || ["console", "history"].includes(this.panel);

    return {
      labels: {
        findings: findingsHeading(findings, language),
        faults: text.faults.tab(faults.length),
        records: applicationMessages[language].records.tab,
        sequence,
        files,
        charts,
        ...(hasActions && { console }),
        ...((hasActions || faultRows.length > 0) && { history }),
      },
      // These panels are drawn here. The base class draws the others.
      own: {
        findings: () => findingsPanel(run, this.#note, language),
        faults: () => faultsPanel(run, text),
        records: () => {
          const { session, state, playing } = run;
          return html`${Object.assign(this.#records, { session, position: state.position, playing, topics, groups, language })}`;
        },
        history: () => historyPanel(run, text.historyHint, language, { others: faultRows }),
      },
    };
  }

  /** The content of a popover, or undefined to leave it to the base class. */
  #popoverContent(shown: Content["shown"], run: RecordedRun, scene: Scene): TemplateResult | undefined {
    const text = liveMessages[this.language];
    if ("details" in shown)
      return shown.details.show === "frame" ? frameDetails(shown.details.frame, run, this.language) : undefined;
    if (shown.menu === "fault") return html`${keyed(shown, faultForm(shown, run, scene, text))}`;
    if (shown.menu === "report") return reportMenu(text, { isSaving: this.isSaving });

    const clientName = shown.menu === "card" && "client" in shown.card ? shown.card.client : undefined;
    const client = scene.clients.find(({ name }) => name === clientName);
    const clientMenu = client && realClientMenu(client, text);
    if (clientMenu) return clientMenu;

    // The other menus act on the present, but would be built from the state at the replay's position.
    return run.status === "past" ? pastMenu(text) : undefined;
  }
}
