// The Code tab: one client's program, as Java or as written in the experiment, with the current line marked.

import { LitElement, css, html, nothing, type PropertyValues, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { customElement } from "../../dom/custom-element.js";
import { shared } from "../../dom/theme.js";
import type { ClientView, CodeView, LessonInfo, Position, Session } from "../../engine/index.js";
import { clientLabels, labelWithName } from "../../messages/client-labels.js";
import { codeMessages } from "../../messages/code.js";
import { javaMessages } from "../../messages/java.js";
import type { Language } from "../../messages/language.js";
import { raises } from "../commands.js";
import "../java/process-view.js";
import "./copy-button.js";
import { ListingScroll, listing, listingStyles } from "./listing.js";

type Client = LessonInfo["clients"][number];

@customElement("step-code")
export class StepCode extends LitElement {
  @property({ attribute: false }) session!: Session;
  @property({ attribute: false }) lesson!: LessonInfo;
  @property({ attribute: false }) clients: ClientView[] = [];
  @property() language: Language = "en";
  /** A Java program's threads are read again when the position changes. */
  @property({ attribute: false }) position: Position | undefined;
  /** The name of the client that the reader chose. */
  @property() chosen: string | undefined;
  @state() private prefersJava = true;
  #client: Client | undefined;
  #code: CodeView | undefined;
  readonly #scroll = new ListingScroll();

  static override styles = [
    shared,
    listingStyles,
    css`
      :host {
        display: flex;
        flex-direction: column;
        gap: 6px;
        height: 100%;
      }
      .toolbar {
        display: flex;
        flex-wrap: wrap;
        align-items: center;
        gap: 6px 8px;
        font-size: 13px;
      }
      .client {
        min-width: 0;
        max-width: 100%;
        margin-inline-end: auto;
        font-weight: 600;
      }
      select {
        padding: 3px 4px;
        border: 1px solid var(--_line);
        border-radius: 6px;
        background: var(--_bg);
      }
      .toolbar button {
        min-height: 28px;
        padding: 2px 10px;
      }
      .notation {
        display: flex;
      }
      .notation :first-child {
        border-radius: 6px 0 0 6px;
      }
      .notation :last-child {
        border-radius: 0 6px 6px 0;
      }
      .toolbar [aria-pressed="true"] {
        border-color: var(--_ink);
        background: var(--_ink);
        color: var(--_bg);
      }
      p {
        margin: 0;
        font-size: 12px;
        color: var(--_soft);
      }
      step-java {
        flex: 1;
        --state-height: 72px;
      }
      .settings {
        font: 11.5px/1.5 var(--_mono);
        overflow-wrap: anywhere;
      }
      .settings b {
        color: var(--_ink);
      }
    `,
  ];

  get #candidates(): Client[] {
    return this.lesson.clients.filter(({ drawn, hasProgram }) => drawn && hasProgram);
  }

  protected override willUpdate(changed: PropertyValues): void {
    if (!["session", "lesson", "chosen"].some((name) => changed.has(name))) return;

    const candidates = this.#candidates;
    // Unless the reader has chosen a client, prefer a group member or a transactional client. Their programs are the
    // most instructive, because the order of their calls matters.
    this.#client =
      candidates.find(({ name }) => name === this.chosen) ??
      candidates.find(({ config }) => config.some(([key]) => key === "group.id" || key === "transactional.id")) ??
      candidates[0];
    this.#code = this.#client && this.session.code(this.#client.name);
  }

  protected override updated(): void {
    this.#scroll.follow(this.renderRoot, this.#client?.name ?? "");
  }

  override render(): TemplateResult {
    const text = codeMessages[this.language];
    const client = this.#client;
    const code = this.#code;
    if (!client || !code) return html`<p>${text.empty}</p>`;
    if (client.isJava) return this.#javaProgram(client);

    // The Java listing starts with the client's settings, so they need no line of their own then.
    const listsSettings = this.prefersJava && code.java !== undefined;
    return html`
      <div class="toolbar">${this.#chooser(client)} ${code.java ? this.#javaControls(code.java) : nothing}</div>
      ${listsSettings ? nothing : this.#settings(client)} ${this.#listing(client, code)}
      ${client.kind === "raw" ? html`<p>${text.raw}</p>` : nothing}
    `;
  }

  #settings({ config }: Client): TemplateResult {
    const settings = config.map(([key, value], index) => html`${index > 0 ? " · " : ""}${key}=<b>${value}</b>`);
    return html`<p class="settings">${settings.length > 0 ? settings : codeMessages[this.language].defaults}</p>`;
  }

  #title(name: string): string {
    return labelWithName(name, clientLabels(this.lesson.clients, this.language));
  }

  #chooser(client: Client): TemplateResult {
    const candidates = this.#candidates;
    if (candidates.length === 1) return html`<span class="client">${this.#title(client.name)}</span>`;

    const options = candidates.map(
      ({ name }) => html`<option value=${name} .selected=${name === client.name}>${this.#title(name)}</option>`,
    );
    return html`<select class="client" aria-label=${codeMessages[this.language].client} @change=${this.#choose}>
      ${options}
    </select>`;
  }

  #javaControls(java: NonNullable<CodeView["java"]>): TemplateResult {
    const text = codeMessages[this.language];
    return html`
      <span class="notation" role="group" aria-label=${text.notation}>
        <button aria-pressed=${this.prefersJava} @click=${() => (this.prefersJava = true)}>${text.java}</button>
        <button aria-pressed=${!this.prefersJava} @click=${() => (this.prefersJava = false)}>${text.script}</button>
      </span>
      <step-copy
        .file=${{ name: `${java.className}.java`, text: java.complete }}
        .language=${this.language}
      ></step-copy>
    `;
  }

  #javaProgram(client: Client): TemplateResult {
    const { session, language } = this;
    const files = session.jvmFiles(client.name);
    const copyButtons = files.map(
      (file) =>
        html`<step-copy .file=${file} .language=${language}>${files.length > 1 ? file.name : nothing}</step-copy>`,
    );

    return html`<div class="toolbar">
        ${this.#chooser(client)}
        <button @click=${raises({ do: "open-playground", program: client.name })}>
          ${javaMessages[language].edit}
        </button>
        ${copyButtons}
      </div>
      ${client.config.length > 0 ? this.#settings(client) : nothing}
      <step-java .process=${session.javaProcessWithThreads(client.name)} .language=${language}></step-java>
      <p>${javaMessages[language].interpreter}</p>`;
  }

  #listing(client: Client, code: CodeView): TemplateResult {
    const text = codeMessages[this.language];
    const java = this.prefersJava ? code.java : undefined;
    const { line, blocked } = this.clients.find(({ name }) => name === client.name) ?? {};
    // `line` refers to the experiment's script. `lineOf` maps it to the line of the equivalent Java.
    const current = java && line !== undefined ? java.lineOf[line] : line;

    return listing({
      label: text.listing(this.#title(client.name)),
      lines: java?.lines ?? code.program,
      isJava: java !== undefined,
      current,
      note: (index) => (index === current && blocked ? text.waiting : undefined),
    });
  }

  #choose(event: Event): void {
    if (event.target instanceof HTMLSelectElement) this.chosen = event.target.value;
  }
}
