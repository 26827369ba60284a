// <step-opening-picture>: a built-in playground as it opens, drawn from stored data while the engine downloads.

import { LitElement, css, html, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { customElement } from "../custom-element.js";
import { fetchGzippedText } from "../engine/assets.js";
import { counters } from "../lab/counters.js";
import { labFrame } from "../lab/lab-frame.js";
import type { StoryboardIndex } from "../lab/storyboards.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";
import { isPlayground } from "../site/location.js";
import { loadShares } from "../views/cluster/load-shares.js";
import { toolbar } from "./bars.js";
import type { Opening } from "./scenario.js";
import "./still-picture.js";
import { openingFile, type StoredOpening } from "./still.js";
import { Viewer } from "./viewer.js";

/** Defined in vite.config.ts. */
declare const STORYBOARDS: StoryboardIndex;

/** Undefined if none shows this opening, or it cannot be used. The playground then opens without it. */
export async function loadStoredOpening({ source, link, seed, knobs }: Opening): Promise<StoredOpening | undefined> {
  if (link || seed || knobs || !("experiment" in source.written) || !isPlayground(source.name)) return undefined;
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
  @property() language: Language = "en";

  /** Closed, so that a script that searches the lab finds only the controls that work. */
  static override shadowRootOptions: ShadowRootInit = { mode: "closed" };

  static override styles = [
    Viewer.styles,
    css`
      :host {
        position: absolute;
        inset: -1px;
        width: auto;
      }
      step-still-picture {
        flex: 1;
        min-height: 0;
      }
      .toolbar > * {
        opacity: 0.5;
      }
      /* The clock's place. */
      .transport {
        height: 47px;
      }
    `,
  ];

  override render(): TemplateResult {
    const { language } = this;
    const { lesson, controls, shot } = this.stored;
    const body = html`${toolbar({ controls, canAct: true }, "", language)}
      <div class="stage">
        <div class="pane picture">
          <step-still-picture .still=${this.stored} .language=${language}></step-still-picture>
          ${counters({ counters: [], totals: shot.scene.totals, hasRealClients: false }, language)}
          <p class="activity">${playgroundMessages[language].loading}</p>
        </div>
        <div class="pane"></div>
      </div>
      <div class="transport clock"></div>`;
    return labFrame(html`<h2 id="title">${lesson.title[language]}</h2>`, body, language);
  }
}
