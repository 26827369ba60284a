// When a lab fetches the engine, and what it shows while the reader waits for it.

import { html, nothing, type ReactiveController, type ReactiveElement, type TemplateResult } from "lit";

import { mayPrefetch } from "../dom/prefetch.js";
import { engineDownload } from "../engine/download.js";
import { loadEngine } from "../engine/index.js";
import { messageOf } from "../messages/error-message.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";

/** Selects the controls that work from a storyboard. Every other button, and every record, needs the engine. */
const WITHOUT_ENGINE = ".transport, .knob, .question, .expand, [aria-selected=true]";
/** If the reader does nothing for this long after an action, they are probably reading, and the engine is fetched. */
const READER_IDLE_MS = 1500;

export class EngineStatus implements ReactiveController {
  /** Why the last attempt failed. */
  failure: { error: unknown } | undefined;
  readonly #host: ReactiveElement;
  #pendingCount = 0;
  #idleTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(host: ReactiveElement) {
    this.#host = host;
    host.addController(this);
  }

  /** Whether nothing waits for the engine, and no attempt has failed. */
  get isIdle(): boolean {
    return this.#pendingCount === 0 && !this.failure;
  }

  hostConnected(): void {
    engineDownload.addEventListener("progress", this.#showProgress);
    // The listeners are on the shadow root, because the host gets no event for a move from one control to another.
    for (const type of ["pointerover", "focusin"]) this.#host.renderRoot.addEventListener(type, this.#prefetchOnIntent);
  }

  hostDisconnected(): void {
    engineDownload.removeEventListener("progress", this.#showProgress);
    clearTimeout(this.#idleTimer);
  }

  /** Dismisses a failure, and fetches the engine once the reader is idle. */
  readerActed(): void {
    this.failure = undefined;
    clearTimeout(this.#idleTimer);
    if (mayPrefetch(this.#host)) this.#idleTimer = setTimeout(prefetch, READER_IDLE_MS);
  }

  /** Shows progress until the work is done. */
  async during<T>(work: Promise<T>): Promise<T> {
    this.failure = undefined;
    this.#pendingCount++;
    this.#host.requestUpdate();

    try {
      return await work;
    } finally {
      this.#pendingCount--;
      this.#host.requestUpdate();
    }
  }

  render(language: Language, retry: () => void): TemplateResult | typeof nothing {
    const text = labMessages[language];
    if (this.failure)
      return html`<p class="engine-status" role="alert">
        <span>${text.engineFailed} ${messageOf(this.failure.error, language)}</span>
        <button @click=${retry}>${text.retry}</button>
      </p>`;

    if (this.#pendingCount === 0) return nothing;
    return html`<p class="engine-status" role="status">
      ${text.loadingEngine}
      <progress max="100" value=${engineDownload.percent} aria-label=${text.loadingEngine}></progress>
    </p>`;
  }

  readonly #showProgress = (): void => {
    const bar = this.#host.renderRoot.querySelector(".engine-status progress");
    bar?.setAttribute("value", String(engineDownload.percent));
  };

  /** Fetches the engine when the pointer or the focus reaches a control that needs it. */
  readonly #prefetchOnIntent = ({ target }: Event): void => {
    if (!(target instanceof Element)) return;
    if (target.closest("button, .record") && !target.closest(WITHOUT_ENGINE)) prefetch();
  };
}

/** Ignores a failure: whatever needs the engine later tries again, and reports it. */
function prefetch(): void {
  loadEngine().catch(() => undefined);
}
