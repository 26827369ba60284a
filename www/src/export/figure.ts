// <step-figure>: a lab's picture without its controls, laid out off the screen so that it can be captured.
//
// A caller moves `player` to a position, and calls `show`. Then `picture` captures what stands still, and `motion` what
// moves, as lists of marks (shapes and labels). Two kinds of height are kept constant from one picture to the next:
// those of the figure's sections (`heights`), and those of the cards in the cluster view (`#cardHeights`).
// The sections are the caption, the "stage" with the current view, and the row of counters.

import { LitElement, css, html, nothing, type TemplateResult } from "lit";

import { elapsed } from "../basics/format.js";
import { customElement } from "../dom/custom-element.js";
import type { LessonInfo } from "../engine/index.js";
import { counters } from "../lab/counters.js";
import { doing } from "../lab/doing.js";
import { labStyles } from "../lab/lab-styles.js";
import { view } from "../lab/lab-template.js";
import { samplesOf } from "../lab/lesson-samples.js";
import { nameMarker } from "../lab/names.js";
import { markup } from "../lab/narration.js";
import { ReservedHeights } from "../lab/part-heights.js";
import { isSceneView, type Player } from "../lab/player.js";
import { DEFAULT_SPACE } from "../lab/room.js";
import { loadView } from "../lab/view-modules.js";
import type { Language } from "../messages/language.js";
import { placeLines } from "../views/cluster/lines.js";
import { moveTraffic, traffic } from "../views/cluster/traffic.js";
import { capture } from "./capture.js";
import type { Mark, Picture } from "./picture.js";
import { choicesOf, type Step } from "./subject.js";

/** A figure grows with its content, so the brokers may take more room than in a lab. */
const BROKERS_HEIGHT = 460;

/** What is written above the picture. */
export interface Captioning {
  hasTitle: boolean;
  step?: Pick<Step, "text" | "question">;
  /** The step's position, such as `2/5`. */
  number?: string;
}

/** The least heights of the sections whose height varies, so that all frames of an animation have one size. */
export type Heights = Partial<Record<"caption" | "stage" | "counters", number>>;

@customElement("step-figure")
export class StepFigure extends LitElement {
  player!: Player;
  language: Language = "en";
  heights: Heights = {};
  #captioning: Captioning = { hasTitle: false };
  readonly #cardHeights = new ReservedHeights();
  #space = { ...DEFAULT_SPACE, height: BROKERS_HEIGHT };

  static override styles = [
    ...labStyles,
    css`
      :host {
        position: fixed !important;
        top: 0 !important;
        left: -10000px !important;
        width: 720px !important;
      }
      * {
        animation: none !important;
        transition: none !important;
      }
      .lab {
        display: block;
        height: auto;
        border: 0;
        border-radius: 0;
      }
      .heading {
        padding-right: 14px;
      }
      .choice,
      time {
        color: var(--_soft);
        font-size: 13px;
      }
      .caption {
        border: 0;
      }
      .narration {
        justify-content: start;
        min-height: 0;
        padding-top: 10px;
        font-size: 16px;
      }
      .number {
        margin-right: 4px;
        padding: 1px 8px;
        border-radius: 11px;
        background: var(--_accent);
        color: var(--_on-accent);
        font-size: 13px;
        font-weight: 600;
      }
      .view {
        container-type: inline-size;
      }
      .view:has(step-sequence, step-files, step-code) {
        min-height: 420px;
        container-type: size;
      }
      .view:has(step-sequence) {
        min-height: 560px;
      }
      .cluster {
        padding-bottom: 8px;
      }
      .flow > * {
        position: static;
      }
      .more,
      .cue {
        display: none;
      }
      .counters {
        align-items: baseline;
        padding-block: 2px 8px;
        border-bottom: 1px solid var(--_line);
      }
      time {
        margin-left: auto;
      }
    `,
  ];

  override render(): TemplateResult {
    const { player, language } = this;
    const { hasTitle, step, number } = this.#captioning;
    const { lesson, shots } = player.run.state;
    const { scene, us, keys } = player.fittedScene(this.#space);
    const names = player.view === "cluster" ? nameMarker(shots?.at(-1)?.scene ?? scene, lesson, keys) : undefined;

    const question = step?.question;
    return html`<section class="lab" lang=${language}>
      ${hasTitle ? heading(lesson, language) : nothing}
      ${
        step
          ? html`<div class="caption">
              <div class="narration">
                <div class=${player.playback.shotInterval ? "pending" : ""}>
                  <p>${number ? html`<span class="number">${number}</span>` : nothing} ${markup(step.text, names)}</p>
                  ${question ? html`<div class="question"><p>${markup(question.text)} ${question.choices.join(" / ")}</p></div>` : nothing}
                </div>
              </div>
              ${doing(player, keys, language)}
            </div>`
          : nothing
      }
      <div class="stage">
        <div class="view">${view(player.view, player, { language, space: this.#space })}</div>
        ${traffic(player.playback.shotInterval, lesson.cells, keys)}
      </div>
      ${counters(scene, language, html`<time>${elapsed(us)}</time>`)}
    </section>`;
  }

  /** Lays out the player's position. Resolves once the figure can be captured. */
  async show(captioning: Captioning): Promise<void> {
    this.#captioning = captioning;
    await loadView(this.player.view);
    await this.#update();

    // The first render shows how much width the brokers have. If that was assumed wrongly, the figure is drawn again.
    const width = this.renderRoot.querySelector(".brokers")?.clientWidth ?? this.#space.width;
    if (width !== this.#space.width) {
      this.#space = { ...this.#space, width };
      await this.#update();
    }

    this.#applySectionHeights();
    this.#layOutCluster();

    // A view that is not drawn from the scene measures itself, and draws again in the next frame. That frame is
    // complete once the one after it begins.
    if (isSceneView(this.player.view)) return;
    await new Promise(requestAnimationFrame);
    await new Promise(requestAnimationFrame);
  }

  #applySectionHeights(): void {
    for (const [name, section] of this.#sections()) section.style.minHeight = `${this.heights[name] ?? 0}px`;
  }

  /** If the cluster view is shown, gives each card its greatest height, and then draws the lines between the cards. */
  #layOutCluster(): void {
    const cluster = this.renderRoot.querySelector(".cluster");
    // The samples are the lesson's scenes in which a card can be tallest.
    const samples = samplesOf(this.player, this.#space, this.language);
    if (!cluster) return;

    if (samples) {
      this.#cardHeights.measure(cluster, samples);
      this.#cardHeights.apply(cluster, samples);
    }
    placeLines(cluster);
  }

  #update(): Promise<boolean> {
    this.requestUpdate();
    return this.updateComplete;
  }

  /** The sections that are drawn, each with its key in `heights`. */
  #sections(): [name: keyof Heights, section: HTMLElement][] {
    const selectors = { caption: ".narration", stage: ".stage", counters: ".counters" } as const;
    return (["caption", "stage", "counters"] as const).flatMap((name) => {
      const section = this.renderRoot.querySelector<HTMLElement>(selectors[name]);
      return section ? [[name, section]] : [];
    });
  }

  /** Gives all later pictures at least the heights of this one. */
  keepHeights(): void {
    for (const [name, section] of this.#sections())
      this.heights[name] = Math.ceil(section.getBoundingClientRect().height);
  }

  /** Captures the picture without its moving parts. */
  picture(): Picture {
    const lab = this.#requiredElement(".lab");
    const { width, height } = lab.getBoundingClientRect();
    const moving = this.#moving();
    for (const part of moving) part.hidden = true;
    const marks = capture(lab, this.#origin);
    for (const part of moving) part.hidden = false;
    return { width, height: Math.ceil(height), background: getComputedStyle(lab).backgroundColor, marks };
  }

  /**
   * Captures the moving parts, once for each frame. A shot interval is the animation between two scenes, and
   * `fractions` are the frames' positions in it, from 0 to 1.
   */
  motion(fractions: number[]): Mark[][] {
    const { shotInterval } = this.player.playback;
    if (!shotInterval) return fractions.map(() => []);

    const animations = moveTraffic(this.renderRoot, shotInterval);
    const frames = fractions.map((fraction) => {
      for (const animation of animations) animation.currentTime = fraction * shotInterval.ms;
      return this.#moving().flatMap((part) => capture(part, this.#origin));
    });
    for (const animation of animations) animation.cancel();
    return frames;
  }

  #moving(): HTMLElement[] {
    return [...this.renderRoot.querySelectorAll<HTMLElement>(".traffic, .timer")];
  }

  /** The figure's top left corner in the viewport. */
  get #origin(): DOMPoint {
    const { x, y } = this.#requiredElement(".lab").getBoundingClientRect();
    return new DOMPoint(x, y);
  }

  #requiredElement(selector: string): Element {
    const element = this.renderRoot.querySelector(selector);
    if (!element) throw new Error(`the figure has no ${selector}`);
    return element;
  }
}

function heading(lesson: LessonInfo, language: Language): TemplateResult {
  return html`<div class="heading">
    <h2>${lesson.title[language]}</h2>
    ${choicesOf(lesson, language).map((choice) => html`<span class="choice">${choice}</span>`)}
  </div>`;
}
