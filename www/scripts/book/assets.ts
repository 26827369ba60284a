// Bundles the script and stylesheet of the book and the manual. Each gets its own copy of the bundle, because the npm
// package has the manual but not the book.
import { join } from "node:path";
import { type Rolldown, build } from "vite";

import { noPreloadHelper } from "../no-preload-helper.js";
import { root } from "../root.mjs";

/** The names of the bundled files, which are in the parent directory of the two languages. */
export interface Assets {
  script: string;
  stylesheet: string;
}

export async function bundleAssets(outDir: string): Promise<Assets> {
  const source = join(root, "www/src/site/book");
  const { output } = (await build({
    configFile: false,
    plugins: [noPreloadHelper],
    root: source,
    base: "./",
    logLevel: "warn",
    build: {
      outDir,
      emptyOutDir: false,
      assetsDir: "",
      target: "es2022",
      modulePreload: false,
      rolldownOptions: {
        checks: { bundlerTimings: false },
        input: [join(source, "book.ts"), join(source, "styles.css")],
      },
    },
  })) as Rolldown.RolldownOutput;

  const fileMatching = (pattern: RegExp): string => {
    const file = output.find(({ fileName }) => pattern.test(fileName));
    if (!file) throw new Error(`The book's bundle has no file like ${pattern}`);
    return file.fileName;
  };

  return { script: fileMatching(/^book-.*\.js$/), stylesheet: fileMatching(/\.css$/) };
}
