// Writes "steplog/step-lab": the site's script, and a literal URL for each file that it fetches, which makes a bundler
// copy that file.
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { dataFiles } from "./site-files.js";
import { writeFile } from "./write-file.js";

/**
 * Vite 5 turns a smaller file into a data URL, whatever its query. Every reader would then download it, and the
 * documented Content Security Policy would refuse it. So the bundler gets a padded copy.
 */
const NOT_INLINED_BYTES = 4096;

export function writeBundlerEntry(dist: string): void {
  const write = (path: string, content: string | Buffer): void => writeFile(join(dist, path), content);

  // The true lengths of the padded files.
  const lengths: Record<string, number> = {};
  const urls = dataFiles(join(dist, "site")).map((path) => {
    const content = readFileSync(join(dist, "site", decodeURIComponent(path)));
    const isSmall = content.length < NOT_INLINED_BYTES;
    if (isSmall) {
      write(`padded/${decodeURIComponent(path)}`, Buffer.concat([content], NOT_INLINED_BYTES));
      lengths[path] = content.length;
    }
    // Later versions of Vite honour the query, also with a higher limit.
    const file = `./${isSmall ? "padded" : "site"}/${path}?no-inline`;
    return `  ${JSON.stringify(path)}: new URL(${JSON.stringify(file)}, import.meta.url),\n`;
  });

  // Before version 8, Vite's development server moves a dependency's .js files into its cache, which breaks such URLs.
  // It leaves a .jsx file in place; version 6 only if the import has a query.
  write(
    "site-urls.jsx",
    `export const urls = {\n${urls.join("")}};\nexport const lengths = ${JSON.stringify(lengths)};\n`,
  );

  const lookUp = (table: string): string => `async (path) => (await import("./site-urls.jsx?external")).${table}[path]`;
  write("locate.js", `globalThis.steplogFiles = { locate: ${lookUp("urls")}, lengthOf: ${lookUp("lengths")} };\n`);
  write("step-lab.js", 'import "./locate.js";\nimport "./site/step-lab.js";\n');
  write(
    "step-lab.cjs",
    "// For loaders without ES modules, such as Jest. As on a server, <step-lab> stays undefined there.\n",
  );
}
