// Where a <step-lab> gets its experiment from. If the lab has a file, Java listings in the page (`<step-command as>`)
// supply the programs of that file's clients.

import type { Listing } from "../chapter/listing-files.js";
import { loadChunk } from "../engine/load.js";
import { documentParsed } from "../lab/inline-file.js";
import { writtenSource, type Source, type SourceAttributes } from "../lab/source.js";
import type { LabMessages } from "../messages/lab.js";

export function sourceOf(lab: SourceAttributes, text: LabMessages): Source {
  const source = writtenSource(lab, text);
  if ("experiment" in source.written) return source;

  const pageListings = async (options: { withEdits: boolean }): Promise<Listing[]> => {
    await documentParsed();
    if (!document.querySelector("step-command[as]")) return [];
    return (await loadChunk(import("./block-lab.js"))).listingsOfLab(lab, options);
  };

  return {
    ...source,
    key: lab.id + source.key,
    // The lab itself runs the author's listings. The files for a real run include the reader's edits.
    load: async (listings) => source.load(listings ?? (await pageListings({ withEdits: false }))),
    files: async (listings) => source.files?.(listings ?? (await pageListings({ withEdits: true }))) ?? [],
  };
}
