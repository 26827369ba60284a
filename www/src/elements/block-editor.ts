// <step-block-editor>: takes the place of a host's code block while the reader edits it. It loads on first use.

import { java } from "@codemirror/legacy-modes/mode/clike";
import { shell } from "@codemirror/legacy-modes/mode/shell";
import type { Diagnostic } from "@codemirror/lint";
import { LitElement, css, html, type PropertyValues, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { customElement } from "../dom/custom-element.js";
import { shared } from "../dom/theme.js";
import type { JavaCheck } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { proseMessages } from "../messages/prose.js";
import { CodeEditor } from "../playground/code-editor.js";

@customElement("step-block-editor")
export class BlockEditor extends LitElement {
  @property({ attribute: false }) text = "";
  @property({ attribute: false }) isJava = false;
  /** The result of the last compilation. */
  @property({ attribute: false }) check: JavaCheck | undefined;
  @property({ attribute: false }) listener!: { run(): void; changed(text: string): void };
  @property() language: Language = "en";
  #editor: CodeEditor | undefined;

  static override styles = [
    shared,
    css`
      :host {
        margin-bottom: 6px;
        border: 1px solid var(--_lane);
        border-radius: 6px;
        background: var(--_bg);
      }
      :host(:focus-within) {
        border-color: var(--_accent);
      }
      .cm-scroller {
        max-height: 60svh;
        border-radius: 6px;
        font-size: 13px;
      }
    `,
  ];

  override connectedCallback(): void {
    super.connectedCallback();
    this.requestUpdate();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#editor?.destroy();
    this.#editor = undefined;
  }

  override focus(): void {
    void this.updateComplete.then(() => this.#editor?.goTo(this.#diagnostics()[0]?.from ?? 0));
  }

  /** The errors of the last compilation, unless the text has been edited since. */
  #diagnostics(): Diagnostic[] {
    const editor = this.#editor;
    const { check, language } = this;
    if (!editor || check?.sources[0]?.text !== editor.text) return [];
    return check.errors.map((error) => editor.diagnosticAt(error, error.message[language]));
  }

  override render(): TemplateResult {
    return html`<div></div>`;
  }

  protected override updated(changed: PropertyValues): void {
    const root = this.shadowRoot;
    const parent = this.shadowRoot?.querySelector("div");
    if (!root || !parent || !this.isConnected) return;

    const editor = (this.#editor ??= this.#createEditor(root, parent));

    editor.text = this.text;
    if (!changed.has("check")) return;
    editor.mark(this.#diagnostics());
    if (this.#diagnostics().length > 0) this.focus();
  }

  #createEditor(root: ShadowRoot, parent: Element): CodeEditor {
    const editor: CodeEditor = new CodeEditor({
      root,
      parent,
      text: this.text,
      label: proseMessages[this.language].edit,
      syntax: this.isJava ? java : shell,
      check: () => this.#diagnostics(),
      run: () => this.listener.run(),
      changed: () => {
        if (editor.text !== this.text) this.listener.changed(editor.text);
      },
    });
    return editor;
  }
}
