// Lists files of a built site.

import { readdirSync } from "node:fs";
import { join } from "node:path";

/** The paths that the script passes to `fetchSiteFile`. Storyboards only save waiting for the engine. */
export function dataFiles(site: string, { storyboards = true } = {}): string[] {
  return ["assets", "experiments", "java", "links-v1", ...(storyboards ? ["storyboards"] : [])].flatMap((directory) =>
    readdirSync(join(site, directory))
      .filter((name) => /\.(wasm|bin|json)$/.test(name))
      .map((name) => `${directory}/${encodeURIComponent(name)}`),
  );
}
