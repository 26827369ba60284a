// No command damages a file that it replaces.
import {
  chmodSync,
  chownSync,
  lstatSync,
  readFileSync,
  readdirSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

import { CREATE, prints } from "../chapters/examples.ts";
import { isWindows } from "../support/platform.mjs";
import { expect, test } from "./fixtures.ts";
import { type Result, bin, newDirectory, run, start, steplog } from "./project.ts";

const CHAPTER = CREATE + prints("stale") + "This paragraph is in no other file.\n\n".repeat(100);
const OUTDATED = "```sh\necho tea | kafka-console-producer.sh --broker-list localhost:9092 --topic t\n```\n";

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
  const directory = directoryWith(OUTDATED);

  const printed = await withFullDisk(directory, "check", "a.md", "--fix");
  expect(printed).toMatch(/^steplog: cannot write a.md: EFBIG.*The file is unchanged\nexit 1/);
  expect(readFileSync(join(directory, "a.md"), "utf8")).toBe(OUTDATED);
});

/** Its marks switch off the preparation that it needs, so `--update` adds markup. */
const UNPREPARED =
  "```sh\nkafka-console-consumer.sh --bootstrap-server localhost:9092 --topic t --max-messages 2\n```\n" + prints("");

/**
 * Runs `check a.md` with a module that is loaded first. Its `code` can replace functions of `fs` and `promises`, so that
 * something happens at a chosen step of the command. `real` has the original functions.
 */
async function checkWith(code: string, directory: string, option: string): Promise<Result> {
  const module = `import fs from "node:fs"; import { syncBuiltinESMExports } from "node:module";
    const { promises } = fs; const real = { ...fs, ...promises };
    ${code}; syncBuiltinESMExports();`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(module)}`;
  return start(directory, "node", preload, bin, "check", "a.md", option).ended;
}

function directoryWith(chapter: string): string {
  const directory = newDirectory();
  writeFileSync(join(directory, "a.md"), chapter);
  return directory;
}

/** Code for `checkWith` that runs `statement` once the temporary file exists. */
const whileWriting = (statement: string): string =>
  `promises.open = async (...args) => { const file = await real.open(...args); ${statement}; return file; }`;

test("a chapter that is saved during --update or --fix is left as it was saved", async () => {
  const save = 'real.appendFileSync("a.md", "Saved.\\n")';
  const afterFirstRead = `let reads = 0; fs.readFileSync = (path, ...rest) => {
    const content = real.readFileSync(path, ...rest);
    if (path === "a.md" && ++reads === 1) ${save};
    return content;
  }`;

  for (const [chapter, option] of [
    [CHAPTER, "--update"],
    [UNPREPARED, "--update"],
    [OUTDATED, "--fix"],
  ] as const)
    for (const code of [afterFirstRead, whileWriting(save)]) {
      const directory = directoryWith(chapter);
      const { status, stderr } = await checkWith(code, directory, option);
      expect.soft(stderr).toContain("a.md was saved during this run");
      expect.soft(status).toBe(1);
      expect.soft(readFileSync(join(directory, "a.md"), "utf8")).toBe(`${chapter}Saved.\n`);
      expect.soft(readdirSync(directory)).toEqual(["a.md"]);
    }
});

test("a signal or an exit during a write ends the command, and leaves no temporary file", async () => {
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"].map((signal) => `process.kill(process.pid, "${signal}")`);
  for (const statement of [...signals, "process.exit(7)"]) {
    const directory = directoryWith(OUTDATED);
    const { status } = await checkWith(whileWriting(statement), directory, "--fix");
    expect.soft(status, statement).toBe(signals.includes(statement) ? null : 7);
    expect.soft(readdirSync(directory), statement).toEqual(["a.md"]);
  }
});

test("a rename is retried while another program has the file open, but not for ever", async () => {
  for (const [refusals, status] of [
    [3, 0],
    [Infinity, 1],
  ]) {
    const directory = directoryWith(OUTDATED);
    const busy = `let calls = 0; promises.rename = (...args) =>
      calls++ < ${refusals} ? Promise.reject(Object.assign(new Error("busy"), { code: "EBUSY" })) : real.rename(...args)`;
    expect((await checkWith(busy, directory, "--fix")).status).toBe(status);
    expect(readFileSync(join(directory, "a.md"), "utf8").includes("--bootstrap-server")).toBe(status === 0);
    expect(readdirSync(directory)).toEqual(["a.md"]);
  }
});

test("a file keeps its group when a member of that group, who does not own it, replaces it", async () => {
  test.skip(process.getuid?.() !== 0, "Only root can act as two users.");
  const group = 4000;
  const owner = 4001;
  const member = 4002;
  const directory = directoryWith(OUTDATED);
  const chapter = join(directory, "a.md");
  chownSync(chapter, owner, group);

  // The other user could not read the package, so the command is that user only while it sets the file's owner.
  const asMember = whileWriting(`await file.chown(${member}, ${member}); process.setgroups([${group}]);
    const { chown } = file;
    file.chown = (...ids) => {
      process.seteuid(${member});
      return chown.apply(file, ids).finally(() => process.seteuid(0));
    }`);
  expect((await checkWith(asMember, directory, "--fix")).status).toBe(0);
  expect(statSync(chapter)).toMatchObject({ uid: member, gid: group });
});
