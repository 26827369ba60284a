// The source of a <step-lab>, with the page's listings as the programs of its clients.

import type { Listing } from "../chapter/listing-files.js";
import { loadChunk } from "../engine/load.js";
import { documentParsed } from "../lab/inline-file.js";
import { writtenSource, type Source, type SourceAttributes } from "../lab/source.js";
import type { LabMessages } from "../messages/lab.js";

export function sourceOf(lab: SourceAttributes, text: LabMessages): Source {
  const source = writtenSource(lab, text);
  if ("experiment" in source.written) return source;

  const ofPage = async (withEdits: boolean): Promise<Listing[]> => {
    await documentParsed();
    if (!document.querySelector("step-command[as]")) return [];
    return (await loadChunk(import("./block-lab.js"))).listingsOfLab(lab, withEdits);
  };

  return {
    ...source,
    key: lab.id + source.key,
    load: async (listings) => source.load(listings ?? (await ofPage(false))),
    files: async (listings) => source.files?.(listings ?? (await ofPage(true))) ?? [],
  };
}
