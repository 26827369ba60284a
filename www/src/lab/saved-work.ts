// Keeps a playground's scenario in the browser, as a share link, so that it survives a reload.

import { readStored, store } from "../storage.js";
import { parseLink, type Link } from "./link.js";

export class SavedWork {
  readonly #key: string | undefined;
  /** The link that the page was opened with. Work on it is kept apart from the reader's own. */
  readonly #origin: string;
  #javaDrafts: Record<string, string> | undefined;

  /** Without a name nothing is kept. That is for a hidden playground, where the reader could not see earlier work. */
  constructor(name?: string, origin?: Link) {
    this.#key = name && `steplog:${location.pathname}:${name}${origin ? ":link" : ""}`;
    this.#origin = origin?.text ?? "";
  }

  get link(): Link | undefined {
    const saved = this.#read("");
    return saved && this.#read(":origin") === this.#origin ? parseLink(saved) : undefined;
  }

  /** The text in the editor, until it is run. */
  get draft(): string {
    return this.#read(":draft");
  }

  set draft(text: string) {
    this.#write(":draft", text);
  }

  /** By name: the Java programs that were edited since they last ran. */
  get javaDrafts(): Record<string, string | undefined> {
    return (this.#javaDrafts ??= Object.fromEntries(new URLSearchParams(this.#read(":java"))));
  }

  set javaDrafts(drafts: Record<string, string | undefined>) {
    const kept = Object.entries(drafts).filter((draft): draft is [string, string] => draft[1] !== undefined);
    this.#javaDrafts = Object.fromEntries(kept);
    this.#write(":java", new URLSearchParams(kept).toString());
  }

  /** False if the browser has no room or allows no storage. */
  save(link: string): boolean {
    return this.#write(":origin", this.#origin) && this.#write("", link);
  }

  clear(): void {
    for (const part of ["", ":origin", ":draft"]) this.#write(part, "");
    this.javaDrafts = {};
  }

  #read(part: string): string {
    return this.#key ? readStored(this.#key + part) : "";
  }

  #write(part: string, value: string): boolean {
    return !this.#key || store(this.#key + part, value);
  }
}
