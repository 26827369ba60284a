// Installs the site generators that are not on npm. Each goes into a project's node_modules/.bin, as npm's own do.
import { symlinkSync } from "node:fs";
import { join } from "node:path";

import { findOnPath } from "../support/platform.mjs";
import { newDirectory, run } from "./project.ts";

export const programsOf = (project: string): string => join(project, "node_modules/.bin");

/** Compiling mdBook takes minutes, so it comes from conda-forge unless it is on PATH. */
export async function installMdBook(project: string): Promise<void> {
  if (findOnPath("mdbook")) return;
  if (!findOnPath("micromamba")) throw new Error("This test needs mdbook on PATH, or micromamba to install it.");

  const prefix = join(newDirectory(), "conda");
  await run(project, "micromamba", "create", "-y", "-q", "-p", prefix, "-c", "conda-forge", "mdbook=0.5.2");
  symlinkSync(join(prefix, "bin/mdbook"), join(programsOf(project), "mdbook"));
}

export async function installMkDocs(project: string): Promise<void> {
  const prefix = newDirectory();
  await run(project, "python3", "-m", "venv", prefix);
  await run(project, join(prefix, "bin/pip"), "install", "-q", "mkdocs==1.6.1", "mkdocs-material==9.8.4");
  symlinkSync(join(prefix, "bin/mkdocs"), join(programsOf(project), "mkdocs"));
}
