// Fits a scene into the available space, and caches the result until the scene or the space changes.
//
// The layout decides how many columns a log has, and how many records (chips) a client lists. That is the scene's
// `Width`. But the layout depends on the labels in the scene, so a scene may have to be requested twice.
//
// A lesson has one layout for all steps. It is computed from the lesson's storyboard, which has a stored scene, called
// a shot, for each picture of each step. Any other run gets a new layout for each scene.
//
// A gap is the part of a long log that is left out of the picture, until the reader opens it.

import { Memo } from "../basics/memo.js";
import type { OpenedGap, LessonInfo, Scene, SceneOptions, Shot } from "../engine/index.js";
import type { OpenRun, StepShots } from "../run/run-state.js";
import type { RunKind } from "../views/cluster/cards.js";
import { withKeysOf } from "../views/cluster/keys.js";
import { layoutOf, widestLabels, type LabelWidths, type Layout, type Space } from "../views/cluster/layout.js";
import { narrow, type Width } from "./narrow.js";

/** The width with which the first scene is requested, before the width of its labels is known. */
const FIRST_WIDTH: Width = { columns: 12, chips: 12, withoutCells: false };
const NO_LABELS: LabelWidths = { cell: 1, ruler: 0 };

const widthOf = ({ columns, chips, tiles }: Layout): Width => ({ columns, chips, withoutCells: tiles });

/** Selects what a scene contains. */
export interface SceneFilter extends Pick<SceneOptions, "cards" | "toolsSinceUs"> {
  /** If this is empty, the experiment decides which topics are drawn. */
  topics: string[];
  /** Groups that are drawn even without a client. */
  groups?: string[] | undefined;
}

/** A scene with as many columns and chips as fit into the space, and the layout of its cards. */
export interface FittedScene {
  scene: Scene;
  layout: Layout;
  /** The scene's instant. */
  us: number;
  /** The record keys that have a colour. */
  keys: string[];
}

/** Supplies the scene that is being fitted, with the columns and chips of a width. */
type SceneOf = (width: Width) => Scene;

export class SceneFitter {
  readonly #runKind: RunKind;
  /** The offset around which the reader has opened a gap in a log. */
  #around: OpenedGap | undefined;
  /** The groups that the latest filter wants drawn even without a client. */
  #groups: string[] | undefined;
  /** The keys that have a colour, and the widest labels, of all scenes that `#addLabels` has been given. */
  #keys: string[] = [];
  #labels = NO_LABELS;
  /** The width of the latest layout outside a lesson. The next scene is first requested with it. */
  #width = FIRST_WIDTH;
  /** The latest scene from the session. It is cached because finding the available space takes several renders. */
  readonly #scene = new Memo<Scene>();
  readonly #fitted = new Memo<FittedScene>();
  /** The scenes of all shots of the storyboard. */
  readonly #lessonScenes = new Memo<Scene[]>();
  readonly #lessonLayout = new Memo<Layout>();

  constructor({ isLive = false } = {}) {
    this.#runKind = isLive ? "live" : "lesson";
  }

  get hasOpenGap(): boolean {
    return this.#around !== undefined;
  }

  openGap({ partition, offset }: OpenedGap): void {
    this.#around = { partition, offset };
  }

  closeGap(): void {
    this.#around = undefined;
  }

  /** Fits the scene at the session's position. */
  fit({ state, session }: OpenRun, space: Space, filter: SceneFilter): FittedScene {
    this.#groups = filter.groups;
    const around = this.#around;
    const { lesson, position, storyboard } = state;
    const sceneOf = (width: Width): Scene => {
      const options = { ...width, ...filter, ...(around && { around }) };
      return this.#scene.of([state, JSON.stringify(options)], () => session.scene(options));
    };

    return this.#fitted.of([state, space, JSON.stringify(filter), around], () => {
      const fitted = storyboard
        ? this.#withLessonLayout(storyboard, lesson, space, sceneOf)
        : this.#withOwnLayout(lesson, space, sceneOf);
      return { us: position.us, ...fitted };
    });
  }

  /** Fits the scene of a shot, which needs no engine. */
  fitShot(shot: Shot, storyboard: StepShots[], lesson: LessonInfo, space: Space): FittedScene {
    return this.#fitted.of([shot, space], () => ({
      us: shot.us,
      ...this.#withLessonLayout(storyboard, lesson, space, (width) => narrow(shot.scene, width)),
    }));
  }

  /** Uses the layout that all shots of the storyboard share. */
  #withLessonLayout(
    storyboard: StepShots[],
    lesson: LessonInfo,
    space: Space,
    sceneOf: SceneOf,
  ): Omit<FittedScene, "us"> {
    const scenes = this.#lessonScenes.of([storyboard], () => this.#beginLesson(storyboard, lesson));
    const layout = this.#lessonLayout.of([scenes, space], () => this.#layout(scenes, lesson, space));
    return { layout, keys: this.#keys, scene: sceneOf(widthOf(layout)) };
  }

  /**
   * Replaces `#labels` and `#keys` with those of a whole storyboard, so that they are the same at every step. Returns
   * the storyboard's scenes.
   */
  #beginLesson(storyboard: StepShots[], lesson: LessonInfo): Scene[] {
    const scenes = storyboard.flatMap(({ shots }) => shots.map(({ scene }) => scene));
    this.#labels = NO_LABELS;
    this.#keys = [];
    for (const scene of scenes) this.#addLabels(scene, lesson);
    return scenes;
  }

  /** Computes the layout from the scene at the previous width, and requests the scene again if the width changes. */
  #withOwnLayout(lesson: LessonInfo, space: Space, sceneOf: SceneOf): Omit<FittedScene, "us"> {
    const previousWidth = this.#width;
    const scene = sceneOf(previousWidth);
    this.#addLabels(scene, lesson);

    const layout = this.#layout([scene], lesson, space);
    const width = widthOf(layout);
    this.#width = width;

    // A layout with tiles draws no records, so its scenes are requested without cells. Such a scene has no labels to
    // measure. If the new layout draws records again, it is computed once more, from a scene with cells.
    const lacksCells = previousWidth.withoutCells && !layout.tiles;
    if (lacksCells) return this.#withOwnLayout(lesson, space, sceneOf);

    const isSameWidth = JSON.stringify(width) === JSON.stringify(previousWidth);
    return { layout, keys: this.#keys, scene: isSameWidth ? scene : sceneOf(width) };
  }

  /**
   * Records the label widths and the keys of a scene. Widths only grow, so that cells do not change size back and
   * forth.
   */
  #addLabels(scene: Scene, lesson: LessonInfo): void {
    this.#labels = widestLabels(scene, lesson, this.#labels);
    this.#keys = withKeysOf(scene, lesson, this.#keys);
  }

  #layout(scenes: Scene[], lesson: LessonInfo, space: Space): Layout {
    return layoutOf(scenes, lesson, space, this.#labels, this.#runKind, this.#groups);
  }
}
