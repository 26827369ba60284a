// Fits a scene into the room, and keeps it until the scene or the room changes.

import type { Around, LessonInfo, Scene, SceneOptions, Shot } from "../engine/index.js";
import { withKeysOf } from "../views/cluster/keys.js";
import { consumes } from "../views/cluster/labels.js";
import { chipsPerList, layoutOf, longestLabel, type Layout, type Space } from "../views/cluster/layout.js";
import { narrow, type Width } from "./narrow.js";
import type { OpenRun } from "./run-state.js";

/** Columns in the first request for a scene, before the labels' width is known. */
const FIRST_COLUMNS = 12;

/** Without topics, the experiment decides which are drawn. */
export interface SceneFilter extends Pick<SceneOptions, "cards"> {
  topics: string[];
}

export interface Drawing {
  scene: Scene;
  layout: Layout;
  /** The scene's instant. */
  us: number;
  keys: string[];
}

export class Drawer {
  readonly #mayTileFollowers: boolean;
  #around: Around | undefined;
  #keys: string[] = [];
  #labelColumns = 1;
  #columns = FIRST_COLUMNS;
  #withoutCells = false;
  #drawn: { inputs: unknown[]; drawing: Drawing } | undefined;

  /** A lesson's text can refer to any replica's records, so it draws them all. */
  constructor({ mayTileFollowers = false } = {}) {
    this.#mayTileFollowers = mayTileFollowers;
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
    const around = this.#around;
    return this.#cached([state, space, JSON.stringify(filter), around], () => ({
      us: state.position.us,
      ...this.#fit(state.lesson, space, (width) => session.scene({ ...width, ...filter, ...(around && { around }) })),
    }));
  }

  /** One of a step's shots. All of them get cells of one size. */
  drawShot(shot: Shot, shots: Shot[], lesson: LessonInfo, space: Space): Drawing {
    return this.#cached([shot, space], () => {
      this.#labelColumns = Math.max(this.#labelColumns, ...shots.map(({ scene }) => longestLabel(scene, lesson.cells)));
      return { us: shot.us, ...this.#fit(lesson, space, (width) => narrow(shot.scene, width)) };
    });
  }

  #cached(inputs: unknown[], draw: () => Drawing): Drawing {
    if (!this.#drawn || inputs.some((input, index) => input !== this.#drawn?.inputs[index]))
      this.#drawn = { inputs, drawing: draw() };
    return this.#drawn.drawing;
  }

  #fit(lesson: LessonInfo, space: Space, sceneOf: (width: Width) => Scene): Omit<Drawing, "us"> {
    const clients = lesson.clients.filter((client) => client.drawn);
    const consumers = clients.filter(({ kind }) => consumes(kind)).length;
    const crowd = Math.max(consumers, clients.length - consumers);
    const width = (): Width => ({
      columns: this.#columns,
      chips: chipsPerList(crowd, this.#labelColumns),
      withoutCells: this.#withoutCells,
    });
    const first = width();
    const scene = sceneOf(first);
    // Cells only grow, so that they do not jump back and forth between steps.
    this.#labelColumns = Math.max(this.#labelColumns, longestLabel(scene, lesson.cells));
    const layout = layoutOf(scene, lesson, space, this.#labelColumns, this.#mayTileFollowers);
    [this.#columns, this.#withoutCells] = [layout.columns, layout.tiles];
    // The labels' width is not known yet.
    if (first.withoutCells && !layout.tiles) return this.#fit(lesson, space, sceneOf);
    this.#keys = withKeysOf(scene, lesson.cells, this.#keys);
    return {
      layout,
      keys: this.#keys,
      scene: JSON.stringify(width()) === JSON.stringify(first) ? scene : sceneOf(width()),
    };
  }
}
