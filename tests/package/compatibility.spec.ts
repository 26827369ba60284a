// Programs and command lines that were written for release 0.2.0.
import { cpSync, mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { isWindows } from "../support/platform.mjs";
import { expect, test } from "./fixtures.ts";
import { jsonFields } from "./json-fields.ts";
import { bin, project, run, steplog, tsc } from "./project.ts";

const FIXTURES = join(root, "tests/fixtures/release-0.2.0/javascript");

interface Released {
  /** By command. */
  flags: Record<string, string[]>;
  commands: { arguments: string; exit: number; fields: string[] }[];
  /** They run until Ctrl-C. `stdout` is a regular expression. */
  servers: { arguments: string; stdout: string }[];
}

const released = JSON.parse(readFileSync(join(FIXTURES, "command-lines.json"), "utf8")) as Released;

const words = (line: string): string[] => line.match(/\S+/g) ?? [];

function copyOfFixtures(): string {
  const directory = mkdtempSync(join(project, "release-"));
  cpSync(FIXTURES, directory, { recursive: true });
  return directory;
}

test("a program for release 0.2.0 compiles and runs", async () => {
  const directory = copyOfFixtures();
  expect(await tsc(directory)).toBe("");
  for (const program of ["out/api.js", "paths.mjs"]) expect(await run(directory, "node", program)).toBe("done\n");
});

test("the command lines of release 0.2.0 keep their flags, exit codes and JSON fields", async () => {
  test.slow();
  const directory = copyOfFixtures();
  for (const [command, flags] of Object.entries(released.flags)) {
    const { stdout } = await steplog(directory, command, "--help");
    expect(stdout.match(/--[\w-]+/g), command).toEqual(expect.arrayContaining(flags));
  }
  for (const { arguments: line, exit, fields } of released.commands) {
    const { status, stdout, stderr } = await steplog(directory, ...words(line));
    expect(status, `${line}\n${stderr}`).toBe(exit);
    if (fields.length > 0) expect(jsonFields(JSON.parse(stdout)), line).toEqual(expect.arrayContaining(fields));
  }
});

test("the servers of release 0.2.0 print their address, and end at Ctrl-C", async ({ servers }) => {
  const directory = copyOfFixtures();
  for (const { arguments: line, stdout } of released.servers) {
    const server = await servers.start(directory, bin, ...words(line));
    // Windows has no way to send Ctrl-C to a child.
    const ended = { status: isWindows ? null : 0, stdout: expect.stringMatching(stdout) };
    expect(await server.stop(), line).toMatchObject(ended);
  }
});
