// The cluster view: producers, brokers and consumers from left to right, or from top to bottom on a narrow screen.
// A pure function of the scene, so the book can render it at build time.

import { html, nothing, type TemplateResult } from "lit";

import type { ClientView, LessonInfo, Scene } from "../../engine/index.js";
import { clientLabels, type LabelOf } from "../../messages/client-labels.js";
import { clusterMessages, type ClusterMessages } from "../../messages/cluster.js";
import type { Language } from "../../messages/language.js";
import { brokers } from "./brokers.js";
import type { Card } from "./card.js";
import { excerpt, excerptHeight } from "./excerpt.js";
import { moveFocus } from "./focus.js";
import type { Layout, Side } from "./layout.js";
import { legend } from "./legend.js";
import { lines, placeLines } from "./lines.js";
import { consumers, producers } from "./sides.js";

/** Everything that the parts of the cluster view need to draw one scene. */
export interface Picture {
  scene: Scene;
  layout: Layout;
  /** Whether a record is labelled with its key, its value or both. */
  cells: LessonInfo["cells"];
  /** The optional parts that the lesson shows, such as "isr" or "epochs". */
  details: LessonInfo["details"];
  /** The record keys that have a colour of their own, in the order of the colours. Empty if keys are not drawn. */
  keys: string[];
  text: ClusterMessages;
  labelOf: LabelOf;
  /** The scene's instant. */
  us: number;
  /** The lines of the program that is quoted below the logs (see excerpt.ts). */
  program?: string[];
  /** The line at which the program crashed, from 0. Without it, a line is marked only while the process is down. */
  crashLine?: number | undefined;
  /** A sample is only measured, so it leaves out what has no effect on a card's height. */
  isSample?: boolean;
  /**
   * The scenes of later steps, for a static picture that no script can measure. Their producers' cards are drawn
   * invisibly behind those of this scene, which reserves their height.
   */
  laterScenes?: Scene[] | undefined;
  /** The cards whose click plays the next step, and what that does. */
  action?: { cards: string[]; label: string } | undefined;
  /** Set only in a live run, such as the playground's. It supplies the controls that are added to the cards. */
  live?: {
    openMenu(card: Card): (event: Event) => void;
    clientControls(client: ClientView): unknown;
    /** Replaces the lists of records, unless it returns undefined. */
    clientBody: ((client: ClientView, picture: Picture) => TemplateResult | undefined) | undefined;
  };
}

export function clusterView(
  fitted: Omit<Picture, "cells" | "details" | "text" | "labelOf">,
  { cells, details, clients }: LessonInfo,
  language: Language,
): TemplateResult {
  const labelOf = clientLabels(clients, language, fitted.scene.clients);
  const picture: Picture = { ...fitted, cells, details, text: clusterMessages[language], labelOf };
  const { layout, text } = picture;
  const { cards, compact } = layout;

  const hasLeft = cards.producers.length > 0;
  const hasRight = cards.consumers.length + cards.namedGroups.length > 0 || cards.hasDatabase;
  const side = (name: Side, content: unknown): TemplateResult =>
    html`<div class="side ${name} ${hasLeft && hasRight ? "" : "alone"} ${compact[name] ? "crowded" : ""}">
      ${content}
    </div>`;

  const scenes = [picture.scene, ...(picture.laterScenes ?? [])];
  const producerSides = scenes.map((scene) => side("producers", producers({ ...picture, scene })));
  const left = picture.laterScenes ? html`<div class="overlaid">${producerSides}</div>` : producerSides;

  return html`<div
    class="cluster ${layout.density}"
    role="group"
    tabindex="0"
    aria-label=${text.label}
    @keydown=${moveFocus}
    @scroll=${({ currentTarget }: Event) => placeLines(currentTarget as Element)}
  >
    <svg class="space" width="1" height=${layout.height + excerptHeight(picture)} aria-hidden="true"></svg>
    <div class="drawing">
      <div class="flow">
        ${hasLeft ? left : nothing}
        <div class="brokers">${brokers(picture)} ${excerpt(picture)}</div>
        ${hasRight ? side("consumers", consumers(picture)) : nothing}
      </div>
      ${picture.isSample ? nothing : lines(picture)} ${legend(picture)}
    </div>
  </div>`;
}
