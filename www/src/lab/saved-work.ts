// A reader's work in one playground, as the browser keeps it for the next visit.
//
// The "origin" is the share link that the page was opened with, if any. Work on a shared run is kept apart from the
// reader's own work: its storage keys have `:link` after the experiment's prefix. Then come these suffixes, each
// followed by the text of the origin:
//
// - `:run`: the scenario. The reader's own scenario has no suffix.
// - `:java` and `:files`: what the reader has typed in the editors.
// - `:solution`: the code with which the reader has last solved an exercise.

import { readStored, savedWorkKey, store } from "../dom/storage.js";
import { parseLink, type Link } from "../run/parse-link.js";
import { SavedScenario, continues } from "./saved-scenario.js";
import { SavedTexts } from "./saved-texts.js";

export const FILE_NAME = "experiment.toml";

export class SavedWork {
  readonly #key: string;
  /**
   * The share link that the page was opened with. Changes to a shared run are saved apart from the reader's own work.
   */
  readonly origin: Link | undefined;
  readonly scenario: SavedScenario;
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
    if (origin) this.#migrateScenario();

    this.scenario = new SavedScenario(origin ? `${this.#key}:run${origin.text}` : this.#key);
    this.java = new SavedTexts(`${this.#key}:java${this.#originText}`);
    this.files = new SavedTexts(`${this.#key}:files${this.#originText}`);
  }

  /** The origin, if `opened` is the reader's saved work on it, and is another run or scenario. */
  originReplacedBy(opened: Link): Link | undefined {
    const { origin } = this;
    if (!origin || opened.text !== this.scenario.link?.text) return undefined;
    // A link may leave out the seed and the knobs, which saved work always has.
    return continues(opened, { ...origin, seed: opened.seed, knobs: opened.knobs }) ? undefined : origin;
  }

  /** Empty if the reader has not solved the exercise. */
  get solution(): string {
    return this.#read(`:solution${this.#originText}`);
  }

  set solution(code: string) {
    this.#write(`:solution${this.#originText}`, code);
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

  /** Release 0.6.0 and earlier kept one scenario for all links, with its link under `:origin`. */
  #migrateScenario(): void {
    const link = this.#read("");
    if (!link) return;

    const isCopied = new SavedScenario(`${this.#key}:run${this.#read(":origin")}`).save(parseLink(link));
    if (isCopied) for (const suffix of ["", ":origin"]) this.#write(suffix, "");
  }

  #read(part: string): string {
    return readStored(this.#key + part);
  }

  #write(part: string, value: string): boolean {
    return store(this.#key + part, value);
  }
}
