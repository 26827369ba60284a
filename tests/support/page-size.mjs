// How much a reader loads before the first frame moves: the engine's wasm, as a server sends it.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { root } from "./install.mjs";

/** What the engine should weigh. */
export const ENGINE_KB_GOAL = 300;

/** What it may weigh until it does; ARCHITECTURE.md tells what is next. Lower it with every KB that goes. */
export const ENGINE_KB_MAX = 510;

export const gzippedKb = (path) => gzipSync(readFileSync(path), { level: 9 }).length / 1024;

export const wasmKb = (name) => gzippedKb(join(root, `www/pkg/${name}_bg.wasm`));
