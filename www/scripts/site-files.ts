// Lists files of a built site.

import { readdirSync } from "node:fs";
import { join } from "node:path";

/**
 * The paths that the script passes to `fetchSiteFile`. Storyboards are optional: they only save waiting for the engine.
 */
export function dataFiles(site: string, { storyboards = true } = {}): string[] {
  const directories = ["assets", "experiments", "java", "links-v1"];
  if (storyboards) directories.push("storyboards");

  return directories.flatMap((directory) =>
    readdirSync(join(site, directory))
      .filter((name) => /\.(wasm|bin|json)$/.test(name))
      .map((name) => `${directory}/${encodeURIComponent(name)}`),
  );
}
