// Builds the page's two wasm modules, the engine and the codecs, with their bindings into www/pkg.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

import { run, targetDirectory } from "./command.js";
import { namedBySimilarity } from "./function-order.js";
import { writeRustLicenses } from "./licenses.js";
import { root } from "./root.mjs";
import { unlessUpToDate } from "./up-to-date.js";
import { bindgen } from "./xtask.js";

/** The Cargo profile for one's own machine, or for publishing. CONTRIBUTING.md describes them. */
export type Profile = "dev" | "web-dist";

const TARGET = "wasm32-unknown-unknown";
const BINDINGS = join(root, "www/pkg");

/** LLVM inlines a function into its only caller. The resulting large stack frames have offsets that gzip badly. */
const LIMITED_INLINING = "-Cllvm-args=-inline-max-stacksize=32";

/** The codecs come first: they use one core, and at the start the build tools use the other. */
const MODULES = [
  { name: "codecs", crate: "steplog-codecs", features: "web", publishedFlags: [] },
  { name: "steplog", crate: "steplog", features: "compact-maps", publishedFlags: [LIMITED_INLINING] },
];

type Module = (typeof MODULES)[number];

/** The wasm features that rustc emits by default. Browsers have supported all of them since 2022. */
const WASM_FEATURES = [
  "bulk-memory",
  "nontrapping-float-to-int",
  "sign-ext",
  "mutable-globals",
  "reference-types",
  "multivalue",
];

export const compileWasm = (profile: Profile): Promise<void> =>
  profile === "dev" ? compileLocal() : compilePublished();

/**
 * Compiles the examples in crate/wasm. RUSTFLAGS is unset, or it would replace the optimizing flags of
 * .cargo/config.toml.
 */
function compileLocal(): Promise<void> {
  const examples = MODULES.map(({ name }) => `--example=${name}-wasm`);
  return run("cargo", ["build", "--target", TARGET, ...examples], { env: { RUSTFLAGS: undefined } });
}

async function compilePublished(): Promise<void> {
  // Keeps the builder's home directory out of panic messages.
  const cargoHome = process.env["CARGO_HOME"] ?? join(homedir(), ".cargo");
  const rustflags = JSON.stringify([`--remap-path-prefix=${cargoHome}=cargo`]);

  for (const { crate, features, publishedFlags } of MODULES)
    await run("cargo", [
      ...["rustc", "--package", crate, "--lib", "--crate-type=cdylib", "--features", features],
      ...["--profile", "web-dist", "--target", TARGET, "--config", `target.${TARGET}.rustflags=${rustflags}`],
      ...["--", ...publishedFlags],
    ]);
}

export function bindWasm(profile: Profile): Promise<void> {
  const compiled = ({ name, crate }: Module): string => {
    const file = profile === "dev" ? `debug/examples/${name}_wasm` : `${profile}/${crate.replaceAll("-", "_")}`;
    return join(targetDirectory, TARGET, `${file}.wasm`);
  };

  const bind = async (module: Module): Promise<void> => {
    await bindgen(compiled(module), module.name, BINDINGS);
    if (profile === "web-dist") await optimize(join(BINDINGS, `${module.name}_bg.wasm`));
  };

  const inputs = [
    ...MODULES.map(compiled),
    ...["wasm", "function-order", "licenses"].map((name) => `www/scripts/${name}.ts`),
  ];
  return unlessUpToDate("bindings", { inputs, outputs: [BINDINGS] }, async () => {
    rmSync(BINDINGS, { recursive: true, force: true });
    await Promise.all(MODULES.map(bind));
    await writeRustLicenses(TARGET);
  });
}

/** Drops names and puts similar functions together, which gzips better. `-Oz` takes a minute to save another 0.4%. */
async function optimize(file: string): Promise<void> {
  await wasmOpt(file, "--duplicate-function-elimination", "--reorder-functions-by-name");
  writeFileSync(file, namedBySimilarity(readFileSync(file)));
  await wasmOpt(file, "--reorder-functions-by-name");
}

function wasmOpt(file: string, ...passes: string[]): Promise<void> {
  const features = WASM_FEATURES.map((feature) => `--enable-${feature}`);
  return run(process.execPath, [
    join(root, "node_modules/binaryen/bin/wasm-opt"),
    ...passes,
    ...features,
    file,
    "-o",
    file,
  ]);
}
