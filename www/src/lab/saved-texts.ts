// What the reader has typed, by name, under one key of the browser's storage. A text that a button or another tab
// replaces becomes a backup.

import { readStored, store, storedKeys } from "../dom/storage.js";

/** The most backups that one name has. A browser gives a whole site about 5 MB. */
const BACKUPS_MAX = 10;

/** The suffixes of the two storage keys. */
const TEXTS = "";
const BACKUPS = ":backups";

/** What the browser has refused to store, by key. It lasts while the page is open. */
const unstored = new Map<string, string>();

export class SavedTexts {
  readonly #key: string;
  /** The texts as this tab has read or written them. */
  readonly #texts: URLSearchParams;
  #backups: URLSearchParams;

  constructor(key: string) {
    this.#key = key;
    this.#texts = this.#read(TEXTS);
    this.#backups = this.#read(BACKUPS);
  }

  /** The keys with this prefix that have texts or backups, without the prefix. */
  static keysAfter(prefix: string): Set<string> {
    const keys = storedKeys().filter((key) => key.startsWith(prefix));
    return new Set(keys.map((key) => key.slice(prefix.length).replace(/:backups$/, "")));
  }

  get names(): string[] {
    return [...this.#texts.keys()];
  }

  get isEmpty(): boolean {
    return [...this.#texts, ...this.#backups].length === 0;
  }

  /** Whether the browser has refused to store the texts. */
  get isRefused(): boolean {
    return unstored.has(this.#key);
  }

  get(name: string): string | undefined {
    return this.#texts.get(name) ?? undefined;
  }

  /** Stores a text. An empty text removes the name. */
  set(name: string, text: string): void {
    if (text === (this.get(name) ?? "")) return;

    // Another tab may have changed the text.
    const stored = this.#read(TEXTS);
    if (stored.get(name) !== this.#texts.get(name)) this.#backUp(name, stored.get(name) ?? "");

    for (const texts of [this.#texts, stored]) {
      if (text) texts.set(name, text);
      else texts.delete(name);
    }
    this.#write(TEXTS, stored);
  }

  /** Removes the text, and keeps it as the newest backup. */
  discard(name: string): void {
    this.#backUp(name, this.get(name) ?? "");
    this.set(name, "");
  }

  /** Copies all of the other's texts and backups, as backups. */
  addBackups(name: string, other: SavedTexts): void {
    for (const text of [...other.#backups.values(), ...other.#texts.values()]) this.#backUp(name, text);
  }

  canRestore(name: string): boolean {
    return this.#backups.getAll(name).some((backup) => backup !== this.get(name));
  }

  /**
   * Makes the newest backup the text, and returns it. The previous text becomes the oldest backup, so repeated calls
   * visit every backup.
   */
  restore(name: string): string {
    const current = this.get(name) ?? "";
    const others = this.#backupsExcept(name, current);
    const newest = others.pop();
    if (newest === undefined) return current;

    this.#setBackups(name, [current, ...others]);
    this.set(name, newest);
    return newest;
  }

  #backUp(name: string, text: string): void {
    this.#setBackups(name, [...this.#backupsExcept(name, text), text]);
  }

  #backupsExcept(name: string, text: string): string[] {
    this.#backups = this.#read(BACKUPS);
    return this.#backups.getAll(name).filter((backup) => backup !== text);
  }

  #setBackups(name: string, texts: string[]): void {
    this.#backups.delete(name);
    for (const text of texts.filter(Boolean).slice(-BACKUPS_MAX)) this.#backups.append(name, text);
    this.#write(BACKUPS, this.#backups);
  }

  #read(part: string): URLSearchParams {
    return new URLSearchParams(unstored.get(this.#key + part) ?? readStored(this.#key + part));
  }

  #write(part: string, texts: URLSearchParams): void {
    if (store(this.#key + part, texts.toString())) unstored.delete(this.#key + part);
    else unstored.set(this.#key + part, texts.toString());
  }
}
