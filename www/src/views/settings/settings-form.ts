// <step-settings>: a form that changes any setting of a client, a topic or the brokers. It sends the change as a
// command. If the engine rejects the setting, the host passes the reason back in `error`.
//
// A target is what a setting belongs to. From the top, the form has a menu of targets, buttons for the selected
// target's settings and for common keys, and the fields for one key and its value.

import { LitElement, css, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, query, state } from "lit/decorators.js";
import { live } from "lit/directives/live.js";

import { customElement } from "../../dom/custom-element.js";
import { shared } from "../../dom/theme.js";
import type { LessonInfo, Session, SettingKey, SettingKind, Target, UserAction } from "../../engine/index.js";
import { settingKeys } from "../../engine/vocabulary.js";
import { clientLabels } from "../../messages/client-labels.js";
import { clusterMessages } from "../../messages/cluster.js";
import type { Language } from "../../messages/language.js";
import { settingsMessages } from "../../messages/settings.js";
import { command } from "../commands.js";

/** An entry in the menu of targets. */
interface Choice {
  target: Target;
  label: string;
  /** Determines which keys the form suggests. */
  kind: SettingKind;
  /** The settings that the target has now. */
  config: [key: string, value: string][];
}

/** Common keys, which get a button even if they are not set, because a reader may not know their names. */
const COMMON_KEYS: Partial<Record<SettingKind, string[]>> = {
  producer: ["acks", "enable.idempotence", "linger.ms"],
  consumer: ["auto.offset.reset", "enable.auto.commit", "isolation.level"],
  "share-consumer": ["max.poll.records", "share.acquire.mode"],
  topic: ["min.insync.replicas", "retention.ms", "unclean.leader.election.enable"],
};

@customElement("step-settings")
export class StepSettings extends LitElement {
  @property({ attribute: false }) lesson!: LessonInfo;
  /**
   * A Java program's settings become known only as the run is computed, while the session stays the same object. So
   * setting this property always causes an update.
   */
  @property({ attribute: false, hasChanged: () => true }) session!: Session;
  /** The target that is selected when the form opens. */
  @property({ attribute: false }) target: Target | undefined;
  /**
   * The ids of the nodes, which only the playground sets. The form then also offers single nodes, and a setting applies
   * from the current time on, instead of running the experiment again.
   */
  @property({ attribute: false }) liveNodes: number[] | undefined;
  @property() error = "";
  @property() language: Language = "en";
  /** The id of the selected target, as `idOf` gives it. */
  @state() private selected = "";
  @state() private key = "";
  @state() private value = "";
  @query("#value") private valueField!: HTMLInputElement;
  /** The keys that the engine knows for each kind of target, once they have been read. */
  readonly #keys = new Map<Choice["kind"], SettingKey[]>();

  static override styles = [
    shared,
    css`
      :host {
        font-size: 13px;
      }
      h3 {
        margin: 0;
        padding-inline-end: 32px;
        font: 600 14px/1.5 var(--_sans);
        color: var(--_ink);
      }
      form {
        display: grid;
        gap: 8px;
        grid-template-columns: minmax(0, 1fr);
        margin-top: 8px;
      }
      label {
        display: grid;
        gap: 2px;
        grid-template-columns: minmax(0, 1fr);
      }
      label span,
      p {
        margin: 0;
        font-size: 12px;
        color: var(--_soft);
        overflow-wrap: anywhere;
      }
      input,
      select {
        min-height: 30px;
        padding: 3px 6px;
        border: 1px solid var(--_lane);
        border-radius: 6px;
        background: var(--_bg);
      }
      input {
        font-family: var(--_mono);
      }
      .fields {
        display: grid;
        gap: 6px;
        grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
      }
      ul,
      .actions {
        display: flex;
        flex-wrap: wrap;
        gap: 4px 6px;
        margin: 0;
        padding: 0;
        list-style: none;
      }
      li button {
        min-height: 24px;
        padding: 1px 6px;
        background: var(--_panel);
        font: 11.5px/1.5 var(--_mono);
        text-align: start;
        white-space: normal;
        overflow-wrap: anywhere;
      }
      .common button {
        border-style: dashed;
        background: none;
      }
      [role="alert"] {
        font-size: 13px;
        color: var(--_lost);
      }
    `,
  ];

  protected override willUpdate(changed: PropertyValues<this>): void {
    const { target } = this;
    if (!changed.has("target") || !target) return;

    // The host may pass an equal target in a new object. That must not clear what the reader has typed.
    const before = changed.get("target");
    if (!before || idOf(before) !== idOf(target)) this.#select(idOf(target));
  }

  /** The clients, with those in the picture first, and then the topics and the brokers. */
  get #choices(): Choice[] {
    const { clients, topics, brokerConfig } = this.lesson;
    const text = settingsMessages[this.language];
    const labelOf = clientLabels(clients, this.language);
    const choices: Choice[] = [];

    const drawnFirst = [...clients.filter(({ drawn }) => drawn), ...clients.filter(({ drawn }) => !drawn)];
    for (const { name, kind, config } of drawnFirst) {
      // A raw client has no settings.
      if (kind !== "raw") choices.push({ target: { kind: "client", name }, label: labelOf(name), kind, config });
    }
    for (const { name, config } of topics) {
      choices.push({ target: { kind: "topic", name }, label: text.topic(name), kind: "topic", config });
    }

    choices.push({ target: { kind: "brokers" }, label: text.brokers, kind: "broker", config: brokerConfig });
    for (const id of this.liveNodes ?? []) {
      const label = clusterMessages[this.language].broker(id);
      choices.push({ target: { kind: "node", id }, label, kind: "broker", config: brokerConfig });
    }
    return choices;
  }

  #keysOf({ kind }: Choice): SettingKey[] {
    const keys = this.#keys.get(kind) ?? settingKeys(kind);
    this.#keys.set(kind, keys);
    return keys;
  }

  override render(): TemplateResult | typeof nothing {
    const text = settingsMessages[this.language];
    const choices = this.#choices;
    const selected = choices.find(({ target }) => idOf(target) === this.selected) ?? choices[0];
    if (!selected) return nothing;

    // A Java client's settings are those that its code has given it.
    const { target } = selected;
    const isClient = target.kind === "client";
    const configInCode = isClient ? this.session.createdConfig(target.name) : undefined;
    const choice = { ...selected, config: configInCode ?? selected.config };
    const isLive = this.liveNodes !== undefined;

    return html`
      <h3>${text.heading}</h3>
      <form @submit=${(event: SubmitEvent) => this.#submit(event, target)} @keydown=${keepTypedKeys}>
        ${this.#targets(choices, selected)} ${this.#current(choice)} ${this.#common(choice)} ${this.#fields(choice)}
        ${isClient ? html`<p>${configInCode && text.replacesCode} ${text.nextStart}</p>` : nothing}
        ${this.error ? html`<p role="alert">${this.error}</p>` : nothing}
        <div class="actions">
          <button class="primary">${isLive ? text.fromHere : text.rerun}</button>
          ${isClient && !isLive ? html`<button name="from-here">${text.fromHere}</button>` : nothing}
        </div>
      </form>
    `;
  }

  /** Draws the menu of targets. */
  #targets(choices: Choice[], chosen: Choice): TemplateResult {
    const text = settingsMessages[this.language];
    const group = (label: string, ...kinds: Target["kind"][]): TemplateResult | typeof nothing => {
      const options = choices
        .filter(({ target }) => kinds.includes(target.kind))
        .map(
          (choice) =>
            html`<option value=${idOf(choice.target)} .selected=${choice === chosen}>${choice.label}</option>`,
        );
      return options.length > 0 ? html`<optgroup label=${label}>${options}</optgroup>` : nothing;
    };
    return html`<label>
      <span>${text.target}</span>
      <select @change=${(event: Event) => this.#select(valueOf(event))}>
        ${group(text.clients, "client")} ${group(text.topics, "topic")} ${group(text.cluster, "brokers", "node")}
      </select>
    </label>`;
  }

  /** Draws the settings that the target has now. A click on one puts it into the fields. */
  #current({ config }: Choice): TemplateResult {
    const text = settingsMessages[this.language];
    if (config.length === 0) return html`<p>${text.allDefaults}</p>`;
    return html`<ul aria-label=${text.current}>
      ${config.map(
        ([key, value]) =>
          html`<li>
            <button type="button" @click=${() => this.#edit(key, value, "select-value")}>${key}=<b>${value}</b></button>
          </li>`,
      )}
    </ul>`;
  }

  /** Draws a button for each common key that the target has not set. */
  #common({ kind, config }: Choice): TemplateResult | typeof nothing {
    const unset = COMMON_KEYS[kind]?.filter((common) => !config.some(([key]) => key === common)) ?? [];
    if (unset.length === 0) return nothing;

    const items = unset.map(
      (key) =>
        html`<li><button type="button" @click=${() => this.#edit(key, "", "after-value")}>+ ${key}</button></li>`,
    );
    return html`<ul class="common" aria-label=${settingsMessages[this.language].common}>
      ${items}
    </ul>`;
  }

  /** Draws the fields for a key and its value, with their suggestions, and a hint about the typed key. */
  #fields(choice: Choice): TemplateResult {
    const text = settingsMessages[this.language];
    const settings = this.#keysOf(choice);
    const known = settings.find(({ key }) => key === this.key.trim());
    const defaultOf = (setting: SettingKey): string =>
      setting.default ? text.defaultValue(setting.default) : text.noDefault;

    const allowed = known && known.values.length > 0 ? ` · ${text.allowed(known.values)}` : "";
    return html`
      <div class="fields">
        <label>
          <span>${text.key}</span>
          <input
            id="key"
            list="keys"
            required
            pattern=".*\\S.*"
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            aria-describedby="hint"
            .value=${live(this.key)}
            @input=${this.#onKeyInput}
          />
        </label>
        <label>
          <span>${text.value}</span>
          <input
            id="value"
            list="values"
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            aria-describedby="hint"
            .value=${live(this.value)}
            @input=${(event: Event) => (this.value = valueOf(event))}
          />
        </label>
      </div>
      <datalist id="keys">
        ${settings.map((setting) => html`<option value=${setting.key}>${setting.key} · ${defaultOf(setting)}</option>`)}
      </datalist>
      <datalist id="values">${known?.values.map((value) => html`<option value=${value}></option>`)}</datalist>
      <p id="hint">${known ? defaultOf(known) + allowed : text.keyHint}</p>
    `;
  }

  #select(id: string): void {
    this.selected = id;
    this.key = "";
    this.value = "";
  }

  /** Typing or pasting `=` continues in the value field. */
  #onKeyInput(event: Event): void {
    const [key = "", ...valueParts] = valueOf(event).split("=");
    if (valueParts.length > 0) this.#edit(key.trim(), valueParts.join("=").trim(), "after-value");
    else this.key = key;
  }

  /**
   * Fills both fields, and moves the focus to the value. `cursor` says whether the value is selected, or typing
   * continues it.
   */
  #edit(key: string, value: string, cursor: "select-value" | "after-value"): void {
    this.key = key;
    this.value = value;
    // An update is needed even if neither property has changed, because the key field may still hold a typed "=".
    this.requestUpdate();
    void this.updateComplete.then(() => {
      this.valueField.focus();
      this.valueField.setSelectionRange(cursor === "select-value" ? 0 : value.length, value.length);
    });
  }

  #submit(event: SubmitEvent, target: Target): void {
    event.preventDefault();
    const key = this.key.trim();
    const value = this.value.trim();
    const isFromHere = event.submitter?.matches("[name=from-here]");

    // In the playground, a setting applies from now on. In a lesson it applies from the start of the run, unless the
    // reader has chosen to reconfigure a client from the current position.
    let action: UserAction;
    if (this.liveNodes) action = { kind: "configure", target, key, value };
    else if (target.kind === "client" && isFromHere) action = { kind: "reconfigure", client: target.name, key, value };
    else action = { kind: "setting", target, key, value };
    command(this, { do: "apply", action });
  }
}

function idOf(target: Target): string {
  if (target.kind === "brokers") return target.kind;
  return `${target.kind}:${"id" in target ? target.id : target.name}`;
}

function valueOf({ target }: Event): string {
  return target instanceof HTMLInputElement || target instanceof HTMLSelectElement ? target.value : "";
}

/** Keys typed in the form must not trigger the shortcuts of the lab or the host page. Escape closes the popover. */
function keepTypedKeys(event: KeyboardEvent): void {
  if (event.key !== "Escape" && event.key !== "Tab") event.stopPropagation();
}
