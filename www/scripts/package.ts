// Builds the npm package's files into dist, from the bundled site.
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { gunzipSync } from "node:zlib";
import { type InputOptions, type OutputOptions, type Plugin, rolldown } from "rolldown";

import { withoutLinks } from "../src/report/optional-links.js";
import { writeBundlerEntry } from "./bundler-entry.js";
import { run } from "./command.js";
import { emitDeclarations } from "./declarations.js";
import { copySources } from "./experiments.js";
import { root } from "./root.mjs";

const www = join(root, "www");
const dist = join(root, "dist");
const site = join(dist, "site");

/** The site as one file. It contains the wasm, so the package leaves it out, and its bin writes it on demand. */
const SINGLE_FILE = "steplog.html";

const BROWSER_ENTRY = join(www, "src/cluster/index.ts");
const NODE_ENTRY = join(www, "src/cluster/node.ts");

/** A test environment such as jsdom lacks these globals, or has its own, which Node's functions do not accept. */
const FOR_NODE: InputOptions = {
  platform: "node",
  transform: {
    inject: {
      Blob: ["node:buffer", "Blob"],
      btoa: ["node:buffer", "btoa"],
      CompressionStream: ["node:stream/web", "CompressionStream"],
      TextDecoder: ["node:util", "TextDecoder"],
      TextEncoder: ["node:util", "TextEncoder"],
      URL: ["node:url", "URL"],
    },
  },
};

/**
 * wasm-bindgen gives each class a `Symbol.dispose` and a finalizer, in statements that keep an unused class in a
 * bundle. `createCluster` needs none of the page's classes, and nothing of ours calls `Symbol.dispose`.
 */
const removableClasses: Plugin = {
  name: "removable-classes",
  transform: {
    filter: { id: /[\\/]pkg[\\/]steplog\.js$/ },
    handler: (code) =>
      code.replace(/^if \(Symbol\.dispose\) .*$/gm, "").replaceAll("new FinalizationRegistry(", "/* @__PURE__ */ $&"),
  },
};

export async function buildPackage(siteDirectory: string): Promise<void> {
  rmSync(dist, { recursive: true, force: true });
  copySite(siteDirectory);
  copySources(dist);
  writeBundlerEntry(dist);

  await bundle({ platform: "browser", input: { browser: BROWSER_ENTRY } });
  await bundle({ ...FOR_NODE, input: { node: NODE_ENTRY, bin: join(www, "src/bin/main.ts") } });
  await bundle(
    { ...FOR_NODE, input: { node: NODE_ENTRY } },
    { format: "cjs", strict: true, entryFileNames: "[name].cjs" },
  );
  chmodSync(join(dist, "bin.js"), 0o755);

  emitDeclarations(www, [BROWSER_ENTRY, NODE_ENTRY, join(www, "src/lab/element.d.ts")], join(dist, "types"));
  await run(process.execPath, [join(dist, "bin.js"), "html", "--output", join(siteDirectory, SINGLE_FILE)]);
}

/** The book is most of the site's size, so the package has neither the book nor links to it. */
function copySite(from: string): void {
  const omitted = ["book", "step-lab.css", SINGLE_FILE];
  cpSync(from, site, { recursive: true, filter: (file) => !omitted.includes(relative(from, file)) });

  const files = readdirSync(site, { recursive: true, encoding: "utf8" });
  for (const file of files.filter((file) => file.endsWith(".html"))) {
    const page = join(site, file);
    writeFileSync(page, withoutLinks(readFileSync(page, "utf8"), "book"));
  }
}

/** The site's copy of a file of www/pkg. */
function packagedWasm(file: string): string {
  const wanted = readFileSync(join(www, "pkg", file));
  const found = readdirSync(join(site, "assets")).find(
    (name) => name.endsWith(".wasm") && gunzipSync(readFileSync(join(site, "assets", name))).equals(wanted),
  );
  if (!found) throw new Error(`www/pkg/${file} has changed since the site was bundled. Build the site again.`);
  return `./site/assets/${found}`;
}

/** Points each `new URL("…/pkg/NAME.wasm")` at the site's copy, so that the package has that file only once. */
const packagedWasmUrls: Plugin = {
  name: "packaged-wasm",
  renderChunk: (code) => code.replace(/(?<=URL(?:\$\d+)?\(")[./]+\/pkg\/(\w+\.wasm)/g, (_, file) => packagedWasm(file)),
};

/** Writes a bundle to dist. It is not minified, so that stack traces in a user's tests are readable. */
async function bundle(options: InputOptions, output: OutputOptions = {}): Promise<void> {
  const bundler = await rolldown({
    ...options,
    tsconfig: join(www, "tsconfig.json"),
    moduleTypes: { ".toml": "text" },
    plugins: [removableClasses, packagedWasmUrls],
  });
  await bundler.write({ dir: dist, chunkFileNames: "[name]-[hash].js", ...output }).finally(() => bundler.close());
}
