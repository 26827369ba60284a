// Keeps the texts that the reader has typed, such as Java programs, in the browser's storage. Each text has a name.
// When a button or another browser tab replaces a text, the old text becomes a backup that the reader can restore.
//
// One storage key holds all texts, and a second one all backups, oldest first. Both are encoded as URL parameters.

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

    // If another tab has stored a different text since this tab read it, that text is backed up before it is
    // overwritten.
    const stored = this.#read(TEXTS);
    if (stored.get(name) !== this.#texts.get(name)) this.#backUp(name, stored.get(name) ?? "");

    // What is written is `stored` and not `#texts`, which keeps the changes of other tabs to other names.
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

  /** Adds all texts and backups of `other` to the backups of `name`. */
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

  /**
   * Reloads `#backups`, which another tab may have changed, and returns the backups of `name` that differ from `text`.
   */
  #backupsExcept(name: string, text: string): string[] {
    this.#backups = this.#read(BACKUPS);
    return this.#backups.getAll(name).filter((backup) => backup !== text);
  }

  #setBackups(name: string, texts: string[]): void {
    this.#backups.delete(name);
    for (const text of texts.filter(Boolean).slice(-BACKUPS_MAX)) this.#backups.append(name, text);
    this.#write(BACKUPS, this.#backups);
  }

  #read(suffix: string): URLSearchParams {
    const key = this.#key + suffix;
    return new URLSearchParams(unstored.get(key) ?? readStored(key));
  }

  #write(suffix: string, texts: URLSearchParams): void {
    const key = this.#key + suffix;
    const isStored = store(key, texts.toString());
    if (isStored) unstored.delete(key);
    else unstored.set(key, texts.toString());
  }
}
