// Bundles the layout's scripts and stylesheets, which are in src/site/book.
import { join } from "node:path";
import { type BuildEnvironmentOptions, type Rolldown, build } from "vite";

import { LAYOUT_FILES } from "../../src/site/book/chapter-files.js";
import { noPreloadHelper } from "../no-preload-helper.js";
import { root } from "../root.mjs";

const SOURCE = join(root, "www/src/site/book");

/** The names of the bundled files, which are in the parent directory of the two languages. */
export interface Assets {
  script: string;
  stylesheet: string;
}

/** Returns the names of the files that it has written. */
async function bundle(outDir: string, entries: string[], output: Rolldown.OutputOptions = {}): Promise<string[]> {
  const options: BuildEnvironmentOptions = {
    outDir,
    emptyOutDir: false,
    assetsDir: "",
    target: "es2022",
    modulePreload: false,
    rolldownOptions: { checks: { bundlerTimings: false }, input: entries.map((entry) => join(SOURCE, entry)), output },
  };
  const result = (await build({
    configFile: false,
    plugins: [noPreloadHelper],
    root: SOURCE,
    base: "./",
    logLevel: "warn",
    build: options,
  })) as Rolldown.RolldownOutput;
  return result.output.map(({ fileName }) => fileName);
}

/** The book and the manual each get their own copy, because the npm package has the manual but not the book. */
export async function bundleAssets(outDir: string): Promise<Assets> {
  const files = await bundle(outDir, ["book.ts", "styles.css"]);

  const fileMatching = (pattern: RegExp): string => {
    const file = files.find((name) => pattern.test(name));
    if (!file) throw new Error(`The book's bundle has no file like ${pattern}`);
    return file;
  };

  return { script: fileMatching(/^book-.*\.js$/), stylesheet: fileMatching(/\.css$/) };
}

/** An author's page has its script and its styles inside it, so each is one file. */
export async function bundleChapterAssets(site: string): Promise<void> {
  await bundle(site, ["chapter.ts"], { codeSplitting: false, entryFileNames: LAYOUT_FILES.script });
  await bundle(site, ["chapter.css"], { assetFileNames: LAYOUT_FILES.stylesheet });
}
