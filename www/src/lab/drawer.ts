// Asks the engine for as much of a scene as fits, and keeps it until the position or the room changes.

import type { Around, CodeView, LessonInfo, Scene, SceneOptions } from "../engine/index.js";
import { application } from "../views/cluster/excerpt.js";
import { chipsPerList, layoutOf, longestLabel, type Layout, type Space } from "../views/cluster/layout.js";
import type { OpenRun, RunState } from "./run.js";

/** Columns in the first request for a scene, before the labels' width is known. */
const FIRST_COLUMNS = 12;

export interface Drawing {
  scene: Scene;
  layout: Layout;
  code: CodeView | undefined;
}

export class Drawer {
  readonly #showsCode: boolean;
  #around: Around | undefined;
  #labelColumns = 1;
  #columns = FIRST_COLUMNS;
  #drawn: { state: RunState; space: Space; topics: string; drawing: Drawing } | undefined;
  #code: { lesson: LessonInfo; view: CodeView } | undefined;

  constructor(showsCode = true) {
    this.#showsCode = showsCode;
  }

  openGap({ partition, offset }: Around): void {
    [this.#around, this.#drawn] = [{ partition, offset }, undefined];
  }

  closeGap(): void {
    this.#around = undefined;
  }

  /** Without `topics`, the experiment decides which are drawn. */
  draw(run: OpenRun, space: Space, topics: string[]): Drawing {
    const { state, session } = run;
    const drawn = this.#drawn;
    if (drawn?.state === state && drawn.space === space && drawn.topics === topics.join()) return drawn.drawing;
    const clients = state.lesson.clients.filter((client) => client.drawn);
    const consumers = clients.filter(({ kind }) => kind === "consumer").length;
    const crowd = Math.max(consumers, clients.length - consumers);
    const options: SceneOptions = {
      columns: this.#columns,
      chips: chipsPerList(crowd, this.#labelColumns),
      topics,
      ...(this.#around && { around: this.#around }),
    };
    let scene = session.scene(options);
    // Cells only grow, so that they do not jump back and forth between steps.
    this.#labelColumns = Math.max(this.#labelColumns, longestLabel(scene, state.lesson.cells));
    const layout = layoutOf(scene, space, this.#labelColumns);
    const [columns, chips] = [(this.#columns = layout.columns), chipsPerList(crowd, this.#labelColumns)];
    if (columns !== options.columns || chips !== options.chips) scene = session.scene({ ...options, columns, chips });
    const drawing = { scene, layout, code: this.#codeOf(scene, run) };
    this.#drawn = { state, space, topics: topics.join(), drawing };
    return drawing;
  }

  #codeOf(scene: Scene, { state: { lesson }, session }: OpenRun): CodeView | undefined {
    const client = this.#showsCode ? application(scene) : undefined;
    if (!client) return undefined;
    if (this.#code?.lesson !== lesson || this.#code.view.client !== client.name)
      this.#code = { lesson, view: session.code(client.name) };
    return this.#code.view;
  }
}
