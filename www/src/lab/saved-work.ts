// Keeps a playground's scenario in the browser, as a share link, so that it survives a reload.
//
// The "origin" is the share link that the page was opened with, if any. Work on a shared run is kept apart from the
// reader's own work: its storage keys have `:link` after the experiment's prefix. Then come these suffixes:
//
// - none: the scenario.
// - `:origin`: the origin with which the scenario was saved.
// - `:java` and `:files`, followed by the text of the origin: what the reader has typed in the editors.

import { readStored, savedWorkKey, store } from "../dom/storage.js";
import { parseLink, type Link } from "../run/parse-link.js";
import { SavedTexts } from "./saved-texts.js";

export const FILE_NAME = "experiment.toml";

export class SavedWork {
  readonly #key: string;
  /**
   * The share link that the page was opened with. Changes to a shared run are saved apart from the reader's own work.
   */
  readonly origin: Link | undefined;
  /** The text in the Java editor, by program. It is kept whether or not it has run, and whatever happens to the run. */
  readonly java: SavedTexts;
  /** The experiment file in the editor, under `FILE_NAME`, until it is run. */
  readonly files: SavedTexts;

  constructor(name: string, origin?: Link) {
    this.#key = savedWorkKey(name) + (origin ? ":link" : "");
    this.origin = origin;

    // Migrate what release 0.3.0 and earlier have stored. They kept the edited file under `:draft`, and the Java of all
    // links under one key.
    const draft = this.#read(":draft");
    if (draft) this.#migrate(":draft", ":files", new URLSearchParams({ [FILE_NAME]: draft }).toString());
    if (origin) this.#migrate(":java", ":java", this.#read(":java"));

    this.java = new SavedTexts(`${this.#key}:java${this.#originText}`);
    this.files = new SavedTexts(`${this.#key}:files${this.#originText}`);
  }

  get #originText(): string {
    return this.origin?.text ?? "";
  }

  /** Stores `texts` under the new suffix and the link to which they belong. If that succeeds, it clears the old key. */
  #migrate(oldSuffix: string, newSuffix: string, texts: string): void {
    if (!texts) return;

    const origin = this.#read(":origin") || this.#originText;
    const isCopied = this.#write(newSuffix + origin, texts);
    if (isCopied) this.#write(oldSuffix, "");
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
