// The plan of a page's code block. It loads with the engine.

import type { Block, Chapter } from "../chapter/blocks.js";
import { planOf } from "../chapter/plan/plan.js";
import { loadEngine, loadJava, type Message } from "../engine/index.js";
import { labOf } from "./block-lab.js";

const host = { loadEngine, loadCompiler: loadJava, labOf };

/** Why a block has no Run. */
export const limitOf = (chapter: Chapter, block: Block): Promise<Message | undefined> =>
  planOf(host, chapter, block).limitOf(block);
