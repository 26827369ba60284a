// Keeps a playground's scenario in the browser, as a share link, so that it survives a reload.

import { readStored, store } from "../storage.js";
import { parseLink, type Link } from "./link.js";

export class SavedWork {
  readonly #key: string;
  /** The link that the page was opened with. Work on it is kept apart from the reader's own. */
  readonly #origin: string;

  constructor(name: string, origin: Link | undefined) {
    this.#key = `steplog:${location.pathname}:${name}${origin ? ":link" : ""}`;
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

  /** False if the browser has no room or allows no storage. */
  save(link: string): boolean {
    return this.#write(":origin", this.#origin) && this.#write("", link);
  }

  clear(): void {
    for (const part of ["", ":origin", ":draft"]) this.#write(part, "");
  }

  #read(part: string): string {
    return readStored(this.#key + part);
  }

  #write(part: string, value: string): boolean {
    return store(this.#key + part, value);
  }
}
