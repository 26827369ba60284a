// Builds the site into www/dist: the wasm, the compiled experiments, the book in both languages, and the script.
// The npm package is built from it.
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { build } from "vite";

import { root } from "../../tests/support/install.mjs";
import { run } from "./command.js";
import { rustLicenses } from "./licenses.js";
import { buildPackage } from "./package.js";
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
  await step("Write the wasm's bindings", () => bindWasm(purpose));
  await assembleSite();
  // `npm start` does not wait for the package.
  if (purpose !== "quick") await step("Build the npm package", () => buildPackage(siteDirectory));
}

async function bundlePage(outDir: string): Promise<void> {
  await build({ root: join(root, "www"), logLevel: "warn", build: { outDir, emptyOutDir: true } });
  appendFileSync(join(outDir, "third-party-licenses.txt"), readFileSync(rustLicenses));
}

async function assembleSite(): Promise<void> {
  await step("Bundle the page", async () => {
    await bundlePage(siteDirectory);
    cpSync(join(root, "book/out"), join(siteDirectory, "book"), { recursive: true });
  });
  await step("Render the book's pictures", () => prerenderBook(siteDirectory));
  await step("Index the book", () => indexBook(siteDirectory));
}

/** Builds the site and the package from the wasm, experiments and book of an earlier build. */
export async function rebuildSite(): Promise<void> {
  await assembleSite();
  await step("Build the npm package", () => buildPackage(siteDirectory));
}

/** As `rebuildSite`, but leaves www/dist as it is. */
export async function rebuildPackage(): Promise<void> {
  const page = mkdtempSync(join(tmpdir(), "steplog-page-"));
  try {
    await step("Bundle the page", () => bundlePage(page));
    await step("Build the npm package", () => buildPackage(page));
  } finally {
    rmSync(page, { recursive: true });
  }
}
