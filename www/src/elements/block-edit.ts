// The reader's edit of a code block in the page that embeds steplog (the "host").
// Each change is saved in the browser's storage. The host's markup is never changed.

import { normalized } from "../chapter/revised-block.js";
import { CodeBlock } from "../dom/code-block.js";
import { SavedTexts } from "../lab/saved-texts.js";
import { earlierEdits } from "./earlier-edits.js";
import { edits } from "./page-chapter.js";

export class BlockEdit {
  readonly block: CodeBlock;
  /** The author's text, normalized. */
  readonly #original: string;
  readonly #saved: SavedTexts;
  /** Edits of earlier versions of this block. The reader sees the new text, but can restore those. */
  readonly #earlier: SavedTexts[];
  #occurrence: number | undefined;

  constructor(block: CodeBlock) {
    this.block = block;
    this.#original = normalized(block.text);
    // The key has the author's text, so an edit stays with its block when the author adds others.
    const prefix = `steplog:${location.pathname}:block:`;
    this.#saved = new SavedTexts(prefix + this.#original);
    this.#earlier = earlierEdits(prefix, this.#original);

    const saved = this.#saved.isEmpty ? undefined : this.#saved.get(this.#name);
    if (saved) edits.set(block.code, saved);
    else edits.delete(block.code);
  }

  /**
   * The name under which the edit is saved. Blocks with equal texts share a storage key, so the name is this block's
   * index among them. Finding it reads the whole page, so it is computed only when an edit needs it.
   */
  get #name(): string {
    this.#occurrence ??= CodeBlock.inside(document)
      .filter(({ text }) => normalized(text) === this.#original)
      .findIndex(({ code }) => code === this.block.code);
    return String(this.#occurrence);
  }

  get isOpen(): boolean {
    return edits.has(this.block.code);
  }

  get text(): string {
    return edits.get(this.block.code) ?? this.block.text;
  }

  set text(text: string) {
    edits.set(this.block.code, text);
    // Saving an empty text removes the saved edit.
    this.#saved.set(this.#name, this.isChanged ? text : "");
  }

  open(): void {
    edits.set(this.block.code, this.text);
  }

  get isChanged(): boolean {
    return this.isOpen && this.text.trim() !== this.block.text.trim();
  }

  get isSaved(): boolean {
    return !this.#saved.isRefused;
  }

  /** Whether the host has removed the block, or has put another listing in its element. */
  get isStale(): boolean {
    return !this.block.code.isConnected || normalized(this.block.text) !== this.#original;
  }

  get canRestore(): boolean {
    if (this.#earlier.some(({ isEmpty }) => !isEmpty)) return true;
    return !this.#saved.isEmpty && this.#saved.canRestore(this.#name);
  }

  /** Restores an edit that `reset`, another tab or the author has replaced, and returns its text. */
  takeBackup(): string {
    const earlier = this.#earlier.find(({ isEmpty }) => !isEmpty);
    if (earlier) this.#saved.takeBackupFrom(earlier, this.#name);
    return this.#saved.restore(this.#name);
  }

  /** Shows the author's text, also on later visits. */
  reset(): void {
    if (this.isChanged) this.#saved.discard(this.#name);
    edits.delete(this.block.code);
  }
}
