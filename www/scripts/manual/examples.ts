// A page for each directory of tests/examples, which a web host cannot list: its README, and then its files.
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { extname, join } from "node:path";
import ignore from "ignore";

import { root } from "../root.mjs";
import { fileAnchor } from "./urls.js";

const EXAMPLES = "tests/examples";

const readIfPresent = (path: string): string =>
  existsSync(join(root, path)) ? readFileSync(join(root, path), "utf8") : "";

const exampleNames = (): string[] =>
  readdirSync(join(root, EXAMPLES), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);

/**
 * Lists an example's files, without those that Git ignores. It reads the .gitignore files itself, because the build
 * also runs from an archive of the sources, which is not a Git repository.
 */
function filesOf(name: string): string[] {
  const ignored = ignore().add(".gitignore");
  for (const directory of [EXAMPLES, `${EXAMPLES}/${name}`]) ignored.add(readIfPresent(`${directory}/.gitignore`));

  const below = (directory: string): string[] =>
    readdirSync(join(root, EXAMPLES, name, directory), { withFileTypes: true }).flatMap((entry) => {
      const path = directory + entry.name + (entry.isDirectory() ? "/" : "");
      if (ignored.ignores(path)) return [];
      return entry.isDirectory() ? below(path) : [path];
    });
  return below("").sort();
}

/** The files of all examples, relative to the repository. */
export const exampleFiles = (): string[] =>
  exampleNames().flatMap((name) => filesOf(name).map((file) => `${EXAMPLES}/${name}/${file}`));

function listing(file: string, text: string): string {
  // The fence must be longer than any run of backticks in the text.
  const backtickRuns = (text.match(/`+/g) ?? []).map(({ length }) => length);
  const fence = "`".repeat(Math.max(2, ...backtickRuns) + 1);
  return `## \`${file}\` {#${fileAnchor(file)}}\n\n${fence}${extname(file).slice(1)}\n${text.trimEnd()}\n${fence}`;
}

function examplePage(name: string): string {
  const read = (file: string): string => readIfPresent(`${EXAMPLES}/${name}/${file}`);
  return [
    `# Example: ${name}`,
    `These files are in \`${EXAMPLES}/${name}\`, in the repository and below \`node_modules/steplog\`.`,
    read("README.md").replace(/^# .*/, ""),
    ...filesOf(name)
      .filter((file) => file !== "README.md")
      .map((file) => listing(file, read(file))),
  ].join("\n\n");
}

/** The Markdown of the list and of each example, by the path that its links start from. */
export function examplePages(): [string, string][] {
  const names = exampleNames();
  const list = names.map((name) => `- [${name}](examples/${name})`).join("\n");
  return [
    [EXAMPLES, `# Examples\n\nEach example is a small project that you can copy.\n\n${list}`],
    ...names.map((name): [string, string] => [`${EXAMPLES}/${name}/README.md`, examplePage(name)]),
  ];
}
