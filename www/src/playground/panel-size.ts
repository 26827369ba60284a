// How the picture and the panel share the stage, and the controls that change it.

import { html, nothing, type ReactiveController, type ReactiveElement, type TemplateResult } from "lit";

import { icon } from "../dom/icons.js";
import { labMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";

/** A folded panel shows only its tabs. An enlarged one also takes the room of the picture. */
type Mode = "folded" | "split" | "enlarged";

/** The panel's share of the stage, in percent. Within these limits both panes are usable. */
const SHARE = { min: 25, max: 75, step: 5 };

export class PanelSize implements ReactiveController {
  readonly #host: ReactiveElement;
  #isFolded = false;
  /** The reader's choices. Without them, the defaults of stage.css.ts apply. */
  #chosen: { share?: number; isEnlarged?: boolean } = {};
  /** The layout that stage.css.ts has chosen for the lab's size and the panel's content. Each render reads it back. */
  #styled = { share: SHARE.min, isEnlarged: false, isStacked: false };

  constructor(host: ReactiveElement) {
    this.#host = host;
    host.addController(this);
  }

  get mode(): Mode {
    if (this.#isFolded) return "folded";
    return (this.#chosen.isEnlarged ?? this.#styled.isEnlarged) ? "enlarged" : "split";
  }

  get share(): number {
    return this.#chosen.share ?? this.#styled.share;
  }

  /** It is null for the picture of a code block, which has no panel. Reading its style would lay it out for nothing. */
  get #stage(): HTMLElement | null {
    return this.#host.renderRoot.querySelector(".stage:has(> .panel)");
  }

  fold(): void {
    this.#isFolded = true;
    this.#host.requestUpdate();
  }

  unfold(): void {
    this.#isFolded = false;
    this.#host.requestUpdate();
  }

  hostUpdated(): void {
    const stage = this.#stage;
    if (!stage) return;
    stage.style.setProperty("--_chosen-share", String(this.#chosen.share ?? ""));

    const style = getComputedStyle(stage);
    const styled = {
      share: Number(style.getPropertyValue("--_default-share")),
      isEnlarged: Number(style.getPropertyValue("--_opens-enlarged")) === 1,
      isStacked: style.flexDirection === "column",
    };
    if (JSON.stringify(styled) !== JSON.stringify(this.#styled)) this.#host.requestUpdate();
    this.#styled = styled;
  }

  #resize(share: number): void {
    this.#chosen = { share: Math.min(SHARE.max, Math.max(SHARE.min, share)), isEnlarged: false };
    this.unfold();
  }

  #toggleFolded(): void {
    // An enlarged panel has no separator, so the focus would be lost.
    this.#chosen.isEnlarged = false;
    if (this.#isFolded) this.unfold();
    else this.fold();
  }

  readonly #toggleEnlarged = (): void => {
    this.#chosen.isEnlarged = this.mode !== "enlarged";
    this.#host.requestUpdate();
  };

  readonly #startDrag = (event: PointerEvent): void => {
    if (event.button === 0 && event.target instanceof Element) event.target.setPointerCapture(event.pointerId);
  };

  readonly #drag = ({ target, pointerId, clientX, clientY }: PointerEvent): void => {
    const stage = this.#stage;
    if (!stage || !(target instanceof Element) || !target.hasPointerCapture(pointerId)) return;

    const { right, bottom, width, height } = stage.getBoundingClientRect();
    const share = 100 * (this.#styled.isStacked ? (bottom - clientY) / height : (right - clientX) / width);
    // Dragging far past the minimum folds the panel.
    if (share < SHARE.min / 2) this.fold();
    else this.#resize(share);
  };

  /** Handles the keys of WAI-ARIA's window splitter. */
  readonly #keydown = (event: KeyboardEvent): void => {
    const [grow, shrink] = this.#styled.isStacked ? ["ArrowUp", "ArrowDown"] : ["ArrowLeft", "ArrowRight"];
    const { key } = event;

    if (key === "Enter") this.#toggleFolded();
    else if (key === "Home") this.#resize(SHARE.min);
    else if (key === "End") this.#resize(SHARE.max);
    else if (key === grow) this.#resize(this.#isFolded ? SHARE.min : this.share + SHARE.step);
    else if (key === shrink && !this.#isFolded) this.#resize(this.share - SHARE.step);
    else return;
    event.preventDefault();
  };

  separator(language: Language): TemplateResult {
    return html`<div
      role="separator"
      tabindex="0"
      aria-label=${playgroundMessages[language].panelSize.resize}
      aria-controls="view"
      aria-orientation=${this.#styled.isStacked ? "horizontal" : "vertical"}
      aria-valuemin=${this.#isFolded ? 0 : SHARE.min}
      aria-valuemax=${SHARE.max}
      aria-valuenow=${this.#isFolded ? 0 : Math.round(this.share)}
      @pointerdown=${this.#startDrag}
      @pointermove=${this.#drag}
      @keydown=${this.#keydown}
    ></div>`;
  }

  /** The buttons that enlarge and fold the panel. While the cluster is hidden, the second is labelled "Cluster". */
  buttons(language: Language): TemplateResult {
    const text = playgroundMessages[language].panelSize;
    const isFolded = this.#isFolded;
    const isEnlarged = this.mode === "enlarged";
    const label = isFolded ? text.unfold : text.fold;

    return html`<span class="size-buttons">
      <button
        class="expand"
        ?hidden=${isFolded}
        aria-label=${text.enlarge}
        title=${text.enlarge}
        aria-pressed=${isEnlarged}
        @click=${this.#toggleEnlarged}
      >
        ${icon(isEnlarged ? "collapse" : "expand")}
      </button>
      <button
        class="fold ${isEnlarged ? "" : "expand"}"
        aria-label=${isEnlarged ? nothing : label}
        title=${label}
        @click=${() => (isFolded ? this.unfold() : this.fold())}
      >
        ${isEnlarged ? labMessages[language].tabs.cluster : icon("arrow")}
      </button>
    </span>`;
  }
}
