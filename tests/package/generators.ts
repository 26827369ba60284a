// Installs the site generators that are not on npm. Each goes into a project's node_modules/.bin, as npm's own do.
import { symlinkSync } from "node:fs";
import { join } from "node:path";

import { findOnPath } from "../support/platform.mjs";
import { newDirectory, run } from "./project.ts";

export const programsOf = (project: string): string => join(project, "node_modules/.bin");

/** Compiling these programs takes minutes, so each comes from conda-forge unless it is on PATH. */
async function installFromConda(project: string, program: string, version: string): Promise<void> {
  if (findOnPath(program)) return;
  if (!findOnPath("micromamba")) throw new Error(`This test needs ${program} on PATH, or micromamba to install it.`);

  const prefix = join(newDirectory(), "conda");
  await run(project, "micromamba", "create", "-y", "-q", "-p", prefix, "-c", "conda-forge", `${program}=${version}`);
  symlinkSync(join(prefix, "bin", program), join(programsOf(project), program));
}

/** The recipe's command is `mkdocs`, and Zensical's users write their own program in its place. */
async function installAsMkDocs(project: string, program: string, packages: string[]): Promise<void> {
  const prefix = newDirectory();
  await run(project, "python3", "-m", "venv", prefix);
  await run(project, join(prefix, "bin/pip"), "install", "-q", ...packages);
  symlinkSync(join(prefix, "bin", program), join(programsOf(project), "mkdocs"));
}

export const installHugo = (project: string): Promise<void> => installFromConda(project, "hugo", "0.162.1");

export const installMdBook = (project: string): Promise<void> => installFromConda(project, "mdbook", "0.5.2");

export const installMkDocs = (project: string): Promise<void> =>
  installAsMkDocs(project, "mkdocs", ["mkdocs==1.6.1", "mkdocs-material==9.8.4"]);

export const installZensical = (project: string): Promise<void> =>
  installAsMkDocs(project, "zensical", ["zensical==0.1.9"]);
