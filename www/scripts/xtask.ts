// Builds and runs crate/xtask/bind, the program that has wasm-bindgen.
import { join } from "node:path";

import { run, targetDirectory } from "./command.js";

export const compileBindgen = (options: { lowPriority: boolean }): Promise<void> =>
  run("cargo", ["build", "--package", "xtask-bind", "--profile", "xtask"], options);

export const bindgen = (...args: string[]): Promise<void> => run(join(targetDirectory, "xtask/xtask-bind"), args);
