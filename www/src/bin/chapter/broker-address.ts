// The addresses that a chapter's commands and listings have, and the one that `steplog check --fix` writes in place of
// ZooKeeper's.

import { shellQuoted } from "../../basics/shell-words.js";
import type { Block, Chapter } from "../../chapter/blocks.js";
import { typedCommands } from "../../chapter/for-real/bash-commands.js";
import { compileBlock } from "../../chapter/listings.js";
import type { Engine, WrittenAddress } from "../../engine/index.js";
import { rootTranscript } from "../../run/transcript.js";

function addressesInCommands(engine: Engine, { text }: Block): WrittenAddress[] {
  const asRoot = rootTranscript(text)?.map(({ line }) => line);
  return typedCommands(engine, asRoot?.join("\n") ?? text).flatMap(({ addresses }) => addresses);
}

function addressesInListing(engine: Engine, chapter: Chapter, block: Block): WrittenAddress[] {
  const { calls } = compileBlock(engine, chapter, block);
  return calls.flatMap(({ arguments: [key, value] }): WrittenAddress[] => {
    if (!key?.strings.includes("bootstrap.servers")) return [];
    if (!value?.strings.length) return [{ isZookeeper: false }];
    return value.strings.map((address) => ({ text: shellQuoted(address), isZookeeper: false }));
  });
}

export const writtenAddresses = (engine: Engine, chapter: Chapter, blocks: Block[]): WrittenAddress[] =>
  blocks.flatMap((block) =>
    block.language === "java" ? addressesInListing(engine, chapter, block) : addressesInCommands(engine, block),
  );

/** The one address that a chapter's commands and listings give for its brokers, or else why there is none. */
export interface BrokerAddress {
  address?: string;
  refusal?: "noAddress" | "severalAddresses";
}

export function brokerAddressOf(engine: Engine, chapter: Chapter): BrokerAddress {
  const written = writtenAddresses(engine, chapter, chapter.blocks);
  const brokers = new Set(written.filter(({ isZookeeper }) => !isZookeeper).map(({ text }) => text));
  const zookeepers = new Set(written.filter(({ isZookeeper }) => isZookeeper).map(({ text }) => text));
  // An address such as `localhost:9092` means something else in each container.
  const places = new Set(written.map(({ container }) => container));

  const isAmbiguous = [brokers, zookeepers, places].some(({ size }) => size > 1);
  const [address] = brokers;
  if (address === undefined) return { refusal: brokers.size > 1 ? "severalAddresses" : "noAddress" };
  return isAmbiguous ? { refusal: "severalAddresses" } : { address };
}
