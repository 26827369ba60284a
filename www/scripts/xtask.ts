// Builds and runs crate/xtask, which has wasm-bindgen and mdBook.
import { join } from "node:path";

import { run, targetDirectory } from "./command.js";

export const compileXtask = (lowPriority: boolean): Promise<void> =>
  run("cargo", ["build", "--package", "xtask", "--profile", "xtask"], { lowPriority });

export const xtask = (...args: string[]): Promise<void> => run(join(targetDirectory, "xtask/xtask"), args);
