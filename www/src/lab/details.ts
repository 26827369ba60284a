// What the popover shows about a record, a frame or the run. This module and the views that it shows load on first use.
// The code that opens Share loads <step-share> itself.

import { html, type TemplateResult } from "lit";

import type { TextFile } from "../chapter/listing-files.js";
import type { FilePart, Scene, Why } from "../engine/index.js";
import { withToolLabels } from "../messages/client-labels.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { recordMessages } from "../messages/record.js";
import { currentBranch, type ShownRun } from "../run/run-state.js";
import "../views/checks/checks-view.js";
import { raises, type Details } from "../views/commands.js";
import "../views/frame/bytes.js";
import "../views/frame/frame-details.js";
import { batchBytes } from "../views/record/batch-bytes.js";
import { recordDetails } from "../views/record/record-details.js";
import "../views/settings/settings-form.js";
import { whyQuery } from "../views/why/why-query.js";
import { history } from "./branches.js";
import { fullSizeLink } from "./controls.js";
import type { Subject } from "./shared-run.js";

export class DetailsView {
  readonly details: Details;
  /** Why Kafka refused the setting that was entered. */
  error = "";
  readonly #run: ShownRun;
  /** The run and its source, for the panels that share it and show its checks. */
  readonly #shared: Subject | undefined;
  /**
   * The chain of causes of the record. It is read only once: a click on a cause moves back in time, where the chain
   * would be shorter.
   */
  #why: Why | undefined;
  /** The experiment's files, for the checks. They are requested at the first render. */
  #files: Promise<TextFile[]> | undefined;
  /** The bytes of the batch that is shown. They are read when the popover opens. */
  readonly #batch: FilePart | undefined;

  constructor(details: Details, run: ShownRun, shared?: Subject) {
    this.details = details;
    this.#run = run;
    this.#shared = shared;
    if (details.show === "batch" && run.session)
      this.#batch = batchBytes(run.session, details.partition, details.batch);
  }

  render(scene: Scene, language: Language): TemplateResult {
    const { details } = this;
    const { session } = this.#run;
    const state = { ...this.#run.state, timeline: withToolLabels(this.#run.state.timeline, scene.clients) };
    const { lesson, timeline, position } = state;

    if (details.show === "history") return history(state, language);
    if (details.show === "share") {
      const actions = currentBranch(state.branches)?.actions ?? [];
      return html`<step-share .subject=${this.#shared} .actions=${actions} .language=${language}></step-share>`;
    }
    // Only the two views above work without the engine.
    if (!session) return html``;

    switch (details.show) {
      case "record":
        this.#why ??= session.why(whyQuery(details.record, scene, details.group));
        return recordDetails(details.record, this.#why, scene, state, language);
      case "frame":
        return html`<step-frame
          .language=${language}
          .session=${session}
          .timeline=${timeline}
          .frame=${details.frame}
          .us=${position.us}
        ></step-frame>`;
      case "batch":
        if (!this.#batch) return html`<p>${recordMessages[language].noBatch}</p>`;
        return html`<step-bytes
          .language=${language}
          .content=${this.#batch}
          .start=${this.#batch.start}
          .heading=${recordMessages[language].batchAt(details.batch.baseOffset, details.partition)}
        ></step-bytes>`;
      case "settings":
        return html`<step-settings
            .language=${language}
            .lesson=${lesson}
            .session=${session}
            .target=${details.target}
            .error=${this.error}
          ></step-settings>
          <p class="more-control">
            <button class="link" @click=${raises({ do: "open-playground" })}>
              ${labMessages[language].takeControl}
            </button>
          </p>`;
      case "checks": {
        const checks = session.checks();
        this.#files ??= this.#shared?.source.files?.();
        return html`<step-checks
          .language=${language}
          .session=${session}
          .checks=${checks}
          .lesson=${lesson}
          .seed=${lesson.seed}
          .files=${this.#files}
          .hash=${session.hash()}
          >${fullSizeLink(lesson, language)}</step-checks
        >`;
      }
    }
  }
}
