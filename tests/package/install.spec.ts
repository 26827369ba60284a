// Which npm commands build the package.
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { root } from "../../www/scripts/root.mjs";
import { expect, test } from "./fixtures.ts";
import { newDirectory, npm, run } from "./project.ts";

const BUILD_MINUTES_MAX = 60;

async function installFrom(source: string): Promise<string> {
  const project = newDirectory();
  writeFileSync(join(project, "package.json"), "{}");
  await npm(project, "install", source);
  return project;
}

const gitUrl = (directory: string): string => `git+${pathToFileURL(directory).href}`;

test("packing and installing by git URL or path build once, and a checkout's install does not @long", async () => {
  // The real scripts and manifest, with a build that only records that it ran.
  const checkout = newDirectory();
  const log = join(newDirectory(), "builds");
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as object;
  writeFileSync(join(checkout, "package.json"), JSON.stringify({ ...manifest, devDependencies: {} }));
  writeFileSync(join(checkout, ".gitignore"), readFileSync(join(root, ".gitignore")));
  mkdirSync(join(checkout, "www"));
  cpSync(join(root, "www/prepare.mjs"), join(checkout, "www/prepare.mjs"));
  const build = `import fs from "node:fs";
    fs.appendFileSync(${JSON.stringify(log)}, "x");
    fs.mkdirSync("dist", { recursive: true });
    fs.writeFileSync("dist/bin.js", "");`;
  writeFileSync(join(checkout, "www/build.mjs"), build);
  for (const command of ["init", "add .", "-c user.name=test -c user.email=test@example.org commit -m test"])
    await run(checkout, "git", ...command.split(" "));

  const builds = async (command: () => Promise<unknown>): Promise<number> => {
    writeFileSync(log, "");
    rmSync(join(checkout, "dist"), { recursive: true, force: true });
    await command();
    return readFileSync(log).length;
  };
  for (const command of ["install", "ci", "pack --ignore-scripts"])
    expect(await builds(() => npm(checkout, ...command.split(" "))), command).toBe(0);
  expect(await builds(() => npm(checkout, "pack"))).toBe(1);
  for (const source of [gitUrl(checkout), checkout]) {
    const install = async (): Promise<void> =>
      expect(existsSync(join(await installFrom(source), "node_modules/steplog/dist/bin.js"))).toBe(true);
    expect(await builds(install), source).toBe(1);
  }
});

test("the last commit builds and runs when it is installed from a git URL @long @build", async () => {
  test.setTimeout(BUILD_MINUTES_MAX * 60_000);
  const project = await installFrom(gitUrl(root));
  expect(await npm(project, "exec", "--offline", "--", "steplog", "run", "hello")).toContain("structural facts hold");
});
