// Builds the site into www/dist: the wasm, the compiled experiments, the book in both languages, and the script.
import { cpSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "vite";

import { root } from "../../tests/support/install.mjs";
import { run } from "./command.js";
import { prerenderBook } from "./prerender.js";
import { step } from "./progress.js";
import { indexBook } from "./search.js";
import { type Purpose, bindWasm, compileWasm, xtask } from "./wasm.js";

export const siteDirectory = join(root, "www/dist");

interface SiteOptions {
  purpose: Purpose;
  /** Experiment files to include beside the built-in ones. */
  files: string[];
  /** Uses target/debug/xtask as it is. `npm test` builds it with the tests, which saves a compilation of the library. */
  reuseXtask?: boolean;
}

export async function buildSite({ purpose, files, reuseXtask }: SiteOptions): Promise<void> {
  const buildContent = async (): Promise<void> => {
    if (!reuseXtask) await step("Compile the build tools", () => run("cargo", ["build", "--package", "xtask"]));
    await step("Render the experiments and the book", async () => {
      await run(xtask, ["experiments", ...files.map((file) => resolve(file))]);
      await run(xtask, ["book"]);
    });
  };
  await Promise.all([step("Compile the engine to wasm", () => compileWasm(purpose)), buildContent()]);
  await step("Bundle the page", async () => {
    await bindWasm(purpose);
    await build({ root: join(root, "www"), logLevel: "warn" });
    cpSync(join(root, "book/out"), join(siteDirectory, "book"), { recursive: true });
  });
  await step("Render the book's pictures", () => prerenderBook(siteDirectory));
  await step("Index the book", () => indexBook(siteDirectory));
}
