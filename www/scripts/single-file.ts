// Adds to a bundled site what src/report/single-file.ts needs to write a page as one file.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Rolldown, build } from "vite";

import { SINGLE_FILE_PATHS, SINGLE_FILE_SCRIPT } from "../src/report/single-file.js";
import { root } from "./root.mjs";
import { dataFiles } from "./site-files.js";

const www = join(root, "www");

/** Bundles the site's script without code splitting. The result names the wasm files as the site's script does. */
export async function bundleSingleFileScript(site: string): Promise<void> {
  const { output } = (await build({
    root: www,
    logLevel: "warn",
    build: { write: false, license: false, chunkSizeWarningLimit: Infinity },
    plugins: [
      {
        name: "single-chunk",
        // Options that are passed to `build` would be merged with the site's entry points.
        config(config) {
          const input = join(www, "src/site/single-file-page.ts");
          config.build = { ...config.build, rolldownOptions: { input, output: { codeSplitting: false } } };
        },
      },
    ],
  })) as Rolldown.RolldownOutput;
  writeFileSync(join(site, SINGLE_FILE_SCRIPT), output[0].code);
  writeFileSync(join(site, SINGLE_FILE_PATHS), JSON.stringify(dataFiles(site, { storyboards: false })));
}
