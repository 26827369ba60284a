// Asks the chapter's planner whether a page's code block can run, and as what program. This module loads with the engine.

import type { Block, Chapter } from "../chapter/blocks.js";
import { planOf } from "../chapter/plan/plan.js";
import { loadEngine, loadJava, type JavaCheck, type Message } from "../engine/index.js";
import { labOf } from "./block-lab.js";

const host = { loadEngine, loadCompiler: loadJava, labOf };

/** The reason why a block cannot run and so gets no Run button, or undefined if it can run. */
export const limitOf = (chapter: Chapter, block: Block): Promise<Message | undefined> =>
  planOf(host, chapter, block).limitOf(block);

export const compileForRun = (chapter: Chapter, block: Block, args: string[] = []): Promise<JavaCheck> =>
  planOf(host, chapter, block).compileForRun(chapter, block, args);
