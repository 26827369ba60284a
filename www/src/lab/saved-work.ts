// Keeps a playground's scenario in the browser, as a share link, so that it survives a reload.

import { readStored, savedWorkKey, store } from "../dom/storage.js";
import { parseLink, type Link } from "../run/parse-link.js";
import { SavedTexts } from "./saved-texts.js";

export const FILE_NAME = "experiment.toml";

export class SavedWork {
  readonly #key: string;
  /** The link that the page was opened with. Work on it is kept apart from the reader's own. */
  readonly origin: Link | undefined;
  /** The Java in the editor by program, whether or not it has run. No change of the run removes it. */
  readonly java: SavedTexts;
  /** The experiment file in the editor, under `FILE_NAME`, until it is run. */
  readonly files: SavedTexts;

  constructor(name: string, origin?: Link) {
    this.#key = savedWorkKey(name) + (origin ? ":link" : "");
    this.origin = origin;

    // Up to release 0.3.0, all links shared their texts, and the file had a key of its own.
    const draft = this.#read(":draft");
    if (draft) this.#migrate(":draft", ":files", new URLSearchParams({ [FILE_NAME]: draft }).toString());
    if (origin) this.#migrate(":java", ":java", this.#read(":java"));

    this.java = new SavedTexts(`${this.#key}:java${this.#originText}`);
    this.files = new SavedTexts(`${this.#key}:files${this.#originText}`);
  }

  get #originText(): string {
    return this.origin?.text ?? "";
  }

  /** Moves texts from an old key to that of the link to which they belong. */
  #migrate(from: string, to: string, texts: string): void {
    if (!texts) return;

    const origin = this.#read(":origin") || this.#originText;
    const isCopied = this.#write(to + origin, texts);
    if (isCopied) this.#write(from, "");
  }

  /** The saved scenario, unless it was saved for another origin. */
  get link(): Link | undefined {
    const saved = this.#read("");
    return saved && this.#read(":origin") === this.#originText ? parseLink(saved) : undefined;
  }

  /** Returns false if the browser has no room or allows no storage. */
  save(link: string): boolean {
    return this.#write(":origin", this.#originText) && this.#write("", link);
  }

  /** Removes the saved scenario, but not what the reader has typed. */
  clearScenario(): void {
    for (const part of ["", ":origin"]) this.#write(part, "");
  }

  #read(part: string): string {
    return readStored(this.#key + part);
  }

  #write(part: string, value: string): boolean {
    return store(this.#key + part, value);
  }
}
