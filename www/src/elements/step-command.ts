// <step-command>: adds Run to the code block inside it. The controls load once a page has such a block.

import { LitElement, css, html, type TemplateResult } from "lit";
import { property, state } from "lit/decorators.js";

import { ALL_BLOCKS } from "../chapter/attributes.js";
import { CodeBlock } from "../dom/code-block.js";
import { customElement } from "../dom/custom-element.js";
import { tokens } from "../dom/theme.js";
import { loadChunk } from "../engine/load.js";
import type { StepCommandElement } from "../lab/element.js";
import { documentParsed } from "../lab/inline-file.js";
import { messageOf } from "../messages/error-message.js";
import { languageOf } from "../messages/language.js";
import { hostHydrated } from "./hydration.js";

/** A code block that gets Run only from `data-step-commands`. */
const UNMARKED_BLOCK = "pre:not(step-command pre, step-lab pre)";

@customElement("step-command")
export class StepCommand extends LitElement implements StepCommandElement {
  @property({ reflect: true, useDefault: true }) for = "";
  @property({ reflect: true, useDefault: true }) as = "";
  /** The block, if this element follows it instead of containing it. page-blocks.ts sets this. */
  pre: HTMLElement | undefined;
  @state() private failure = "";
  @state() private isJava = false;

  static override styles = [
    tokens,
    css`
      :host {
        display: block;
      }
      :host([hidden]) {
        display: none;
      }
    `,
  ];

  override connectedCallback(): void {
    super.connectedCallback();
    this.#load().catch((error) => (this.failure = messageOf(error, languageOf(this))));
  }

  get block(): CodeBlock | undefined {
    return this.pre ? new CodeBlock(this.pre) : CodeBlock.inside(this).find(({ isSetup }) => !isSetup);
  }

  async #load(): Promise<void> {
    await documentParsed();
    // The controls change the page to show a saved edit, which must wait until a framework has hydrated it.
    await hostHydrated();
    this.isJava = this.block?.language === "java";
    await loadChunk<unknown>(this.isJava ? import("./java-controls.js") : import("./shell-controls.js"));
  }

  override render(): TemplateResult {
    const controls = this.isJava
      ? html`<step-java-controls .command=${this}>${this.failure}</step-java-controls>`
      : html`<step-block-controls .command=${this}>${this.failure}</step-block-controls>`;
    return html`<slot></slot>${controls}`;
  }
}

/**
 * If the page has `data-step-commands`, gives all its blocks their controls, and warns if its markup keeps them from
 * running. This is repeated after each change of the page, since a router can add that attribute and new blocks at any
 * time.
 */
function watchBlocks(): void {
  let isScheduled = false;
  const update = (): void => {
    isScheduled = false;
    // If this import fails, the blocks get no controls, and the browser's console says why.
    if (document.querySelector(`[${ALL_BLOCKS}]`))
      void import("./page-blocks.js").then(({ addControls }) => addControls());
    if (document.querySelector(UNMARKED_BLOCK))
      void import("./missing-run.js").then(({ warnOfMissingRun }) => warnOfMissingRun());
  };

  new MutationObserver(() => {
    if (!isScheduled) requestAnimationFrame(update);
    isScheduled = true;
  }).observe(document.documentElement, { childList: true, subtree: true, attributeFilter: [ALL_BLOCKS] });
  update();
}

if (typeof document !== "undefined") void documentParsed().then(hostHydrated).then(watchBlocks);
