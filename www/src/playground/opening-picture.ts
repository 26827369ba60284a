// <step-opening-picture>: a built-in playground as it opens, drawn from stored data while the engine downloads.

import { LitElement, css, html, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { isPlayground } from "../catalog/location.js";
import { customElement } from "../dom/custom-element.js";
import { fetchGzippedText } from "../engine/assets.js";
import { openingFile, type StoredOpening } from "../engine/still.js";
import { counters } from "../lab/counters.js";
import { labFrame } from "../lab/lab-frame.js";
import { Room } from "../lab/room.js";
import type { Opening } from "../lab/scenario.js";
import { SceneFitter } from "../lab/scene-fitter.js";
import type { StoryboardIndex } from "../lab/storyboards.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import type { Space } from "../views/cluster/layout.js";
import { loadShares } from "../views/cluster/load-shares.js";
import { toolbar } from "./bars.js";
import { collectClicks } from "./early-clicks.js";
import { liveCluster } from "./live-cluster.js";
import { needsConsole } from "./panels.js";
import { Viewer } from "./viewer.js";

/** vite.config.ts defines this constant. */
declare const STORYBOARDS: StoryboardIndex;

/** Resolves to undefined if no usable picture shows this opening. The playground then opens without one. */
export async function loadStoredOpening({ source, link, seed, knobs }: Opening): Promise<StoredOpening | undefined> {
  const isBuiltIn = "experiment" in source.written && isPlayground(source.name);
  const isChanged = Boolean(link || seed || knobs);
  if (!isBuiltIn || isChanged) return undefined;

  try {
    const stored = JSON.parse(await fetchGzippedText(openingFile(source.name))) as StoredOpening;
    if (stored.version !== STORYBOARDS.version) return undefined;
    if (stored.lesson.clients.some(({ kind }) => kind === "share-consumer")) await loadShares();
    return stored;
  } catch {
    return undefined;
  }
}

@customElement("step-opening-picture")
export class OpeningPicture extends LitElement {
  @property({ attribute: false }) stored!: StoredOpening;
  /** The picture appends each button that the reader clicks to this array. */
  @property({ attribute: false }) clicked: Element[] = [];
  @property() language: Language = "en";
  readonly #room = new Room(this);

  /** The shadow root is closed, so that a script that searches the lab finds only the controls that work. */
  static override shadowRootOptions: ShadowRootInit = { mode: "closed" };

  static override styles = [
    Viewer.styles,
    css`
      :host {
        position: absolute;
        inset: -1px;
        width: auto;
      }
      [inert],
      [aria-busy] {
        cursor: progress;
        opacity: 0.5;
      }
      /* The clock's place. */
      .transport {
        box-sizing: content-box;
        height: 32px;
      }
      @container lab (max-width: 560px) {
        .transport {
          height: 56px;
        }
      }
    `,
  ];

  protected override firstUpdated(): void {
    collectClicks(this.renderRoot, this.clicked);
  }

  protected override updated(): void {
    this.#room.measure(this.stored);
  }

  override render(): TemplateResult {
    return openingTemplate(this.stored, this.#room.space, this.language);
  }
}

export function openingTemplate(stored: StoredOpening, space: Space, language: Language): TemplateResult {
  const { lesson, controls, shot } = stored;
  const fitted = new SceneFitter({ isLive: true }).fitShot(shot, [{ shots: [shot] }], lesson, space);
  const body = html`${toolbar({ controls, canAct: true }, "", language)}
    <div class="stage ${needsConsole(lesson, controls) ? "split" : "folded"}">
      <div class="pane picture">
        <div class="view">${liveCluster(fitted, lesson, controls, language)}</div>
        <div class="readout">
          ${counters({ counters: [], totals: shot.scene.totals, hasRealClients: false }, language)}
          <p class="activity">${playgroundMessages[language].loading}</p>
        </div>
      </div>
      <div role="separator"></div>
      <div class="pane panel"></div>
    </div>
    <div class="transport clock"></div>`;
  return labFrame(html`<h2 id="title">${lesson.title[language]}</h2>`, body, language);
}
