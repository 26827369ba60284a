// The live view's heading, toolbar, banners and clock.

import { html, nothing, type TemplateResult } from "lit";

import { elapsed } from "../basics/format.js";
import { messageOf } from "../messages/error-message.js";
import type { Language } from "../messages/language.js";
import { liveMessages, type LiveMessages } from "../messages/live.js";
import { clusterControls, timeControls } from "../playground/bars.js";
import { item, itemList } from "../playground/menus.js";
import { raises } from "../views/commands.js";
import { opensMenu, requests } from "../views/playground-commands.js";
import { faultButton } from "./faults.js";
import type { RecordedRun } from "./recorded-run.js";

const TONES = { live: "good", "catching-up": "accent", past: "warn", ended: "bad", report: "plain" };

export function heading({ status, recording, state }: RecordedRun, language: Language): TemplateResult {
  const text = liveMessages[language];
  const { us } = state.position;
  return html`<h2 id="title">${text.title[status === "report" ? "report" : "live"]}</h2>
    ${status === "report" ? nothing : html`<code class="addresses" title="bootstrap.servers">${recording.addresses.join()}</code>`}
    ${status === "catching-up" ? html`<progress aria-labelledby="status" max=${recording.endUs} value=${us}></progress>` : nothing}
    <span id="status" class="host-status pill ${TONES[status]}" data-status=${status}
      >${text.status[status](elapsed(Math.max(0, recording.endUs - us)))}</span
    >`;
}

export function toolbar(run: RecordedRun, shownTopic: string, language: Language): TemplateResult {
  const text = liveMessages[language];
  return html`<div class="toolbar">
    ${run.canAct ? faultButton(text) : nothing} ${clusterControls(run, shownTopic, language)}
    ${
      run.status === "report"
        ? html`<span class="note">${text.report.hasValues}</span>`
        : html`<span class="others"><button @click=${opensMenu({ menu: "report" })}>${text.report.open}</button></span>`
    }
  </div>`;
}

/** Draws the banner that explains why the picture does not change: an error, or that no client has connected. */
export function banner({ hostError, recording, status, state, controls }: RecordedRun, language: Language): unknown {
  const text = liveMessages[language];
  const problem = recording.stopped ?? hostError;
  if (problem)
    return html`<p class="banner caution" role="alert">
      ${messageOf(problem, language)} ${status === "report" ? nothing : text.stillViewable}
    </p>`;

  if (status !== "live" || state.timeline.lanes.some(({ real }) => real)) return nothing;
  const [address] = recording.addresses;
  return html`<div class="banner" role="status">
    <p><b>${text.noClient}</b> ${text.connect} <code>bootstrap.servers=${address}</code></p>
    <p>${text.tryCommand} <code>echo hello | kcat -P -b ${address} -t ${controls.topics[0]?.name ?? "orders"}</code></p>
  </div>`;
}

/** The menu that replaces a menu of actions until the reader returns to the present. */
export function pastMenu(text: LiveMessages): TemplateResult {
  return itemList(text.pastMenu.heading, [item(text.backToNow, requests({ do: "follow" }), text.pastMenu.hint)]);
}

export function clockBar(run: RecordedRun, language: Language): TemplateResult {
  const text = liveMessages[language];
  const { findings, endUs } = run.recording;
  const isPast = run.status === "past";
  return html`<div class="transport clock">
    ${timeControls(run, findings, language)}
    ${
      run.canAct
        ? html`<button
            class="skip ${isPast ? "primary" : ""}"
            aria-disabled=${!isPast}
            @click=${requests({ do: "follow" })}
          >
            ${text.backToNow}
          </button>`
        : html`<button class="skip" aria-disabled=${run.isAtEnd} @click=${raises({ do: "seek", us: endUs })}>
            ${text.toEnd}
          </button>`
    }
  </div>`;
}
