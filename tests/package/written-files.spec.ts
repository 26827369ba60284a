// No command damages a file that it replaces.
import { chmodSync, lstatSync, readFileSync, readdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { CREATE, prints } from "../chapters/examples.ts";
import { isWindows } from "../support/platform.mjs";
import { expect, test } from "./fixtures.ts";
import { bin, newDirectory, run, steplog } from "./project.ts";

const CHAPTER = CREATE + prints("stale") + "This paragraph is in no other file.\n\n".repeat(100);

test.skip(isWindows, "It needs a shell's limit on the size of files, and file modes.");

/** No file can grow, as on a full disk. Resolves to the command's messages and its exit code. */
const withFullDisk = (directory: string, ...args: string[]): Promise<string> =>
  run(directory, "bash", "-c", 'ulimit -f 0; "$@" 2>&1; echo "exit $?"', "bash", bin, ...args);

test("a file that cannot be written whole is unchanged, and the error names it", async () => {
  const commands: [string, string[]][] = [
    ["a.md", ["check", "a.md", "--update"]],
    ["old.html", ["html", "a.md", "-o", "old.html"]],
  ];
  for (const [name, args] of commands) {
    const directory = newDirectory();
    for (const file of ["a.md", name]) writeFileSync(join(directory, file), CHAPTER);
    const before = readdirSync(directory);

    const printed = await withFullDisk(directory, ...args);
    expect.soft(printed).toMatch(new RegExp(`cannot write ${name}: EFBIG.*The file is unchanged\\nexit 1`));
    expect.soft(readFileSync(join(directory, name), "utf8"), name).toBe(CHAPTER);
    expect.soft(readdirSync(directory)).toEqual(before);
  }
});

test("new leaves no partial file", async () => {
  const directory = newDirectory();
  expect(await withFullDisk(directory, "new", "mine")).toMatch(/EFBIG[^]*exit [12]/);
  expect(readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())).toEqual(
    [],
  );
});

test("a replaced file keeps its symbolic link and its mode", async () => {
  const directory = newDirectory();
  const chapter = join(directory, "real.md");
  writeFileSync(chapter, CHAPTER);
  chmodSync(chapter, 0o664);
  symlinkSync("real.md", join(directory, "a.md"));
  symlinkSync("absent.html", join(directory, "a.html"));

  expect((await steplog(directory, "check", "a.md", "--update")).status).toBe(0);
  expect(readFileSync(chapter, "utf8")).toBe(CHAPTER.replace("stale", "Created topic t."));
  expect(statSync(chapter).mode & 0o777).toBe(0o664);

  expect((await steplog(directory, "html", "a.md", "-o", "a.html")).status).toBe(0);
  expect(readFileSync(join(directory, "absent.html"), "utf8")).toContain("Created topic t.");
  for (const link of ["a.md", "a.html"]) expect(lstatSync(join(directory, link)).isSymbolicLink(), link).toBe(true);
});

test("a chapter that check --fix cannot write is unchanged, and is not reported as fixed", async () => {
  const directory = newDirectory();
  const chapter = "```sh\nkafka-topics.sh --zookeeper zk:2181 --list\n```\n";
  writeFileSync(join(directory, "a.md"), chapter);

  const printed = await withFullDisk(directory, "check", "a.md", "--fix");
  expect(printed).toMatch(/^steplog: cannot write a.md: EFBIG.*The file is unchanged\nexit 1/);
  expect(readFileSync(join(directory, "a.md"), "utf8")).toBe(chapter);
});
