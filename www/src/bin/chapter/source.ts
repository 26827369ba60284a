// Reads a chapter's Markdown as a list of lines, and expands its includes in the syntax of VitePress, mdBook or
// Docusaurus. Each line remembers where it is written, so that errors can name the file and the line.

import { existsSync, realpathSync } from "node:fs";
import { dirname } from "node:path";

import { messageOf } from "../../messages/error-message.js";
import type { Language } from "../../messages/language.js";
import { type TextFile, isChapter, readTextWithBytes } from "../experiment-file.js";
import { type FrontMatter, readFrontMatter } from "./front-matter.js";
import { type ChapterMessages, chapterMessages } from "./messages.js";
import { Project } from "./project.js";
import { withPlainFences } from "../markdown/docusaurus.js";
import { INCLUDE, type Include, parseInclude, selectLines } from "../markdown/includes.js";

/** A few files that each include the next one several times would fill the memory. */
const INCLUDED_LINES_MAX = 100_000;

export interface Place {
  /** The line in the chapter's own file. Included text has the line that includes it. */
  line: number;
  /** Where included text is written. */
  origin?: { file: string; line: number };
}

export interface Line extends Place {
  text: string;
}

const withLineFeeds = (text: string): string => text.replace(/\r\n?/g, "\n");

export class Source {
  readonly path: string;
  readonly language: Language;
  /** The file as it was read. It may have been saved since. */
  readonly content: TextFile;
  readonly project: Project;
  readonly frontMatter: FrontMatter | undefined;
  readonly lines: Line[];
  /** Markup that cannot mean what its author wanted, each as `FILE:LINE: why`. `report` adds to this list. */
  readonly mistakes: string[] = [];
  /** The real path of each file that it includes. */
  readonly includedFiles = new Set<string>();
  /** The line of each warning, by its text. */
  readonly #warnings = new Map<string, number>();
  #includedLines = 0;

  /**
   * `given` are the paths of the command line. A folder among them can be the chapter's project.
   * `markdown` takes the place of the file's text, and the file then need not exist.
   */
  constructor(path: string, language: Language, given?: string[], markdown?: string) {
    this.path = path;
    this.language = language;
    this.content = markdown === undefined ? readTextWithBytes(path) : { bytes: Buffer.from(markdown), text: markdown };
    const text = withLineFeeds(this.content.text);
    this.project = new Project(dirname(path), given);
    this.frontMatter = this.#readFrontMatter(text, { line: 1 });

    const lines = text.split("\n").map((text, index) => ({ text, line: index + 1 }));
    const enclosing = existsSync(path) ? [realpathSync(path)] : [];
    this.lines = this.#expandAll(lines.slice(this.frontMatter?.lineCount), enclosing);
  }

  get say(): ChapterMessages {
    return chapterMessages[this.language];
  }

  /** What the author's site may show in another way, each as `FILE:LINE: why`. */
  get warnings(): string[] {
    return [...this.#warnings].sort(([, lineA], [, lineB]) => lineA - lineB).map(([text]) => text);
  }

  /** The place of `lines[index]`. The Markdown parser identifies a line by this index. */
  placeOf(index: number): Place {
    return this.lines[index] ?? { line: 1 };
  }

  report(place: Place, mistake: string): void {
    this.mistakes.push(this.describe(place, mistake));
  }

  warn(place: Place, warning: string): void {
    this.#warnings.set(this.describe(place, warning), place.line);
  }

  describe({ line, origin }: Place, text: string): string {
    return `${this.path}:${line}: ${origin ? `${origin.file}:${origin.line}: ` : ""}${text}`;
  }

  /** Reads the file of a VitePress snippet, `<<< path`, without expanding includes in it. Undefined after an error. */
  snippet(include: Include, place: Place): Line[] | undefined {
    try {
      return this.#read(this.#find(include, place), include, place);
    } catch (error) {
      this.report(place, this.say.notIncluded(messageOf(error, this.language)));
      return undefined;
    }
  }

  #find(include: Include, place: Place): string {
    const [file, other] = this.project.findIncluded(include, place.origin?.file);
    if (other) this.warn(place, this.say.severalFiles(include.path, file, other));
    return file;
  }

  #readFrontMatter(text: string, place: Place): FrontMatter | undefined {
    const frontMatter = readFrontMatter(text);
    if (frontMatter !== "unclosed") return frontMatter;

    this.warn(place, this.say.unclosedFrontMatter);
    return undefined;
  }

  /** Reads the lines of `file` that an include selects. `place` is where the include is written. */
  #read(file: string, include: Include, place: Place): Line[] {
    if (this.#includedLines > INCLUDED_LINES_MAX) throw new Error(this.say.includesTooMuch(INCLUDED_LINES_MAX));

    const text = withLineFeeds(this.project.readIncluded(file)).replace(/\n$/, "");
    this.includedFiles.add(realpathSync.native(file));

    const placeOf = (line: number): Place => ({ line: place.line, origin: { file, line } });
    const all = text.split("\n").map((text, index) => ({ text, ...placeOf(index + 1) }));

    // Front matter is dropped from a Markdown file that `<!-- @include -->` or an import brings in as text. With a
    // range it stays, so that the range counts from the file's first line.
    const dropsFrontMatter = ["comment", "import"].includes(include.syntax) && isChapter(file) && !include.range;
    const frontMatter = dropsFrontMatter ? this.#readFrontMatter(text, placeOf(1)) : undefined;

    // A string is the name of an error.
    const selection = selectLines(all.slice(frontMatter?.lineCount), include);
    if (selection === "noLines") throw new Error(this.say.noLines(file));
    if (typeof selection === "string") throw new Error(this.say[selection](file, include.region));
    if (selection.isRepeated) this.warn(place, this.say.repeatedRegion(file, include.region));

    this.#includedLines += selection.lines.length + 1;
    return selection.lines;
  }

  /**
   * Expands the includes, and then Docusaurus' syntax, in which a partial is an imported Markdown file.
   * `enclosing` has the ids of the includes around these lines. An id is a file's real path, with any region or range.
   */
  #expandAll(lines: Line[], enclosing: string[]): Line[] {
    const readPartial = (path: string, line: Line): Line[] => {
      try {
        return this.#include({ syntax: "import", path, region: "" }, line, enclosing);
      } catch (error) {
        this.report(line, this.say.notIncluded(messageOf(error, this.language)));
        return [];
      }
    };
    const expanded = lines.flatMap((line) => this.#expandLine(line, enclosing));
    return withPlainFences(expanded, readPartial);
  }

  /** Reads an include, and expands the includes in it. Throws if it is among the `enclosing` ones, which is a cycle. */
  #include(include: Include, line: Line, enclosing: string[]): Line[] {
    const file = this.#find(include, line);
    const lines = this.#read(file, include, line);

    const id = realpathSync(file) + include.region + (include.range?.join() ?? "");
    if (enclosing.includes(id)) throw new Error(this.say.includesItself(file));

    // An imported partial is a Docusaurus file of its own. Other included lines become part of their includer's text,
    // whose `#expandAll` converts any Docusaurus syntax in them afterwards.
    if (include.syntax === "import") return this.#expandAll(lines, [...enclosing, id]);
    return lines.flatMap((included) => this.#expandLine(included, [...enclosing, id]));
  }

  /** Replaces the includes in a line. VitePress and mdBook do that wherever one is, also in code. */
  #expandLine(line: Line, enclosing: string[]): Line[] {
    // The pieces alternate between an include and the text after it.
    const [start = "", ...pieces] = line.text.split(INCLUDE);
    // If the include is in a list or a quotation, each included line gets the same indentation or `>`.
    const indent = /^[\s>]*$/.test(start) ? start : "";

    const finished: Line[] = [];
    let current = { ...line, text: start };
    for (const [index, piece] of pieces.entries()) {
      const isInclude = index % 2 === 0;
      if (!isInclude) {
        current = { ...current, text: current.text + piece };
        continue;
      }

      // The first included line continues the current line, and each further one begins a new line.
      const [first, ...further] = this.#replace(piece, line, enclosing);
      if (first) current = { ...first, text: current.text + first.text };
      for (const next of further) {
        finished.push(current);
        current = { ...next, text: indent + next.text };
      }
    }
    return [...finished, current];
  }

  /** The lines that replace one include. An include after a backslash is escaped, and stays as text. */
  #replace(directive: string, line: Line, enclosing: string[]): Line[] {
    if (directive.startsWith("\\")) return [{ ...line, text: directive.slice(1) }];

    try {
      return this.#include(parseInclude(directive), line, enclosing);
    } catch (error) {
      const why = this.say.notIncluded(messageOf(error, this.language));
      // On a line of its own, a failed include is a mistake. Within a sentence, it may only mention the syntax.
      if (/^[\s>]*$/.test(line.text.replace(directive, ""))) this.report(line, why);
      else this.warn(line, why);
      return [{ ...line, text: directive }];
    }
  }
}
