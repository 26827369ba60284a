import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

/** The repository's root directory. */
export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
