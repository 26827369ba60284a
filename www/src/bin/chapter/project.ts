// The files that a chapter names. Its page is published, and its text may be someone else's, so only labs and images
// from inside its project are read.

import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, extname, join, posix, relative } from "node:path";
import { unescape } from "node:querystring";

import { loadEngine } from "../../engine/node.js";
import { UsageError } from "../command.js";
import { readExperiment } from "../experiment-file.js";
import { compileText } from "../experiment.js";
import { CONTENT_TYPES } from "../site-server.js";
import { chapterMessages } from "./messages.js";

/** Below a site's root. */
const STATIC_FOLDERS = ["public", "static", ""];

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

const refusal = (why: (say: typeof chapterMessages.en) => string): UsageError =>
  new UsageError((_, language) => why(chapterMessages[language]));

export class Project {
  /** The chapter's, as the user has written it. */
  readonly #folder: string;
  readonly #root: string;

  constructor(chapter: string) {
    this.#folder = dirname(chapter);
    const folder = realpathSync(this.#folder);
    const above = ancestors(folder);
    const nearestWith = (name: string): string | undefined => above.find((it) => existsSync(join(it, name)));
    this.#root =
      nearestWith(".git") ?? nearestWith("package.json") ?? above.find((it) => it === realpathSync(".")) ?? folder;
  }

  /** The file that a `src` names, beside the chapter or among its site's static files. Undefined for a URL. */
  find(src: string): string | undefined {
    if (/^($|\/\/|\w+:)/.test(src)) return undefined;
    const path = unescape(src.replace(/[?#].*/, ""));
    const beside = join(this.#folder, path);
    const folder = realpathSync(this.#folder);
    const inSites = ancestors(folder).flatMap((site) => {
      const inSite = /^(\.\.)?\//.test(path) ? posix.join("/", path) : relative(site, join(folder, path));
      return STATIC_FOLDERS.map((name) => relative(".", join(site, name, inSite)));
    });
    return [beside, ...inSites].find(existsSync) ?? beside;
  }

  /** The text of a valid lab. The `listed` clients need no program. */
  readLab(path: string, listed: string[]): string {
    this.#checkLocation(path);
    const toml = readExperiment(path);
    loadEngine();
    try {
      compileText(path, toml, listed);
    } catch (error) {
      throw LAB_TABLE.test(toml) ? error : refusal((say) => say.notLab(path));
    }
    return toml;
  }

  /** As a `data:` URL. */
  readImage(path: string): string {
    this.#checkLocation(path);
    if (CONTENT_TYPES[extname(path).toLowerCase()]?.startsWith("image/") && statSync(path).isFile()) {
      const bytes = readFileSync(path, "latin1");
      for (const [type, signature] of Object.entries(IMAGE_SIGNATURES))
        if (signature.test(bytes)) return `data:${type};base64,${btoa(bytes)}`;
    }
    throw refusal((say) => say.notImage(path));
  }

  #checkLocation(path: string): void {
    if (!existsSync(path)) throw new UsageError((say) => say.unreadable(path, say.noSuchFile));
    const target = realpathSync(path);
    if (!ancestors(target).includes(this.#root)) throw refusal((say) => say.outsideProject(path, this.#root));
    // A hidden folder is allowed, because sites keep images in .gitbook and .vuepress.
    if (basename(target).startsWith(".")) throw refusal((say) => say.hiddenFile(path));
  }
}
