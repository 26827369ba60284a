// The native binary that the suites test: the `quick` build, unless STEPLOG_BINARY names another.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { root } from "../../www/scripts/root.mjs";
import { rust } from "../../www/scripts/toolchain.mjs";
import { executable } from "./platform.mjs";

/** A program of this Cargo profile, such as `examples/codec`. */
export const built = (profile, program) => join(root, "target", profile, executable(program));

export const steplog = resolve(process.env.STEPLOG_BINARY ?? built("quick", "steplog"));

/** Exits if the build fails. */
export function cargoBuild(...args) {
  rust();
  if (spawnSync("cargo", ["build", ...args], { cwd: root, stdio: "inherit" }).status !== 0) process.exit(1);
}

/** With the examples, the dependencies have the same features as in the tests, so the library is compiled only once. */
export const buildQuick = () => cargoBuild("--profile", "quick", "--bins", "--examples");

/** Makes sure that `steplog` exists and is current. */
export function buildSteplog() {
  if (!process.env.STEPLOG_BINARY) buildQuick();
}

/** The command line of the npm package's `steplog`. */
export function npmSteplog() {
  const bin = join(root, "dist/bin.js");
  if (!existsSync(bin)) throw new Error("dist/bin.js is missing. Run `npm run build` first.");
  return [process.execPath, bin];
}
