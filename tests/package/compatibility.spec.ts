// The experiment files and chapters that authors stored with each release.
import { cpSync, existsSync, mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { expect, test } from "./fixtures.ts";
import { project, steplog } from "./project.ts";

const RELEASES = ["0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0"];

/** What a release gave for a command. `files` exist afterwards, and `json` is a part of what is printed. */
interface Result {
  arguments: string;
  exit: number;
  files?: string[];
  json?: Record<string, unknown>;
}

/** The commands whose released result was a pass without evidence. CHANGELOG.md has the change. */
const CORRECTED: Record<string, Result["json"]> = {
  // The third block has a Kafka command that is left out, and no listing uses the class of the fourth.
  "check plain.md --json": {
    failed: 0,
    partial: 1,
    onlyCompiled: 1,
    blocks: ["passed", "passed", "skipped", "skipped", "passed", "skipped"].map((status) => ({
      status,
      notes: [],
      reasons: status === "skipped" ? [expect.any(String)] : [],
    })),
  },
};

for (const release of RELEASES)
  test(`the files of release ${release} keep their results`, async () => {
    test.slow();
    const directory = mkdtempSync(join(project, "release-"));
    cpSync(join(root, `tests/fixtures/release-${release}/files`), directory, { recursive: true });
    // The commands run in order, in one directory.
    const results = JSON.parse(readFileSync(join(directory, "results.json"), "utf8")) as Result[];
    for (const { arguments: line, exit, files = [], json: released } of results) {
      const json = CORRECTED[line] ?? released;
      const { status, stdout, stderr } = await steplog(directory, ...line.split(" "));
      expect(status, `${line}\n${stderr}`).toBe(exit);
      if (json) expect(JSON.parse(stdout), line).toMatchObject(json);
      for (const file of files) expect(existsSync(join(directory, file)), `${line}: ${file}`).toBe(true);
    }
  });
