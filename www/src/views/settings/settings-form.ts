// A form that changes any setting of a client, a topic or all brokers. The engine validates it; `error` is its message.

import { LitElement, css, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, query, state } from "lit/decorators.js";
import { live } from "lit/directives/live.js";

import { customElement } from "../../dom/custom-element.js";
import { shared } from "../../dom/theme.js";
import type { LessonInfo, Session, SettingKey, SettingKind, Target } from "../../engine/index.js";
import { settingKeys } from "../../engine/vocabulary.js";
import { clientLabels } from "../../messages/client-labels.js";
import { clusterMessages } from "../../messages/cluster.js";
import type { Language } from "../../messages/language.js";
import { settingsMessages } from "../../messages/settings.js";
import { command } from "../commands.js";

/** Something whose settings can be changed. */
interface Choice {
  target: Target;
  label: string;
  /** Selects the keys to complete. */
  kind: SettingKind;
  config: [string, string][];
}

/** Offered where they are not set, since a reader may not know which name to type. */
const COMMON_KEYS: Partial<Record<SettingKind, string[]>> = {
  producer: ["acks", "enable.idempotence", "linger.ms"],
  consumer: ["auto.offset.reset", "enable.auto.commit", "isolation.level"],
  "share-consumer": ["max.poll.records", "share.acquire.mode"],
  topic: ["min.insync.replicas", "retention.ms", "unclean.leader.election.enable"],
};

@customElement("step-settings")
export class StepSettings extends LitElement {
  @property({ attribute: false }) lesson!: LessonInfo;
  /** It knows more of a Java program's settings as the run is computed. */
  @property({ attribute: false, hasChanged: () => true }) session!: Session;
  /** Selected when the form opens. */
  @property({ attribute: false }) target: Target | undefined;
  /** In the playground: the ids of the nodes. A setting then applies from now on. */
  @property({ attribute: false }) liveNodes: number[] | undefined;
  @property() error = "";
  @property() language: Language = "en";
  /** The `idOf` the selected target. */
  @state() private selected = "";
  @state() private key = "";
  @state() private value = "";
  @query("#value") private valueField!: HTMLInputElement;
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
    const before = changed.get("target");
    if (changed.has("target") && this.target && (!before || idOf(before) !== idOf(this.target)))
      this.#select(idOf(this.target));
  }

  /** Drawn clients first. Raw clients have no settings. */
  get #choices(): Choice[] {
    const { clients, topics, brokerConfig } = this.lesson;
    const text = settingsMessages[this.language];
    const labelOf = clientLabels(clients, this.language);
    return [
      ...clients
        .toSorted((a, b) => Number(b.drawn) - Number(a.drawn))
        .flatMap(({ name, kind, config }): Choice[] =>
          kind === "raw" ? [] : [{ target: { kind: "client", name }, label: labelOf(name), kind, config }],
        ),
      ...topics.map(({ name, config }): Choice => ({
        target: { kind: "topic", name },
        label: text.topic(name),
        kind: "topic",
        config,
      })),
      { target: { kind: "brokers" }, label: text.brokers, kind: "broker", config: brokerConfig },
      ...(this.liveNodes ?? []).map((id): Choice => ({
        target: { kind: "node", id },
        label: clusterMessages[this.language].broker(id),
        kind: "broker",
        config: brokerConfig,
      })),
    ];
  }

  #keysOf({ kind }: Choice): SettingKey[] {
    const keys = this.#keys.get(kind) ?? settingKeys(kind);
    this.#keys.set(kind, keys);
    return keys;
  }

  override render(): TemplateResult | typeof nothing {
    const text = settingsMessages[this.language];
    const choices = this.#choices;
    const choice = choices.find(({ target }) => idOf(target) === this.selected) ?? choices[0];
    if (!choice) return nothing;
    const ofCode = choice.target.kind === "client" ? this.session.createdConfig(choice.target.name) : undefined;
    choice.config = ofCode ?? choice.config;
    return html`
      <h3>${text.heading}</h3>
      <form @submit=${(event: SubmitEvent) => this.#submit(event, choice.target)} @keydown=${keepTypedKeys}>
        ${this.#targets(choices, choice)} ${this.#current(choice)} ${this.#common(choice)} ${this.#fields(choice)}
        ${choice.target.kind === "client" ? html`<p>${ofCode && text.replacesCode} ${text.nextStart}</p>` : nothing}
        ${this.error ? html`<p role="alert">${this.error}</p>` : nothing}
        <div class="actions">
          <button class="primary">${this.liveNodes ? text.fromHere : text.rerun}</button>
          ${choice.target.kind === "client" && !this.liveNodes ? html`<button name="from-here">${text.fromHere}</button>` : nothing}
        </div>
      </form>
    `;
  }

  #targets(choices: Choice[], chosen: Choice): TemplateResult {
    const text = settingsMessages[this.language];
    const group = (label: string, ...kinds: Target["kind"][]): TemplateResult | typeof nothing => {
      const options = choices
        .filter(({ target }) => kinds.includes(target.kind))
        .map((one) => html`<option value=${idOf(one.target)} .selected=${one === chosen}>${one.label}</option>`);
      return options.length > 0 ? html`<optgroup label=${label}>${options}</optgroup>` : nothing;
    };
    return html`<label>
      <span>${text.target}</span>
      <select @change=${(event: Event) => this.#select(valueOf(event))}>
        ${group(text.clients, "client")} ${group(text.topics, "topic")} ${group(text.cluster, "brokers", "node")}
      </select>
    </label>`;
  }

  #current({ config }: Choice): TemplateResult {
    const text = settingsMessages[this.language];
    if (config.length === 0) return html`<p>${text.allDefaults}</p>`;
    return html`<ul aria-label=${text.current}>
      ${config.map(
        ([key, value]) =>
          html`<li>
            <button type="button" @click=${() => this.#edit(key, value, true)}>${key}=<b>${value}</b></button>
          </li>`,
      )}
    </ul>`;
  }

  #common({ kind, config }: Choice): TemplateResult | typeof nothing {
    const unset = COMMON_KEYS[kind]?.filter((common) => !config.some(([key]) => key === common)) ?? [];
    if (unset.length === 0) return nothing;
    return html`<ul class="common" aria-label=${settingsMessages[this.language].common}>
      ${unset.map((key) => html`<li><button type="button" @click=${() => this.#edit(key, "", false)}>+ ${key}</button></li>`)}
    </ul>`;
  }

  #fields(choice: Choice): TemplateResult {
    const text = settingsMessages[this.language];
    const keys = this.#keysOf(choice);
    const known = keys.find(({ key }) => key === this.key.trim());
    const defaultOf = (key: SettingKey): string => (key.default ? text.defaultValue(key.default) : text.noDefault);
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
        ${keys.map((one) => html`<option value=${one.key}>${one.key} · ${defaultOf(one)}</option>`)}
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
    const [key = "", ...value] = valueOf(event).split("=");
    if (value.length > 0) this.#edit(key.trim(), value.join("=").trim(), false);
    else this.key = key;
  }

  #edit(key: string, value: string, selectValue: boolean): void {
    this.key = key;
    this.value = value;
    this.requestUpdate();
    void this.updateComplete.then(() => {
      this.valueField.focus();
      this.valueField.setSelectionRange(selectValue ? 0 : value.length, value.length);
    });
  }

  #submit(event: SubmitEvent, target: Target): void {
    event.preventDefault();
    const key = this.key.trim();
    const value = this.value.trim();
    if (this.liveNodes) command(this, { do: "apply", action: { kind: "configure", target, key, value } });
    else if (target.kind === "client" && event.submitter?.matches("[name=from-here]"))
      command(this, { do: "apply", action: { kind: "reconfigure", client: target.name, key, value } });
    else command(this, { do: "apply", action: { kind: "setting", target, key, value } });
  }
}

function idOf(target: Target): string {
  return target.kind === "brokers" ? target.kind : `${target.kind}:${"id" in target ? target.id : target.name}`;
}

function valueOf({ target }: Event): string {
  return target instanceof HTMLInputElement || target instanceof HTMLSelectElement ? target.value : "";
}

/** Keys typed in the form must not trigger the shortcuts of the lab or the host page. Escape closes the popover. */
function keepTypedKeys(event: KeyboardEvent): void {
  if (event.key !== "Escape" && event.key !== "Tab") event.stopPropagation();
}
