// Loads the code that draws share groups. Few lessons have one, so it is no part of the first load.

import { loadedWithEngine } from "../../engine/index.js";
import { loadChunk } from "../../engine/load.js";

/**
 * The module shares.ts, once it has loaded. It loads with the engine, or with a storyboard that has a share consumer.
 */
export let shares: typeof import("./shares.js") | undefined;

export async function loadShares(): Promise<void> {
  shares = await loadChunk(import("./shares.js"));
}

loadedWithEngine.push(loadShares);
