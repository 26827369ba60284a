// Asks the chapter's planner whether a page's code block can run. This module loads with the engine.

import type { Block, Chapter } from "../chapter/blocks.js";
import { planOf } from "../chapter/plan/plan.js";
import { loadEngine, loadJava, type Message } from "../engine/index.js";
import { labOf } from "./block-lab.js";

const host = { loadEngine, loadCompiler: loadJava, labOf };

/** The reason why a block cannot run and so gets no Run button, or undefined if it can run. */
export const limitOf = (chapter: Chapter, block: Block): Promise<Message | undefined> =>
  planOf(host, chapter, block).limitOf(block);
