// Programs, command lines and chapters that were written for earlier releases.
import { cpSync, existsSync, mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { isWindows } from "../support/platform.mjs";
import { expect, test } from "./fixtures.ts";
import { jsonFields } from "./json-fields.ts";
import { bin, project, run, start, steplog, tsc } from "./project.ts";

const RELEASES = ["0.2.0", "0.2.0-be55118", "0.3.0", "0.4.0", "0.5.0", "0.6.0"];

interface Released {
  /** By command. */
  flags: Record<string, string[]>;
  /** They run in order, in one directory. `files` exist afterwards. `json` is a part of what is printed. */
  commands: { arguments: string; exit: number; fields: string[]; files?: string[]; json?: Record<string, unknown> }[];
  /** They run until Ctrl-C. `stdout` is a regular expression, and `input` has commands with their responses. */
  servers: { arguments: string; stdout: string; input?: [string, string][] }[];
}

/** The command lines whose released result was a pass without evidence. CHANGELOG.md has each change. */
const CORRECTED: Record<string, Partial<Released["commands"][number]> & { emptyLists?: string[] }> = {
  // The run is stopped before its facts can be checked.
  "run acks-and-failover --until 1ms --json": { exit: 1 },
  // The third block has a Kafka command that is left out, and no listing uses the class of the fourth.
  // What its notes said is now the reason why these blocks are not checked.
  "check plain.md --json": {
    emptyLists: [".blocks[].notes[]: string"],
    json: {
      failed: 0,
      partial: 1,
      onlyCompiled: 1,
      blocks: ["passed", "passed", "skipped", "skipped", "passed", "skipped"].map((status) => ({
        status,
        notes: [],
        reasons: status === "skipped" ? [expect.any(String)] : [],
      })),
    },
  },
};

/** The injected fault that a release's program leaves unused, which now fails it at its end. */
const UNUSED_FAULTS: Record<string, string> = { "0.2.0-be55118": "cut-before group=other skip=1 times=Infinity" };

const words = (line: string): string[] => line.match(/'.*?'|\S+/g)?.map((word) => word.replaceAll("'", "")) ?? [];

function copyOf(fixtures: string): string {
  const directory = mkdtempSync(join(project, "release-"));
  cpSync(fixtures, directory, { recursive: true });
  cpSync(join(root, "node_modules/kafkajs"), join(directory, "node_modules/kafkajs"), { recursive: true });
  return directory;
}

for (const release of RELEASES) {
  const fixtures = join(root, `tests/fixtures/release-${release}/javascript`);
  const released = JSON.parse(readFileSync(join(fixtures, "command-lines.json"), "utf8")) as Released;

  // Only a release that added to the JavaScript interface has a program.
  if (existsSync(join(fixtures, "api.ts")))
    test(`a program for release ${release} compiles and runs`, async () => {
      const directory = copyOf(fixtures);
      expect(await tsc(directory)).toBe("");
      const { status, stdout, stderr } = await start(directory, "node", "out/api.js").ended;
      const unused = UNUSED_FAULTS[release];
      expect({ status, stdout }, stderr).toEqual({ status: unused ? 1 : 0, stdout: "done\n" });
      if (unused) expect(stderr).toContain(`Error: The injected fault \`${unused}\` never happened.`);

      // Only a release with new paths has that file.
      if (existsSync(join(fixtures, "paths.mjs"))) expect(await run(directory, "node", "paths.mjs")).toBe("done\n");
    });

  test(`the command lines of release ${release} keep their flags, exit codes, JSON fields and files`, async () => {
    test.slow();
    const directory = copyOf(fixtures);
    for (const [command, flags] of Object.entries(released.flags)) {
      const { stdout } = await steplog(directory, command, "--help");
      expect(stdout.match(/--[\w-]+/g), command).toEqual(expect.arrayContaining(flags));
    }
    for (const command of released.commands) {
      const corrected = { ...command, ...CORRECTED[command.arguments] };
      const { arguments: line, exit, files = [], json, emptyLists = [] } = corrected;
      const fields = corrected.fields.filter((field) => !emptyLists.includes(field));
      const { status, stdout, stderr } = await steplog(directory, ...words(line));
      expect(status, `${line}\n${stderr}`).toBe(exit);
      if (fields.length > 0) expect(jsonFields(JSON.parse(stdout)), line).toEqual(expect.arrayContaining(fields));
      if (json) expect(JSON.parse(stdout), line).toMatchObject(json);
      for (const file of files) expect(existsSync(join(directory, file)), `${line}: ${file}`).toBe(true);
    }
  });

  if (released.servers.length === 0) continue;

  test(`the servers of release ${release} print their address, respond, and end at Ctrl-C`, async ({ servers }) => {
    const directory = copyOf(fixtures);
    for (const { arguments: line, stdout, input = [] } of released.servers) {
      const server = await servers.start(directory, bin, ...words(line));
      for (const [command, response] of input) {
        server.input.write(`${command}\n`);
        await expect
          .poll(() => server.output.stdout.split("\n").at(-2), { message: command, intervals: [10] })
          .toBe(response);
      }
      // Windows has no way to send Ctrl-C to a child.
      const ended = { status: isWindows ? null : 0, stdout: expect.stringMatching(stdout) };
      expect(await server.stop(), line).toMatchObject(ended);
    }
  });
}
