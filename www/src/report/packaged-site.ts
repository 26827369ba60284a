// The copy of the site that the npm package has.

import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

import type { ReadSiteFile } from "./single-file.js";

/**
 * The site is beside the bundle in dist. A user's bundler would take `new URL("site", import.meta.url)` for a file to
 * copy.
 */
export const packagedSite = join(dirname(fileURLToPath(import.meta.url)), "site");

export const readPackagedSite: ReadSiteFile = (path) => readFile(join(packagedSite, decodeURIComponent(path)));
