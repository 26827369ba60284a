// Installs what the build needs, if it is missing: Rust's wasm target and the npm packages.
// Importing this module adds Cargo's bin directory to PATH.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";

import { root } from "./root.mjs";
import { spawnable } from "./spawnable.mjs";

const cargoBin = join(process.env.CARGO_HOME ?? join(homedir(), ".cargo"), "bin");
process.env.PATH = `${process.env.PATH}${delimiter}${cargoBin}`;

/** The program's first line of version output, or null if it cannot be run. */
export function version(program, ...args) {
  const result = spawnSync(program, args.length ? args : ["--version"], { encoding: "utf8" });
  return result.status === 0 ? `${result.stdout}${result.stderr}`.split("\n")[0] : null;
}

export function install(what, command, ...args) {
  console.log(`installing ${what} (once): ${command} ${args.join(" ")}`);
  const result = spawnSync(...spawnable(command, args), { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
  if (result.status !== 0) throw new Error(`could not install ${what}; install it by hand and run this again`);
}

export function rustTargets(...wanted) {
  const targets = spawnSync("rustup", ["target", "list", "--installed"], { cwd: root, encoding: "utf8" });
  const missing = targets.status === 0 ? wanted.filter((target) => !targets.stdout.includes(target)) : [];
  for (const target of missing) install(`the target ${target}`, "rustup", "target", "add", target);
}

/** Installs the wasm target. rust-toolchain.toml names it and the toolchain, so rustup fetches both automatically. */
export function rust() {
  if (!version("cargo")) throw new Error("Rust is missing: install rustup from https://rustup.rs and run this again");
  rustTargets("wasm32-unknown-unknown");
}

/** Installs the npm packages of package-lock.json. It compares versions, because every checkout changes file times. */
export function packages() {
  // The lock file lists the project itself under the empty path.
  const isMissing = ([path, { version, optional }]) =>
    path !== "" && !optional && readJson(path, "package.json")?.version !== version;
  if (Object.entries(readJson("package-lock.json").packages).some(isMissing))
    install("npm packages", "npm", "ci", "--no-audit", "--no-fund");
}

/** Parses a file of the repository. It returns undefined if the file does not exist. */
function readJson(...path) {
  const file = join(root, ...path);
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
}
