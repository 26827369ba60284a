// Finds the address of a chapter's brokers, which `steplog check --fix` writes in place of ZooKeeper's.

import { shellQuoted } from "../../basics/shell-words.js";
import type { Block, Chapter } from "../../chapter/blocks.js";
import { typedCommands } from "../../chapter/for-real/bash-commands.js";
import { compileBlock } from "../../chapter/listings.js";
import type { Engine } from "../../engine/index.js";
import { rootTranscript } from "../../run/transcript.js";

/** An address as one word for a shell. Undefined stands for one that the text does not tell, such as a variable. */
type Written = string | undefined;

function addressesInCommands(engine: Engine, { text }: Block): Written[] {
  const asRoot = rootTranscript(text)?.map(({ line }) => line);
  return typedCommands(engine, asRoot?.join("\n") ?? text).flatMap(({ addresses, hasUnknownAddress }) =>
    hasUnknownAddress ? [...addresses, undefined] : addresses,
  );
}

function addressesInListing(engine: Engine, chapter: Chapter, block: Block): Written[] {
  const { calls } = compileBlock(engine, chapter, block);
  return calls.flatMap(({ arguments: [key, value] }): Written[] => {
    if (!key?.strings.includes("bootstrap.servers")) return [];
    return value?.strings.length ? value.strings.map((address) => shellQuoted(address)) : [undefined];
  });
}

/** The one address that a chapter's commands and listings give for its brokers, or else why there is none. */
export interface BrokerAddress {
  address?: string;
  refusal?: "noAddress" | "severalAddresses";
}

export function brokerAddressOf(engine: Engine, chapter: Chapter): BrokerAddress {
  const written = chapter.blocks.flatMap((block) =>
    block.language === "java" ? addressesInListing(engine, chapter, block) : addressesInCommands(engine, block),
  );

  const [address, ...others] = new Set(written);
  if (others.length > 0) return { refusal: "severalAddresses" };
  return address === undefined ? { refusal: "noAddress" } : { address };
}
