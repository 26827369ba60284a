// The files that a chapter names. Its page is published, and its text may be someone else's, so only files from inside
// its project are read.
//
// The project is the nearest folder above the chapter that has `.git`, or else the nearest that has `package.json`.
// Without either, it is the outermost folder above the chapter that is the working directory or is named on the command
// line, or else the chapter's own folder.
//
// The `find…` methods turn an address in the text into a path. The `read…` methods check the path, and read the file.

import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, extname, join, posix, relative, sep } from "node:path";
import { unescape } from "node:querystring";
import { parse as parseToml } from "smol-toml";

import { loadEngine } from "../../engine/node.js";
import { UsageError } from "../command.js";
import { isChapter, readTextFile } from "../experiment-file.js";
import { compileText } from "../experiment.js";
import type { Include } from "../markdown/includes.js";
import { CONTENT_TYPES } from "../site-server.js";
import { type ChapterMessages, chapterMessages } from "./messages.js";

/** The folders below a site's root in which generators keep static files. */
const STATIC_FOLDERS = ["public", "static", ""];

/** What a link to a chapter may leave out. */
const CHAPTER_ENDINGS = ["", "/index", "/README"].flatMap((name) =>
  [".md", ".mdx", ".markdown"].map((end) => name + end),
);

/** Tells a lab with a mistake from another program's file, which an error must not quote. */
const LAB_TABLE = /^[ \t]*(\[\[(client|topic|fault|fact|knob)\]\]|(client|topic|fault|fact|knob) *= *\[\s*\{)/m;

/** How a file of each type begins, read as Latin-1. */
const IMAGE_SIGNATURES = {
  "image/png": /^\x89PNG\r\n/,
  "image/jpeg": /^\xff\xd8\xff/,
  "image/gif": /^GIF8[79]a/,
  "image/webp": /^RIFF.{4}WEBP/s,
  "image/svg+xml":
    /^(\xef\xbb\xbf)?(\s|<\?[^>]*>|<!--((?!-->).)*-->|<!DOCTYPE[^>[]*(\[[^\]]*\]\s*)?>)*<(\w+:)?svg[\s>/]/s,
};

/** An absolute path, and then each folder above it. */
const ancestors = (path: string): string[] => (path === dirname(path) ? [path] : [path, ...ancestors(dirname(path))]);

/** The path in an address. Undefined for a URL, or for a place in the same page. */
const localPath = (address: string): string | undefined =>
  /^($|[?#]|\/\/|[\w+.-]+:)/.test(address) ? undefined : unescape(address.replace(/[?#].*/, ""));

/** The error for a file that is not read. */
const refusal = (why: (say: ChapterMessages) => string): UsageError =>
  new UsageError((_, language) => why(chapterMessages[language]));

const MDBOOK_FILE = "book.toml";

type Table = Partial<Record<string, unknown>>;

/** Reads `output.html.code.hidelines` from the settings of the mdBook in the folder `book`. */
function hiddenLinePrefixesIn(book: string | undefined): Table {
  if (book === undefined) return {};

  try {
    const settings: { output?: { html?: { code?: { hidelines?: Table } } } } = parseToml(
      readTextFile(join(book, MDBOOK_FILE)),
    );
    return settings.output?.html?.code?.hidelines ?? {};
  } catch {
    // mdBook reports an invalid file itself.
    return {};
  }
}

export class Project {
  /** Every file that the chapter has named, even if it is missing or was refused. */
  readonly named = new Set<string>();
  /** The files that have been read for the chapter. */
  readonly read = new Set<string>();
  /** The chapter's folder, as the user has written it. */
  readonly #folder: string;
  readonly root: string;
  readonly #mdBookFolder: string | undefined;
  #hiddenLinePrefixes: Table | undefined;

  /** `given` are the paths of the command line. A folder among them can be the project. */
  constructor(chapterFolder: string, given: string[] = []) {
    this.#folder = chapterFolder;
    const folder = realpathSync(this.#folder);
    const above = ancestors(folder);
    const nearestWith = (name: string): string | undefined =>
      above.find((ancestor) => existsSync(join(ancestor, name)));
    const isGiven = (ancestor: string): boolean => [".", ...given].some((path) => ancestor === realpathSync(path));

    this.root = nearestWith(".git") ?? nearestWith("package.json") ?? above.findLast(isGiven) ?? folder;
    this.#mdBookFolder = nearestWith(MDBOOK_FILE);
  }

  /** The prefix of the lines that the project's mdBook hides, by language. */
  get hiddenLinePrefixes(): Table {
    this.#hiddenLinePrefixes ??= hiddenLinePrefixesIn(this.#mdBookFolder);
    return this.#hiddenLinePrefixes;
  }

  /** Whether an existing file is inside the project, once symbolic links are resolved. */
  contains(path: string): boolean {
    return ancestors(realpathSync(path)).includes(this.root);
  }

  /**
   * The file that a `src` names. Undefined for a URL. It looks beside the chapter first, and then treats each folder
   * above it as a site's root: `/img/a.png` may be `public/img/a.png` or `static/img/a.png` in any of them.
   */
  find(src: string, base = this.#folder): string | undefined {
    const path = localPath(src);
    if (path === undefined) return undefined;

    const beside = join(base, path);
    const folder = realpathSync(base);
    // A path such as `/img/a.png` or `../img/a.png` is looked up as `img/a.png` in each site. Any other path keeps the
    // chapter's folder within the site: `a.png` in `docs/guide` may be `docs/public/guide/a.png`.
    const startsAtSiteRoot = /^(\.\.)?\//.test(path);

    const candidates = [beside];
    for (const siteRoot of ancestors(folder)) {
      const pathInSite = startsAtSiteRoot ? posix.join("/", path) : relative(siteRoot, join(folder, path));
      for (const name of STATIC_FOLDERS) candidates.push(relative(".", join(siteRoot, name, pathInSite)));
    }
    return candidates.find(existsSync) ?? beside;
  }

  /**
   * The files that an include can mean, the likeliest first. If none exists, it returns the path to report as missing.
   * `from` is the file that has the include, if that is not the chapter itself. In VitePress, `@` stands for the site's
   * root, which depends on its settings, so each possible root is tried.
   */
  findIncluded({ path, syntax }: Pick<Include, "path" | "syntax">, from?: string): [string, ...string[]] {
    if (path.startsWith("@")) {
      const files = this.#siteRoots().map((folder) => join(folder, path.slice(1)));
      const [first = files[0] ?? path, ...others] = new Set(files.filter(existsSync));
      return [first, ...others];
    }

    // VitePress reads a snippet after it has put the page together, so that path starts at the chapter.
    const includer = from ? dirname(from) : this.#folder;
    const folders = syntax === "snippet" ? [this.#folder, includer] : [includer, this.#folder];
    const files = folders.map((folder) => join(folder, path));
    return [files.find(existsSync) ?? files[0] ?? path];
  }

  /** The chapter that a link names as `b.md`, `b.html`, `b` or `b/`. Undefined for a URL. Throws for any other file. */
  findChapter(href: string): string | undefined {
    const path = localPath(href);
    if (path === undefined) return undefined;

    // `guide/index.html` becomes `guide/.`, and `b.html` and `b/` become `b`.
    const stem = path.replace(/(?<![^/])index\.html$/, "./").replace(/\.html$|\/$/, "");
    const names = isChapter(path) ? [path] : CHAPTER_ENDINGS.map((ending) => stem + ending);
    const folders = path.startsWith("/") ? this.#siteRoots() : [this.#folder];
    const chapter = folders.flatMap((folder) => names.map((name) => join(folder, name))).find(existsSync);
    if (!chapter) throw refusal((say) => say.noSuchChapter);
    this.checkText(chapter);
    return chapter;
  }

  readIncluded(path: string): string {
    this.checkText(path);
    const text = readTextFile(path);
    this.read.add(path);
    return text;
  }

  readStyleSheet(path: string): string {
    this.#checkLocation(path);
    if (extname(realpathSync(path)).toLowerCase() !== ".css") throw refusal((say) => say.notStyleSheet(path));
    const css = readTextFile(path);
    this.read.add(path);
    return css;
  }

  /** Reads a lab's file, and throws unless it is valid. The `listed` clients get their programs from the chapter. */
  readLab(path: string, listed: string[]): string {
    this.#checkLocation(path);

    const toml = readTextFile(path);
    loadEngine();
    try {
      compileText(path, toml, listed);
    } catch (error) {
      throw LAB_TABLE.test(toml) ? error : refusal((say) => say.notLab(path));
    }
    this.read.add(path);
    return toml;
  }

  /** Reads an image as a `data:` URL. */
  readImage(path: string): string {
    this.#checkLocation(path);
    const hasImageExtension = CONTENT_TYPES[extname(path).toLowerCase()]?.startsWith("image/");
    if (!hasImageExtension || !statSync(path).isFile()) throw refusal((say) => say.notImage(path));

    const bytes = readFileSync(path, "latin1");
    for (const [type, signature] of Object.entries(IMAGE_SIGNATURES)) {
      if (!signature.test(bytes)) continue;

      this.read.add(path);
      return `data:${type};base64,${btoa(bytes)}`;
    }
    throw refusal((say) => say.notImage(path));
  }

  /**
   * Throws unless a file may be published as text. Any file can pass for text, so hidden folders such as .git are
   * refused. The exception is .vitepress, the folder of a VitePress site's own sources.
   */
  checkText(path: string): void {
    this.#checkLocation(path);
    const names = relative(realpathSync(this.#folder), realpathSync(path)).split(sep);
    const isHidden = (name: string): boolean => name.startsWith(".") && name !== ".." && name !== ".vitepress";
    if (names.some(isHidden)) throw refusal((say) => say.hiddenFile(path));
  }

  /** The folders from the chapter's up to the project's, with that of a VitePress site first. */
  #siteRoots(): string[] {
    const above = ancestors(realpathSync(this.#folder));
    const folders = above.slice(0, above.indexOf(this.root) + 1).map((_, up) => join(this.#folder, "../".repeat(up)));
    return [...folders.filter((folder) => existsSync(join(folder, ".vitepress"))), ...folders];
  }

  /** Records that the chapter names this file. Throws if it is missing, outside the project, or hidden. */
  #checkLocation(path: string): void {
    this.named.add(path);
    if (!existsSync(path)) throw new UsageError((say) => say.unreadable(path, say.noSuchFile));
    if (!this.contains(path)) throw refusal((say) => say.outsideProject(path, this.root));
    // A hidden folder is allowed, because sites keep images in .gitbook and .vuepress.
    if (basename(realpathSync(path)).startsWith(".")) throw refusal((say) => say.hiddenFile(path));
  }
}
