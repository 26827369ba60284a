// Builds the page's three wasm modules and their bindings into www/pkg.
import { cpSync, existsSync, renameSync, rmSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

import { root } from "../../tests/support/install.mjs";
import { run, targetDirectory } from "./command.js";
import { writeRustLicenses } from "./licenses.js";

/** What a site is built for: one's own machine, `npm test`, or publishing. */
export type Purpose = "quick" | "test" | "publish";

export const xtask = join(targetDirectory, "debug/xtask");

const TARGET = "wasm32-unknown-unknown";

interface Module {
  name: string;
  crate: string;
  features: string;
  /** A Cargo profile. CONTRIBUTING.md describes them. */
  profile: string;
}

function modules(purpose: Purpose): Module[] {
  const profile = purpose === "quick" ? "web" : "web-dist";
  const playground: Module = {
    name: "playground",
    crate: "steplog",
    features: "playground",
    profile: { quick: "web", test: "web-test", publish: "web-dist-playground" }[purpose],
  };
  // A quick build compiles the crate once: the playground's engine can do all that the other can.
  const engine = purpose === "quick" ? playground : { ...playground, features: "", profile };
  return [
    { ...engine, name: "steplog" },
    { name: "codecs", crate: "steplog-codecs", features: "web", profile },
    playground,
  ];
}

/** What rustc emits by default. Browsers have supported all of it since 2022. */
const WASM_FEATURES = [
  "bulk-memory",
  "nontrapping-float-to-int",
  "sign-ext",
  "mutable-globals",
  "reference-types",
  "multivalue",
];

export async function compileWasm(purpose: Purpose): Promise<void> {
  // Keeps the builder's home directory out of panic messages.
  const cargoHome = process.env["CARGO_HOME"] ?? join(homedir(), ".cargo");
  const rustflags = JSON.stringify([`--remap-path-prefix=${cargoHome}=cargo`]);
  for (const { crate, features, profile } of modules(purpose))
    await run("cargo", [
      ...["rustc", "--package", crate, "--lib", "--crate-type=cdylib", "--no-default-features", "--features", features],
      ...["--profile", profile, "--target", TARGET, "--config", `target.${TARGET}.rustflags=${rustflags}`],
    ]);
}

const modifiedAt = (path: string): number => (existsSync(path) ? statSync(path).mtimeMs : 0);

export async function bindWasm(purpose: Purpose): Promise<void> {
  const bind = async ({ name, crate, profile }: Module): Promise<void> => {
    const compiled = join(targetDirectory, TARGET, profile, `${crate.replaceAll("-", "_")}.wasm`);
    const cached = join(targetDirectory, TARGET, profile, `${name}-bindings`);
    if (modifiedAt(cached) <= Math.max(modifiedAt(compiled), modifiedAt(import.meta.filename))) {
      // Renamed at the end, so an interrupted build is not mistaken for a finished one.
      const staging = `${cached}.tmp`;
      for (const stale of [cached, staging]) rmSync(stale, { recursive: true, force: true });
      await run(xtask, ["bind", compiled, name, staging]);
      if (profile.startsWith("web-dist")) await optimize(join(staging, `${name}_bg.wasm`));
      renameSync(staging, cached);
    }
    cpSync(cached, join(root, "www/pkg"), { recursive: true });
  };
  await Promise.all(modules(purpose).map(bind));
  await writeRustLicenses(TARGET);
}

/** Drops names and puts similar functions together, which gzips better. `-Oz` takes a minute to save another 0.4%. */
function optimize(file: string): Promise<void> {
  const features = WASM_FEATURES.map((feature) => `--enable-${feature}`);
  const passes = ["--duplicate-function-elimination", "--reorder-functions-by-name"];
  return run(process.execPath, [
    join(root, "node_modules/binaryen/bin/wasm-opt"),
    ...passes,
    ...features,
    file,
    "-o",
    file,
  ]);
}
