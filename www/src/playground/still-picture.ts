// <step-still-picture>: draws a `Still` in the room that it is given. Nothing in it can be clicked.

import { LitElement, css, html, type TemplateResult } from "lit";
import { property } from "lit/decorators.js";

import { clientLabels } from "../client-labels.js";
import { customElement } from "../custom-element.js";
import { Drawer } from "../lab/drawer.js";
import { Room } from "../lab/room.js";
import { clusterMessages } from "../messages/cluster.js";
import type { Language } from "../messages/language.js";
import { clusterView } from "../views/cluster/cluster-view.js";
import { opensMenu } from "./commands.js";
import { clientControls } from "./menus.js";
import type { Still } from "./still.js";
import { Viewer } from "./viewer.js";

@customElement("step-still-picture")
export class StillPicture extends LitElement {
  @property({ attribute: false }) still!: Still;
  @property() language: Language = "en";
  readonly #room = new Room(this);
  readonly #drawer = new Drawer({ mayTileFollowers: true });

  static override styles = [
    Viewer.styles,
    css`
      :host {
        display: flex;
      }
      .quick-send {
        opacity: 0.5;
      }
    `,
  ];

  override render(): TemplateResult {
    const { language } = this;
    const { lesson, controls, shot } = this.still;
    return html`<div class="view ${controls ? "" : "read-only"}" lang=${language} inert>
      ${clusterView({
        ...this.#drawer.drawShot(shot, [shot], lesson, this.#room.space),
        cells: lesson.cells,
        details: lesson.details,
        text: clusterMessages[language],
        labelOf: clientLabels(lesson.clients, language),
        ...(controls && {
          live: {
            openMenu: (card) => opensMenu({ menu: "card", card }),
            clientControls: (client) => clientControls(client, controls, language),
            clientBody: undefined,
          },
        }),
      })}
    </div>`;
  }

  protected override updated(): void {
    this.#room.measure(this.still);
  }
}
