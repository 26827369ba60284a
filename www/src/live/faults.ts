// The live view's form that injects a fault into real clients' requests, and its list of those faults.
// The host, which is the `steplog lab --listen` process, validates what is entered.

import { html, nothing, type TemplateResult } from "lit";

import type { FaultStatus, FrameView, Scene } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { liveMessages, type LiveMessages } from "../messages/live.js";
import { numberField } from "../playground/forms.js";
import { opensMenu, request, requests, type Menu } from "../views/playground-commands.js";
import type { RecordedRun } from "./recorded-run.js";

/** The APIs and errors that the form suggests. Any other name can be typed. */
const APIS = [
  "Produce",
  "Fetch",
  "OffsetCommit",
  "Metadata",
  "Heartbeat",
  "JoinGroup",
  "ConsumerGroupHeartbeat",
  "EndTxn",
  "ShareFetch",
  "ShareAcknowledge",
];
const ERRORS = [
  "NOT_LEADER_OR_FOLLOWER",
  "NOT_ENOUGH_REPLICAS",
  "REQUEST_TIMED_OUT",
  "NOT_COORDINATOR",
  "REBALANCE_IN_PROGRESS",
];
const HOLD_MS = 5000;
const NUMBER_MAX = 1_000_000;

/** Shows the fields of the chosen kind. A disabled fieldset is neither validated nor submitted. */
function chooseKind({ currentTarget }: Event): void {
  const { form, value } = currentTarget as HTMLSelectElement;
  for (const fields of form?.querySelectorAll("fieldset") ?? []) fields.disabled = fields.dataset["kind"] !== value;
}

function submit(event: SubmitEvent): void {
  event.preventDefault();

  const form = event.currentTarget as HTMLFormElement;
  const fault: Record<string, string> = {};
  for (const [key, typed] of [...new FormData(form)] as [string, string][]) {
    // A client id or a group id may have spaces at its ends.
    const value = ["clientId", "group"].includes(key) ? typed : typed.trim();
    if (value !== "") fault[key] = value;
  }
  request(form, { do: "inject", fault });
}

export function faultForm(
  { api = "Produce", clientId = "" }: Extract<Menu, { menu: "fault" }>,
  { controls }: RecordedRun,
  { clients, groups }: Scene,
  { faults: text }: LiveMessages,
): TemplateResult {
  const field = (
    name: keyof typeof text.fields,
    suggestions: unknown[],
    { value = "", placeholder = text.any } = {},
  ): TemplateResult =>
    html`<label>
        <span>${text.fields[name]}</span>
        <input
          name=${name}
          list="fault-${name}"
          value=${value}
          placeholder=${placeholder}
          ?required=${name === "error"}
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
        />
      </label>
      <datalist id="fault-${name}">
        ${[...new Set(suggestions)].map((suggestion) => html`<option value=${suggestion}></option>`)}
      </datalist>`;

  const kinds = Object.entries(text.kinds);
  const clientIds = clients.flatMap(({ real }) => real?.clientId ?? []);
  const topics = controls.topics.map(({ name }) => name);
  const groupIds = groups.map(({ id }) => id);
  const brokers = controls.nodes.map(({ id }) => id);

  return html`<form class="fields" @submit=${submit}>
    <h3>${text.heading}</h3>
    <label class="wide">
      <span>${text.fields.kind}</span>
      <select name="kind" data-focus @change=${chooseKind}>
        ${kinds.map(([kind, { label }]) => html`<option value=${kind}>${label} (${kind})</option>`)}
      </select>
    </label>
    ${kinds.map(
      ([kind, { hint }], index) =>
        html`<fieldset class="wide" data-kind=${kind} ?disabled=${index > 0}>
          <span class="note">${hint}</span>
          ${kind === "hold" ? numberField(text.fields.ms, "ms", HOLD_MS, 1, NUMBER_MAX) : nothing}
          ${kind === "error" ? field("error", ERRORS, { placeholder: "" }) : nothing}
        </fieldset>`,
    )}
    ${field("api", APIS, { value: api })} ${field("clientId", clientIds, { value: clientId })}
    <details class="wide">
      <summary>${text.more}</summary>
      <div class="fields">
        ${field("topic", topics)} ${field("partition", [])} ${field("group", groupIds)} ${field("broker", brokers)}
        ${field("skip", [], { placeholder: "0" })} ${field("times", ["Infinity"], { placeholder: "1" })}
      </div>
    </details>
    <button class="primary">${text.inject}</button>
  </form>`;
}

export function faultsPanel(
  { recording: { faults }, hasHost }: RecordedRun,
  { faults: text }: LiveMessages,
): TemplateResult {
  const row = ({ id, text: definition, hits, active }: FaultStatus): TemplateResult =>
    html`<li class="fault">
      <code>${definition}</code>
      <span class="note">${text.hits(hits)} · ${active ? text.active : text.inactive}</span>
      ${active && hasHost ? html`<button class="link" @click=${requests({ do: "cancel-fault", id })}>${text.cancel}</button>` : nothing}
    </li>`;
  return html`<div class="entries" tabindex="0">
    ${
      faults.length > 0
        ? html`<ol>
            ${faults.toReversed().map(row)}
          </ol>`
        : html`<p class="note none">${text.none}</p>`
    }
  </div>`;
}

export function faultButton({ faults: text }: LiveMessages): TemplateResult {
  return html`<button class="fail" @click=${opensMenu({ menu: "fault" })}>${text.open}</button>`;
}

/** Draws a frame's details. For a real client's frame, they offer to inject a fault into the next such request. */
export function frameDetails(
  frame: FrameView,
  { session, state, canAct }: RecordedRun,
  language: Language,
): TemplateResult {
  const { timeline, position } = state;
  const client = timeline.lanes[frame.kind === "request" ? frame.from : frame.to];
  let menu: Menu | undefined;
  if (canAct && frame.api && client?.real) menu = { menu: "fault", api: frame.api, clientId: client.name };

  return html`<step-frame
    .language=${language}
    .session=${session}
    .timeline=${timeline}
    .frame=${frame}
    .us=${position.us}
  >
    <div slot="faults">
      ${menu ? html`<button @click=${requests({ do: "menu", menu })}>${liveMessages[language].faults.next}</button>` : nothing}
    </div>
  </step-frame>`;
}
