// <step-still-picture>: a report's stored picture, while its recording is replayed.

import { LitElement, css, html, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { seconds } from "../basics/format.js";
import { customElement } from "../dom/custom-element.js";
import type { Still } from "../engine/still.js";
import { Room } from "../lab/room.js";
import { SceneFitter } from "../lab/scene-fitter.js";
import type { Language } from "../messages/language.js";
import { liveMessages } from "../messages/live.js";
import { liveCluster, type ClientBody } from "../playground/live-cluster.js";
import { Viewer } from "../playground/viewer.js";
import { liveStyles } from "./live.css.js";
import { realClientBody } from "./real-client.js";

@customElement("step-still-picture")
export class StillPicture extends LitElement {
  @property({ attribute: false }) still!: Still;
  @property() language: Language = "en";
  readonly #room = new Room(this);

  /** The shadow root is closed, so that a script that searches the report finds only the replay. */
  static override shadowRootOptions: ShadowRootInit = { mode: "closed" };

  static override styles = [
    Viewer.styles,
    liveStyles,
    css`
      :host {
        position: absolute;
        inset: -1px;
        width: auto;
      }
    `,
  ];

  protected override updated(): void {
    this.#room.measure(this.still);
  }

  override render(): TemplateResult {
    const { language } = this;
    const { shot, lesson } = this.still;
    const text = liveMessages[language];
    const fitted = new SceneFitter({ isLive: true }).fitShot(shot, [{ shots: [shot] }], lesson, this.#room.space);
    const clientBody: ClientBody = (client, picture) => realClientBody(client, picture, text);
    return html`<section class="lab" lang=${language}>
      <div class="heading"><h2>${text.clusterAt(seconds(shot.us))}</h2></div>
      <div class="stage folded">
        <div class="pane picture">
          <div class="view read-only" inert>${liveCluster(fitted, lesson, undefined, language, clientBody)}</div>
        </div>
      </div>
    </section>`;
  }
}
