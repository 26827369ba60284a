// The copy of the site that the npm package has.

import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

import type { ReadSiteFile } from "./single-file.js";

/**
 * The site's directory, which is beside the bundle in dist. This avoids `new URL("site", import.meta.url)`, because a
 * user's bundler would treat that as a file to copy.
 */
export const packagedSite = join(dirname(fileURLToPath(import.meta.url)), "site");

export const readPackagedSite: ReadSiteFile = (path) => readFile(join(packagedSite, decodeURIComponent(path)));
