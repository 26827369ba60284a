// Keeps reports out of git, because they contain the records' values.

import { lstat, mkdir, readFile, readdir, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

/** The directories in which a sweep and the test helpers save reports without being asked to. */
const DEFAULT_NAMES = ["steplog-sweep", "steplog-reports"];
/** A text that every report has. */
const REPORT_MARK = '<body data-report="';
/** It names only steplog's files, so that git still sees any other file that is put there. */
const GITIGNORE = `# Written by steplog. Its reports and logs contain the records' values.
/.gitignore
/.steplog-*.tmp
/*.html
/*.log
`;

/** Creates the directory of a report. If that directory is steplog's own, it gets a .gitignore. */
export async function prepareDirectoryOf(report: string): Promise<void> {
  const directory = dirname(report);
  const isOurs = (await isCreated(directory)) || (await holdsOnlyReports(directory));
  if (isOurs) await writeFile(join(directory, ".gitignore"), GITIGNORE);
}

async function isCreated(directory: string): Promise<boolean> {
  // Windows refuses to create the root of a drive.
  const isRoot = dirname(directory) === directory;
  return !isRoot && (await mkdir(directory, { recursive: true })) !== undefined;
}

/** Whether a directory has a default name, and nothing but reports and their logs, as an earlier release left it. */
async function holdsOnlyReports(directory: string): Promise<boolean> {
  if (!DEFAULT_NAMES.includes(basename(directory)) || !(await lstat(directory)).isDirectory()) return false;

  const entries = await readdir(directory, { withFileTypes: true });
  const reports = entries.map(({ name }) => name).filter((name) => name.endsWith(".html"));
  if (!entries.every((entry) => entry.isFile() && reports.includes(entry.name.replace(/\.log$/, ".html"))))
    return false;

  for (const name of reports) {
    if (!(await readFile(join(directory, name))).includes(REPORT_MARK)) return false;
  }
  return true;
}
