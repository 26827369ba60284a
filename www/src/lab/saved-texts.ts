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

function setOrDelete(texts: URLSearchParams, name: string, text: string): void {
  if (text) texts.set(name, text);
  else texts.delete(name);
}

export class SavedTexts {
  readonly #key: string;
  /** The texts as this tab has read or written them. Those in the storage differ if another tab has written since. */
  readonly #texts: URLSearchParams;
  /** The backups as last read. Each change reads them again first, to keep what other tabs have added. */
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
    const isChangedByOtherTab = stored.get(name) !== this.#texts.get(name);
    if (isChangedByOtherTab) this.#backUp(name, stored.get(name) ?? "");

    // What is written is `stored` and not `#texts`, which keeps the changes of other tabs to other names.
    setOrDelete(this.#texts, name, text);
    setOrDelete(stored, name, text);
    this.#write(TEXTS, stored);
  }

  /** Removes the text, and keeps it as the newest backup. */
  discard(name: string): void {
    this.#backUp(name, this.get(name) ?? "");
    this.set(name, "");
  }

  /** Moves a text of `other`, or else its newest backup, so that it becomes the newest backup of `name`. */
  takeBackupFrom(other: SavedTexts, name: string): void {
    other.#reloadBackups();
    const lastText = [...other.#texts].at(-1);
    const newestBackup = [...other.#backups].at(-1);
    const entry = lastText ?? newestBackup;
    if (!entry) return;

    const [otherName, text] = entry;
    this.#backUp(name, text);
    if (unstored.has(this.#key + BACKUPS)) return;
    other.set(otherName, "");
    other.#setBackups(otherName, other.#backupsExcept(otherName, text));
  }

  canRestore(name: string): boolean {
    return this.#backups.getAll(name).some((backup) => backup !== this.get(name));
  }

  /**
   * Makes the newest backup the text, and returns it. The previous text becomes the oldest backup, so repeated calls
   * visit every backup. If no backup differs from the text, the text stays.
   */
  restore(name: string): string {
    const current = this.get(name) ?? "";
    this.#reloadBackups();
    const others = this.#backupsExcept(name, current);
    const newest = others.pop();
    if (newest === undefined) return current;

    this.#setBackups(name, [current, ...others]);
    this.set(name, newest);
    return newest;
  }

  /** Makes `text` the newest backup of `name`, in place of any equal one. */
  #backUp(name: string, text: string): void {
    this.#reloadBackups();
    this.#setBackups(name, [...this.#backupsExcept(name, text), text]);
  }

  #reloadBackups(): void {
    this.#backups = this.#read(BACKUPS);
  }

  #backupsExcept(name: string, text: string): string[] {
    return this.#backups.getAll(name).filter((backup) => backup !== text);
  }

  /** Stores the backups of `name`, oldest first. Empty texts are dropped, and so are the oldest beyond the limit. */
  #setBackups(name: string, texts: string[]): void {
    const kept = texts.filter((text) => text !== "").slice(-BACKUPS_MAX);
    this.#backups.delete(name);
    for (const text of kept) this.#backups.append(name, text);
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
