// The files with which `steplog run` repeats what a listing does in its lab.

import type { ClientListing, JavaCheck } from "../engine/index.js";

/** A listing that is the program of a lab's client. */
export interface Listing extends ClientListing {
  /** The same for the command line, where no other block or hidden set-up is at hand. */
  standalone: TextFile[];
}

export interface TextFile {
  name: string;
  text: string;
}

export function standaloneFiles(client: string, { sources, supplied }: JavaCheck): TextFile[] {
  const copied = supplied.flatMap(({ isFromEarlier, code }) => (isFromEarlier ? code : []));
  return sources.map(({ name, text, setup }, index) => ({
    name: index === 0 ? `${client}.java` : name,
    text: [...(index === 0 ? copied : []), setup, text].filter(Boolean).join("\n"),
  }));
}

/** A class that several listings use is there once. */
export function javaFiles(listings: Listing[] = []): TextFile[] {
  const all = listings.flatMap(({ standalone }) => standalone);
  return all.filter(({ name }, index) => all.findIndex((other) => other.name === name) === index);
}
