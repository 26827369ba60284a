// The details that open beside a click. This module and the views that it shows load on first use.

import { computePosition, flip, offset, shift, size } from "@floating-ui/dom";
import { html, type TemplateResult } from "lit";

import { copyText } from "../clipboard.js";
import type { Bytes, Scene, WhyStep } from "../engine/index.js";
import { clusterMessages } from "../messages/cluster.js";
import { labMessages, type LabMessages } from "../messages/lab.js";
import type { Language } from "../messages/language.js";
import "../views/checks/checks-view.js";
import "../views/frame/bytes.js";
import "../views/frame/frame-details.js";
import { recordDetails } from "../views/record/record-details.js";
import "../views/settings/settings-form.js";
import { history } from "./branches.js";
import { raises, type Details } from "./commands.js";
import { fullSizeLink } from "./controls.js";
import { icon } from "./icons.js";
import type { Run } from "./run.js";

const MARGIN = 8;
const HEIGHT = { min: 260, max: 440 };

export class Popover {
  readonly details: Details;
  readonly anchor: Element;
  /** Why Kafka refused the setting that was entered. */
  error = "";
  readonly #run: Run;
  readonly #link: string;
  /** Where the anchor was. It may leave the picture while the popover is open. */
  readonly #bounds: DOMRect;
  readonly #labBounds: DOMRect;
  /** Read once: following a link of the chain moves back in time, and must not shorten the chain. */
  readonly #why: WhyStep[];
  readonly #segment: Bytes | undefined;

  constructor(details: Details, anchor: Element, lab: Element, run: Run, link: string, previous?: Popover) {
    this.details = details;
    this.anchor = anchor;
    this.#run = run;
    this.#link = link;
    const stays = previous?.anchor === anchor;
    this.#bounds = stays ? previous.#bounds : anchor.getBoundingClientRect();
    this.#labBounds = stays ? previous.#labBounds : lab.getBoundingClientRect();
    const record = details.show === "record" ? details.record.record : undefined;
    this.#why = record === undefined ? [] : run.session.why(record);
    this.#segment = details.show === "segment" ? run.session.segment(details.partition) : undefined;
  }

  render(scene: Scene, language: Language): TemplateResult {
    const text = labMessages[language];
    return html`<div class="popover ${this.details.show}" role="dialog" aria-label=${text.details} tabindex="-1">
      <button class="close" aria-label=${text.close} @click=${raises({ do: "close" })}>${icon("close")}</button>
      <div class="content" tabindex="0">${this.#content(scene, language)}</div>
    </div>`;
  }

  /** Puts the rendered popover above or below its anchor, inside the lab. */
  async place(element: HTMLElement, lab: Element): Promise<void> {
    const now = lab.getBoundingClientRect();
    const { x, y, width, height } = this.#bounds;
    const bounds = new DOMRect(x + now.x - this.#labBounds.x, y + now.y - this.#labBounds.y, width, height);
    const inside = { boundary: lab, rootBoundary: "document", padding: MARGIN } as const;
    const position = await computePosition({ getBoundingClientRect: () => bounds }, element, {
      middleware: [
        offset(6),
        flip({ ...inside, crossAxis: false }),
        size({
          ...inside,
          apply: ({ availableHeight }) => {
            element.style.maxHeight = `${Math.max(HEIGHT.min, Math.min(HEIGHT.max, availableHeight))}px`;
          },
        }),
        shift({ ...inside, crossAxis: true }),
      ],
    });
    Object.assign(element.style, { left: `${position.x}px`, top: `${position.y}px` });
  }

  #content(scene: Scene, language: Language): TemplateResult {
    const { details } = this;
    const { session, state } = this.#run;
    const { lesson, timeline, position } = state;
    switch (details.show) {
      case "record":
        return recordDetails(details.record, this.#why, scene, state, language);
      case "frame":
        return html`<step-frame
          .language=${language}
          .session=${session}
          .timeline=${timeline}
          .frame=${details.frame}
          .us=${position.us}
        ></step-frame>`;
      case "segment":
        return html`<step-bytes
          .language=${language}
          .content=${this.#segment}
          .heading=${clusterMessages[language].details.segmentOf(details.name)}
        ></step-bytes>`;
      case "settings":
        return html`<step-settings
          .language=${language}
          .lesson=${lesson}
          .target=${details.target}
          .error=${this.error}
        ></step-settings>`;
      case "checks":
        return html`<step-checks
          .language=${language}
          .checks=${session.checks()}
          .lesson=${lesson}
          .seed=${lesson.seed}
          .hash=${session.hash()}
          .knobs=${Object.fromEntries(lesson.knobs.map(({ name, value }) => [name, value]))}
          >${fullSizeLink(lesson, language)}</step-checks
        >`;
      case "history":
        return history(state, language);
      case "share":
        return shareForm(this.#link, labMessages[language]);
    }
  }
}

function shareForm(link: string, text: LabMessages): TemplateResult {
  const copy = async ({ currentTarget: button }: Event): Promise<void> => {
    if (!(button instanceof HTMLElement)) return;
    const form = button.parentElement;
    if (form && (await copyText(link, form))) form.querySelector("output")?.replaceChildren(text.copied);
    button.focus();
  };
  return html`<h3>${text.share}</h3>
    <p>${text.shareHint}</p>
    <div class="share-link">
      <input readonly aria-label=${text.share} .value=${link} />
      <button class="primary" @click=${copy}>${text.copy}</button>
      <output></output>
    </div>`;
}
