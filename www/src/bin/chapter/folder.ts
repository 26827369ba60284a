// Finds the Markdown files in a folder.

import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";

import { UsageError } from "../command.js";
import { isChapter, readTextFile } from "../experiment-file.js";
import { type ChapterMessages, chapterMessages } from "./messages.js";
import { Project } from "./project.js";

const DOCUMENT = /\.(te?xt|rst|adoc|asciidoc|org|tex|docx?|odt|rtf|pdf|html?)$/i;
/** How a TOML file begins: any comments, and then a key or a table. */
const TOML_START = /^(\s|#.*\n)*([\w."-]+[ \t]*=|\[\[?[a-z_. ]+\]\]?\s)/;

export const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

/** An experiment may be in a file of any name, such as the lab.toml.txt that Notepad saves. */
function isExperiment(path: string): boolean {
  try {
    return TOML_START.test(readTextFile(path).replaceAll("\r", ""));
  } catch {
    return false;
  }
}

/** Throws advice if this is a chapter in another format than Markdown. */
export function refuseOtherFormat(path: string): void {
  if (DOCUMENT.test(path) && existsSync(path) && !isFolder(path) && !isExperiment(path))
    throw new UsageError((_, language) => chapterMessages[language].notMarkdown(path, path.replace(DOCUMENT, ".md")));
}

export interface Found {
  files: string[];
  /** The symbolic links that are not followed, each with the name of its message. */
  leftOut: { path: string; reason: keyof ChapterMessages["linkNotFollowed"] }[];
}

/** `given` are the paths of the command line. Hidden files and node_modules are left out, as site generators do. */
export function findMarkdown(given: string[]): Found {
  const found: Found = { files: [], leftOut: [] };

  /** `above` are the real paths of the folders through which the search has come. */
  const search = (folder: string, project: Project, above: string[]): void => {
    const visited = [...above, realpathSync(folder)];
    for (const name of readdirSync(folder).sort()) {
      const path = join(folder, name);
      if (name.startsWith(".") || name === "node_modules") continue;

      if (!isFolder(path)) {
        if (isChapter(name)) found.files.push(path);
        else if (!existsSync(path)) found.leftOut.push({ path, reason: "broken" });
      } else if (!project.contains(path)) found.leftOut.push({ path, reason: "outside" });
      else if (visited.includes(realpathSync(path))) found.leftOut.push({ path, reason: "circular" });
      else search(path, project, visited);
    }
  };

  for (const path of given) {
    if (!existsSync(path)) throw new UsageError((say) => say.unreadable(path, say.noSuchFile));
    refuseOtherFormat(path);

    if (isFolder(path)) search(path, new Project(path, given), []);
    else if (isChapter(path)) found.files.push(path);
    else throw new UsageError((_, language) => chapterMessages[language].notChapter(path));
  }
  return { ...found, files: [...new Set(found.files)] };
}
