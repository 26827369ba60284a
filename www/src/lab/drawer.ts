// Fits a scene into the room, and keeps it until the scene or the room changes.

import { Memo } from "../basics/memo.js";
import type { Around, LessonInfo, Scene, SceneOptions, Shot } from "../engine/index.js";
import type { OpenRun, StepShots } from "../run/run-state.js";
import { withKeysOf } from "../views/cluster/keys.js";
import { layoutOf, widestLabels, type LabelWidths, type Layout, type Space } from "../views/cluster/layout.js";
import { narrow, type Width } from "./narrow.js";

/** Of the first request for a scene, before the labels' width is known. */
const FIRST_WIDTH: Width = { columns: 12, chips: 12, withoutCells: false };
const NO_LABELS: LabelWidths = { cell: 1, ruler: 0 };

const widthOf = ({ columns, chips, tiles }: Layout): Width => ({ columns, chips, withoutCells: tiles });

/** Without topics, the experiment decides which are drawn. */
export interface SceneFilter extends Pick<SceneOptions, "cards" | "toolsSinceUs"> {
  topics: string[];
  /** These are drawn even without a client. */
  groups?: string[] | undefined;
}

export interface Drawing {
  scene: Scene;
  layout: Layout;
  /** The scene's instant. */
  us: number;
  keys: string[];
}

type SceneOf = (width: Width) => Scene;

export class Drawer {
  readonly #isLive: boolean;
  #around: Around | undefined;
  #groups: string[] | undefined;
  #keys: string[] = [];
  #labels = NO_LABELS;
  #width = FIRST_WIDTH;
  /** Fitting a picture into its room draws one scene several times. */
  readonly #scene = new Memo<Scene>();
  readonly #drawing = new Memo<Drawing>();
  readonly #lessonScenes = new Memo<Scene[]>();
  readonly #lessonLayout = new Memo<Layout>();

  constructor({ isLive = false } = {}) {
    this.#isLive = isLive;
  }

  get hasOpenGap(): boolean {
    return this.#around !== undefined;
  }

  openGap({ partition, offset }: Around): void {
    this.#around = { partition, offset };
  }

  closeGap(): void {
    this.#around = undefined;
  }

  /** The scene at the session's position. */
  draw({ state, session }: OpenRun, space: Space, filter: SceneFilter): Drawing {
    this.#groups = filter.groups;
    const around = this.#around;
    const { lesson, position, storyboard } = state;
    const sceneOf = (width: Width): Scene => {
      const options = { ...width, ...filter, ...(around && { around }) };
      return this.#scene.of([state, JSON.stringify(options)], () => session.scene(options));
    };
    return this.#drawing.of([state, space, JSON.stringify(filter), around], () => ({
      us: position.us,
      ...(storyboard ? this.#inLesson(storyboard, lesson, space, sceneOf) : this.#fit(lesson, space, sceneOf)),
    }));
  }

  drawShot(shot: Shot, storyboard: StepShots[], lesson: LessonInfo, space: Space): Drawing {
    return this.#drawing.of([shot, space], () => ({
      us: shot.us,
      ...this.#inLesson(storyboard, lesson, space, (width) => narrow(shot.scene, width)),
    }));
  }

  /** All shots of a storyboard have one layout. */
  #inLesson(storyboard: StepShots[], lesson: LessonInfo, space: Space, sceneOf: SceneOf): Omit<Drawing, "us"> {
    const scenes = this.#lessonScenes.of([storyboard], () => {
      const scenes = storyboard.flatMap(({ shots }) => shots.map(({ scene }) => scene));
      this.#labels = NO_LABELS;
      this.#keys = [];
      for (const scene of scenes) this.#addLabels(scene, lesson);
      return scenes;
    });
    const layout = this.#lessonLayout.of([scenes, space], () => this.#layout(scenes, lesson, space));
    return { layout, keys: this.#keys, scene: sceneOf(widthOf(layout)) };
  }

  #fit(lesson: LessonInfo, space: Space, sceneOf: SceneOf): Omit<Drawing, "us"> {
    const first = this.#width;
    const scene = sceneOf(first);
    this.#addLabels(scene, lesson);
    const layout = this.#layout([scene], lesson, space);
    const width = (this.#width = widthOf(layout));
    // The labels' width is not known yet.
    if (first.withoutCells && !layout.tiles) return this.#fit(lesson, space, sceneOf);
    return {
      layout,
      keys: this.#keys,
      scene: JSON.stringify(width) === JSON.stringify(first) ? scene : sceneOf(width),
    };
  }

  /** Cells only grow, so that they do not jump back and forth. */
  #addLabels(scene: Scene, lesson: LessonInfo): void {
    this.#labels = widestLabels(scene, lesson, this.#labels);
    this.#keys = withKeysOf(scene, lesson, this.#keys);
  }

  #layout(scenes: Scene[], lesson: LessonInfo, space: Space): Layout {
    return layoutOf(scenes, lesson, space, this.#labels, this.#isLive, this.#groups);
  }
}
