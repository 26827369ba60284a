// Turns a chapter's Java listings into files that a reader can save, and pass to `steplog run` as a lab's clients.

import type { ClientListing, JavaCheck } from "../engine/index.js";

/** A listing that is the program of a lab's client. */
export interface Listing extends ClientListing {
  /** The same program as files for the command line, where no other block or hidden set-up is at hand. */
  standalone: TextFile[];
}

export interface TextFile {
  name: string;
  text: string;
}

export function standaloneFiles(client: string, { sources, supplied }: JavaCheck): TextFile[] {
  const earlierCode = supplied.filter(({ isFromEarlier }) => isFromEarlier).map(({ code }) => code);
  return sources.map(({ name, text, setup }, index) => {
    const isMain = index === 0;
    const parts = isMain ? [...earlierCode, setup, text] : [setup, text];
    return { name: isMain ? `${client}.java` : name, text: parts.filter(Boolean).join("\n") };
  });
}

/** The files of all listings. A class that several of them use is there once. */
export function javaFiles(listings: Listing[] = []): TextFile[] {
  const all = listings.flatMap(({ standalone }) => standalone);
  return all.filter(({ name }, index) => all.findIndex((other) => other.name === name) === index);
}
