// Runs `wasm-pack test --headless --chrome` with the browser and the driver that the other tests find.
// `--install` only installs wasm-pack and its test runner.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { chromedriver, chromium, wasmPack, wasmTestRunner } from "../support/install.mjs";
import { findOnPath } from "../support/platform.mjs";
import { temporaryDirectory } from "../support/processes.mjs";

/** These tests simulate little, so the optimizing flags of .cargo/config.toml would cost more than they save. */
const UNOPTIMIZED = "-Cdebug-assertions=off -Cdebuginfo=0 -Cstrip=debuginfo";

const command = wasmPack();
wasmTestRunner();
if (process.argv.includes("--install")) process.exit(0);

const capabilities = join(temporaryDirectory("wasm-pack"), "webdriver.json");
writeFileSync(capabilities, JSON.stringify({ "goog:chromeOptions": { binary: chromium() } }));
const driver = chromedriver() === findOnPath("chromedriver") ? [] : ["--chromedriver", chromedriver()];
const { status } = spawnSync(command, ["test", "--headless", "--chrome", ...driver], {
  cwd: root,
  env: { ...process.env, RUSTFLAGS: UNOPTIMIZED, WASM_BINDGEN_TEST_WEBDRIVER_JSON: capabilities },
  stdio: "inherit",
});
process.exitCode = status ?? 1;
